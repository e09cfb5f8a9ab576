/** Checks the fencing of brokers whose host is silent or whose process is unresponsive. */
import type { NodeId } from '@kavka/protocol'
import type { World } from '../../world/world.ts'
import type { ClusterView } from '../cluster-view.ts'

const LEASE_CHECK_MS = 10

export class EarlyFencingChecks {
  readonly #world: World
  readonly #cluster: ClusterView
  /** For each node, the nodes whose probe of it has found the network or the host down. */
  readonly #unreachedBy = new Map<NodeId, Set<NodeId>>()

  constructor(world: World, cluster: ClusterView) {
    this.#world = world
    this.#cluster = cluster
  }

  /** Called for each probe that the simulated network dropped. */
  probeDropped(from: NodeId, to: NodeId): void {
    this.#unreachedBy.set(to, (this.#unreachedBy.get(to) ?? new Set()).add(from))
  }

  /** Called when the controller has committed the fencing. */
  fenced(brokerId: NodeId, reason: string): void {
    this.#world.probes.hit('silent broker fenced')
    this.#world.note(`broker ${brokerId} fenced as ${reason}`)
    const witnesses = [...(this.#unreachedBy.get(brokerId) ?? [])]
    if (reason === 'host-silent')
      this.#world.judge('C9 OnlySilentFencedEarly', witnesses.length >= 2, { brokerId, witnesses })
    this.#checkLease(brokerId, this.#cluster.image.brokers.get(brokerId)?.epoch)
  }

  /** C10: the broker holds no lease for as long as it stays fenced. */
  #checkLease(brokerId: NodeId, brokerEpoch: number | undefined): void {
    const broker = this.#cluster.image.brokers.get(brokerId)
    const node = this.#cluster.node(brokerId)
    if (broker?.fenced !== true || broker.epoch !== brokerEpoch || node === null) return
    // Two changed clocks can differ by more than the factor of two that leases allow for.
    if ((this.#world.probes.counts.get('clock rate changed') ?? 0) > 1) return
    this.#world.judge('C10 FencedHoldsNoLease', node.brokerEpoch !== brokerEpoch || !node.isCurrentBroker, { brokerId })
    this.#world.scheduler.after(LEASE_CHECK_MS, () => this.#checkLease(brokerId, brokerEpoch))
  }
}
