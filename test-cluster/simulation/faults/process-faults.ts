/** Kills, power losses, pauses and restarts of nodes, and hosts whose clock runs at the wrong rate. */
import type { NodeId } from '@kavka/protocol'
import type { Cluster } from '../cluster.ts'
import { setClockRate } from '../node/machine.ts'
import type { PlannedFault } from './fault-plan.ts'

/** The fraction of graceful shutdowns in which the process crashes just after writing the clean shutdown marker. */
const SHARE_OF_DEATHS_AT_MARK = 0.15

export class ProcessFaults {
  readonly #cluster: Cluster
  readonly #mayStrike: () => boolean

  constructor(cluster: Cluster, mayStrike: () => boolean) {
    this.#cluster = cluster
    this.#mayStrike = mayStrike
  }

  down(id: NodeId, kind: 'kill' | 'power', durationMs: number): void {
    this.#cluster.processes.kill(id, kind)
    this.#cluster.processes.restartLater(id, durationMs)
  }

  all(kind: 'kill' | 'power', fault: PlannedFault): void {
    for (const [index, id] of this.#cluster.nodeIds.entries())
      this.down(id, kind, 100 + fault.durationMs * fault.dice[index % fault.dice.length]!)
  }

  roll(fault: PlannedFault): void {
    for (const [index, id] of this.#cluster.nodeIds.entries()) {
      this.#cluster.world.scheduler.after(index * fault.durationMs * fault.dice[2]!, () => {
        if (this.#mayStrike()) this.down(id, 'kill', fault.durationMs * fault.dice[3]!)
      })
    }
  }

  crashInOperation(id: NodeId, { dice }: PlannedFault): void {
    this.#cluster.machine(id).crashIn = {
      operations: 1 + Math.floor(dice[2]! * 40),
      kind: dice[3]! < 0.7 ? 'power' : 'kill',
    }
  }

  pause(id: NodeId, durationMs: number): void {
    const process = this.#cluster.node(id)?.process
    if (process === undefined) return
    this.#cluster.world.probes.hit('process paused')
    process.pause()
    this.#cluster.world.scheduler.after(durationMs, () => process.resume())
  }

  cleanRestart(id: NodeId, { dice, durationMs }: PlannedFault): void {
    if (dice[2]! < SHARE_OF_DEATHS_AT_MARK) this.#cluster.machine(id).diesAtMark = dice[3]! < 0.5 ? 'kill' : 'power'
    const process = this.#cluster.node(id)?.process
    this.#cluster.processes.stopCleanly(id).then(
      () => this.#cluster.processes.restartLater(id, durationMs),
      (error: unknown) => {
        if (process?.isAlive === true) this.#cluster.world.fail(error, `stop of node ${id}`)
      },
    )
  }

  /** Makes a host's clock run faster or slower until healing. */
  clockRate(id: NodeId, { dice }: PlannedFault): void {
    const rate = 2 ** (2 * dice[2]! - 1)
    setClockRate(this.#cluster.machine(id), rate)
    this.#cluster.groups.clockJumped()
    this.#cluster.world.probes.hit('clock rate changed')
  }
}
