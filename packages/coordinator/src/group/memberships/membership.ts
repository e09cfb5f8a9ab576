import type { Uuid } from '@kavka/protocol'

/** A partition name such as `topic-3`. */
export type PartitionName = string

/** A member's view of the topic metadata. */
export interface KnownTopics {
  idOf(topic: string): Uuid | null
  nameOf(id: Uuid): string | null
  partitionCountOf(topic: string): number
}

export interface MembershipOptions {
  readonly groupId: string
  readonly instanceId: string | null
  /** The subscribed topic names. Consumer protocol members may use `regex` instead. */
  readonly topics: readonly string[]
  readonly regex: string | null
  readonly sessionTimeoutMs: number
  readonly rebalanceTimeoutMs: number
  /**
   * How long after its last contact a member can be sure that it still owns its partitions. This must not exceed the
   * shorter of the member's timeouts.
   */
  readonly certainMs: number
}

export interface MemberRequest {
  readonly api:
    | 'ConsumerGroupHeartbeat'
    | 'StreamsGroupHeartbeat'
    | 'JoinGroup'
    | 'SyncGroup'
    | 'Heartbeat'
    | 'LeaveGroup'
  readonly body: object
}

/**
 * The client-side state machine of a group member, without I/O. The caller sends `request()` at `nextAtMs`, with only
 * one request in flight. The caller then reports the response, or reports that the response was lost.
 */
export interface Membership {
  readonly protocol: 'consumer' | 'classic' | 'streams'
  readonly memberId: string
  readonly instanceId: string | null
  /** The member epoch or generation that the member sends with its commits. */
  readonly epoch: number
  /** The partitions that it consumes. */
  readonly owned: ReadonlySet<PartitionName>
  /** The owned partitions that are pending revocation. The member keeps consuming them until `letGo` is called. */
  readonly revoked: readonly PartitionName[]
  readonly isMember: boolean
  /** Whether another process has taken the member's instance ID. The member must then stop. */
  readonly isFenced: boolean
  readonly nextAtMs: number
  request(): MemberRequest
  told(answer: { readonly errorCode: number }, times: { readonly askedAtMs: number; readonly nowMs: number }): void
  lost(nowMs: number): void
  letGo(): void
  /** `for-a-moment` is used by a static member that will return. Returns null if no request is needed. */
  leaveRequest(until: 'for-good' | 'for-a-moment'): MemberRequest | null
  /** Whether the member can rely on exclusive ownership: its session is live and no revocation is overdue. */
  isSureOf(partition: PartitionName, nowMs: number): boolean
}

export const RETRY_MS = 200

export function partitionName(topic: string, partition: number): PartitionName {
  return `${topic}-${partition}`
}

/** Groups the partitions by topic, sorted. */
export function byTopic(names: Iterable<PartitionName>): Map<string, number[]> {
  const topics = new Map<string, number[]>()
  for (const name of names) {
    const at = name.lastIndexOf('-')
    const topic = name.slice(0, at)
    topics.getOrInsert(topic, []).push(Number(name.slice(at + 1)))
  }
  for (const partitions of topics.values()) partitions.sort((one, other) => one - other)
  return topics
}
