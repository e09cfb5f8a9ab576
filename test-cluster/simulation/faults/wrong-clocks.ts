/** Jumps of wall clocks. In half of the runs with three voters or more, only one node ever has a wrong clock. */
import type { NodeId } from '@kavka/protocol'
import type { Cluster } from '../cluster.ts'
import type { PlannedFault } from './fault-plan.ts'

const JUMP_MS_MAX = 3_600_000
/** Twice the default of `kavka.clock.skew.max.ms`. */
const OUTVOTED_MS_MIN = 120_000

export class WrongClocks {
  readonly #cluster: Cluster
  #victim: NodeId | 'any' | null = null
  #lowestSkewMs = 0

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  jump(id: NodeId, { dice }: PlannedFault): void {
    const { swarm, groups, world } = this.#cluster
    const jumpMs = Math.floor((dice[2]! - 0.5) * 2 * JUMP_MS_MAX)
    this.#victim ??= swarm.voterCount >= 3 && !swarm.changesVoters && dice[1]! < 0.5 ? id : 'any'
    if (this.#victim === 'any') setWallSkew(this.#cluster, id, jumpMs)
    else setWallSkew(this.#cluster, this.#victim, jumpMs + Math.sign(jumpMs) * OUTVOTED_MS_MIN)
    this.#lowestSkewMs = Math.min(this.#lowestSkewMs, jumpMs)
    groups.clockJumped()
    world.probes.hit(this.#victim === 'any' ? 'clock jumped' : 'one clock is wrong')
  }

  /** Nodes expire nothing until their clocks agree again. A single node waits for minutes after a forward jump. */
  heal(): void {
    if (this.#victim === null) return
    const { nodeIds } = this.#cluster
    for (const id of nodeIds) setWallSkew(this.#cluster, id, nodeIds.length === 1 ? this.#lowestSkewMs : 0)
  }
}

/** The skew survives a restart. */
export function setWallSkew(cluster: Cluster, id: NodeId, skewMs: number): void {
  cluster.machine(id).wallSkewMs = skewMs
  const node = cluster.node(id)
  if (node !== null) node.process.clock.wallSkewMs = skewMs
}
