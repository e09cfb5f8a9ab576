/** Network partitions, clogged links, reset streams and lost transaction markers. */
import type { NodeId } from '@kavka/protocol'
import type { Cluster } from '../cluster.ts'
import type { PlannedFault } from './fault-plan.ts'
import { askBothSides, replaceCoordinator, whomToReplace } from './replaced-in-silence.ts'
import type { BothSides } from './replaced-in-silence.ts'

export class NetworkFaults {
  readonly #cluster: Cluster
  readonly #bothSides: BothSides

  constructor(cluster: Cluster, bothSides: BothSides) {
    this.#cluster = cluster
    this.#bothSides = bothSides
  }

  block(
    links: readonly (readonly [number, number])[],
    kind: Parameters<Cluster['network']['block']>[2],
    durationMs: number,
    probe: Parameters<Cluster['world']['probes']['hit']>[0],
  ): void {
    const { network, world } = this.#cluster
    world.probes.hit(probe)
    for (const [from, to] of links) network.block(from, to, kind)
    world.scheduler.after(durationMs, () => {
      for (const [from, to] of links) network.unblock(from, to)
    })
  }

  isolate(id: NodeId, { dice, durationMs }: PlannedFault): void {
    const others = this.#cutOff(dice[3]!).filter((other) => other !== id)
    this.block(
      others.flatMap(
        (other) =>
          [
            [id, other],
            [other, id],
          ] as [number, number][],
      ),
      'cut',
      durationMs,
      'node isolated',
    )
  }

  replaceInSilence(fault: PlannedFault): void {
    const cutOff = whomToReplace(this.#cluster, fault)
    if (cutOff === null) return
    if (cutOff.role === 'coordinator')
      return void replaceCoordinator(this.#cluster, this.#bothSides.inside.client, cutOff)
    this.block(cutOff.links, 'cut', cutOff.durationMs, 'isolated leader replaced')
    void askBothSides(this.#cluster, this.#bothSides, cutOff)
  }

  split({ dice, durationMs }: PlannedFault): void {
    const side = (id: number): boolean => (dice[2]! * 997 * id) % 1 < 0.5
    const everybody = this.#cutOff(dice[3]!)
    const links = everybody.flatMap((a) =>
      everybody.filter((b) => side(a) !== side(b)).map((b) => [a, b] as [number, number]),
    )
    this.block(links, 'cut', durationMs, 'majority split')
  }

  reset(id: NodeId, other: NodeId): void {
    this.#cluster.network.reset(id, other)
    this.#cluster.world.probes.hit('stream reset')
  }

  /** Drops some transaction marker requests. For other marker requests, drops only the response. */
  loseMarkers({ dice }: PlannedFault): () => void {
    const { sockets, world } = this.#cluster
    const random = world.random(`markers ${dice[0]!}`)
    const late = world.random(`late markers ${dice[0]!}`)
    sockets.lateMs = (most) => late.below(most)
    sockets.fateOfMarkers = () => {
      if (random.unit() < dice[1]!) return 'delivered'
      const isLost = random.unit() < 0.5
      world.probes.hit(isLost ? 'marker lost' : 'marker unanswered')
      if (isLost && late.below(3) === 0) {
        world.probes.hit('marker late')
        return 'late'
      }
      return isLost ? 'lost' : 'unanswered'
    }
    return () => {
      sockets.fateOfMarkers = () => 'delivered'
    }
  }

  /**
   * Usually isolates the node only from the other nodes, so that a stale leader still accepts writes from clients.
   * Sometimes also isolates it from the clients.
   */
  #cutOff(die: number): number[] {
    return die < 0.6 ? [...this.#cluster.nodeIds] : [...this.#cluster.nodeIds, ...this.#cluster.clientAddresses]
  }
}
