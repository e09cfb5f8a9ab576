/** The messages of silent host detection. They share the streams of the quorum, and may be lost or reordered. */
import type { LeaderEpoch, NodeId } from '@kavka/protocol'

/** Sent by every node to every voter. */
export interface Ping {
  readonly kind: 'ping'
  readonly sequence: number
  /** The registration that may be fenced early, because its broker observes the voter lease. Otherwise -1. */
  readonly brokerEpoch: number
  /** The voters that the lease is based on, sorted. */
  readonly voters: readonly NodeId[]
  /** The sender's wall clock. Null if its release does not compare clocks. */
  readonly wallMs: number | null
}

/** Renews the voter lease of the node that sent the ping, and reports the brokers that this voter has lost. */
export interface Pong {
  readonly kind: 'pong'
  readonly sequence: number
  /** The voter's quorum epoch. */
  readonly epoch: LeaderEpoch
  readonly voters: readonly NodeId[]
  readonly lost: readonly LostBroker[]
  /** See `ClusterClock.readings`. Empty if the voter's release does not compare clocks. */
  readonly clocks: readonly ClockReading[]
}

export interface ClockReading {
  readonly nodeId: NodeId
  readonly wallMs: number
}

/**
 * A broker that has sent nothing to a voter for `silentMs`. Below `UNRESPONSIVE_MS`, a voter reports it only if its
 * host did not answer that voter's probes.
 */
export interface LostBroker {
  readonly brokerId: NodeId
  readonly brokerEpoch: number
  readonly silentMs: number
}

export type LivenessMessage = Ping | Pong

export interface LivenessPeers {
  /** Never blocks, and drops the message if the peer cannot be reached. */
  sendLiveness(to: NodeId, message: LivenessMessage): void
  /** Whether a stream to or from the node is open. Absent on a network without firewalls. */
  hasStream?(nodeId: NodeId): boolean
}

export function areSameVoters(first: readonly NodeId[], second: readonly NodeId[]): boolean {
  return first.length === second.length && first.every((id, index) => id === second[index])
}
