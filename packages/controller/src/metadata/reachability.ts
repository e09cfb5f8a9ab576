/**
 * The active controller's evidence about which brokers can be reached. A broker joins the ISR through its own outgoing
 * connections, so ISR membership does not show that followers and clients can connect to it. Each broker therefore
 * reports the results of its probes in its heartbeats. The reports are not replicated, and they only choose among
 * replicas that may lead anyway.
 */
import type { BrokerHeartbeatRequest, NodeId } from '@kavka/protocol'
import type { MetadataImage } from './image.ts'
import type { IndexedImage } from './partition-index.ts'
import { partitionsOn } from './partition-index.ts'
import { isDemoted } from './degradation-part.ts'

/** The values of `Peers.State` in a heartbeat. */
export const PeerState = {
  REACHABLE: 0,
  /** The first probe of this registration has no result yet. */
  UNPROBED: 1,
  UNREACHABLE: 2,
  /** The peer is reachable at a new IP address, and DNS caches may still hold the former one. */
  ADDRESS_CHANGED: 3,
} as const

export type PeerReport = NonNullable<BrokerHeartbeatRequest['peers']>[number]

/** The reason not to move leadership to a broker. */
export interface LeadershipHold {
  readonly kind: 'unprobed' | 'unreachable' | 'address-changed'
  readonly reporter: NodeId
}

type Brokers = Pick<MetadataImage, 'brokers' | 'degraded'>

export class Reachability {
  /** By reporter, then by peer. Null for a broker whose transport has no probes, as in an in-process cluster. */
  readonly #reports = new Map<NodeId, ReadonlyMap<number, PeerReport> | null>()
  /** By peer, the reporters whose latest report has ADDRESS_CHANGED. */
  readonly #addressWitnesses = new Map<number, Set<NodeId>>()

  reset(): void {
    this.#reports.clear()
    this.#addressWitnesses.clear()
  }

  /** Replaces the reporter's evidence. Returns the brokers that it reports as reachable for the first time. */
  report(reporter: NodeId, peers: readonly PeerReport[] | null): NodeId[] {
    const before = this.#reports.get(reporter)
    this.#reports.set(reporter, peers && new Map(peers.map((peer) => [peer.brokerId, peer])))
    for (const witnesses of this.#addressWitnesses.values()) witnesses.delete(reporter)
    const reached: NodeId[] = []
    for (const { brokerId, brokerEpoch, state } of peers ?? []) {
      if (state === PeerState.ADDRESS_CHANGED)
        this.#addressWitnesses.set(brokerId, (this.#addressWitnesses.get(brokerId) ?? new Set<NodeId>()).add(reporter))
      const former = before?.get(brokerId)
      if (state === PeerState.REACHABLE && (former?.state !== state || former.brokerEpoch !== brokerEpoch))
        reached.push(brokerId as NodeId)
    }
    return reached
  }

  /**
   * Only the members of `isr` can object that they cannot connect, so a broker that reaches nobody does not block
   * other partitions. Any broker can witness a changed address, because that concerns clients.
   */
  holdOn(image: Brokers, candidate: NodeId, isr: readonly NodeId[]): LeadershipHold | null {
    let unprobed: LeadershipHold | null = null
    for (const reporter of isr) {
      if (isDemoted(image, reporter)) continue
      const state = this.#stateOf(image, candidate, reporter)
      if (state === PeerState.UNREACHABLE) return { kind: 'unreachable', reporter }
      if (state === PeerState.UNPROBED) unprobed ??= { kind: 'unprobed', reporter }
    }
    for (const reporter of this.#addressWitnesses.get(candidate) ?? []) {
      if (this.#stateOf(image, candidate, reporter) === PeerState.ADDRESS_CHANGED)
        return { kind: 'address-changed', reporter }
    }
    return unprobed
  }

  /** Whether a probe has shown a problem. A missing result delays only the automatic preferred elections. */
  isHeld(image: Brokers, candidate: NodeId, isr: readonly NodeId[]): boolean {
    const hold = this.holdOn(image, candidate, isr)
    return hold !== null && hold.kind !== 'unprobed'
  }

  /** Returns a hold that applies to at least one partition of the broker. */
  holdOnAnyPartition(image: IndexedImage, candidate: NodeId): LeadershipHold | null {
    // This runs for every heartbeat, so the partitions are visited only if some broker objects.
    if (this.holdOn(image, candidate, [...image.brokers.keys()]) === null) return null
    const followers = new Set<NodeId>()
    for (const { registration } of partitionsOn(image, candidate)) for (const id of registration.isr) followers.add(id)
    return followers.size === 0 ? null : this.holdOn(image, candidate, [...followers])
  }

  /** Whether a probe from or of this broker fails. A link to a demoted broker is blamed on that broker. */
  hasBrokenLink(image: Brokers, id: NodeId): boolean {
    return [...image.brokers.keys()].some(
      (other) =>
        !isDemoted(image, other) &&
        [this.#stateOf(image, id, other), this.#stateOf(image, other, id)].includes(PeerState.UNREACHABLE),
    )
  }

  /** Null if the reporter has no say. */
  #stateOf({ brokers }: Brokers, candidate: NodeId, reporter: NodeId): number | null {
    const report = this.#reports.get(reporter)
    if (report === null || reporter === candidate || brokers.get(reporter)?.fenced !== false) return null
    const peer = report?.get(candidate)
    return peer !== undefined && peer.brokerEpoch === brokers.get(candidate)?.epoch ? peer.state : PeerState.UNPROBED
  }
}

/** Recognizes the text of an `unreachable` hold, which is all that a heartbeat response carries. */
export function isUnreachableHold(text: string): boolean {
  return /^broker \d+ cannot connect to broker \d+$/.test(text)
}

export function describeHold({ kind, reporter }: LeadershipHold, candidate: NodeId): string {
  switch (kind) {
    case 'unprobed':
      return `broker ${reporter} has not connected to broker ${candidate} yet`
    case 'unreachable':
      return `broker ${reporter} cannot connect to broker ${candidate}`
    case 'address-changed':
      return `the IP address of broker ${candidate} has changed, and clients may still have the former one in their DNS caches (kavka.address.change.delay.ms)`
  }
}
