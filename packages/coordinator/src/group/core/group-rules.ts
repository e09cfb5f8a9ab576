/** The rules that every group type implements. */
import type { CoordinatorRecord, Now } from '../../runtime/coordinator-core.ts'
import type { DeadlineQueue } from '../../runtime/deadline-queue.ts'
import type { CommittedTopic, GroupStateName } from '../group-coordinator-api.ts'
import type { GroupTimer } from './group-timer.ts'
import type { CommittedOffset } from './offsets/committed-offsets.ts'

/** The sender of an offset commit, as stated in the request. */
export interface Committer {
  /** The member epoch in groups of the consumer protocol. */
  readonly generationId: number
  readonly memberId: string
  readonly groupInstanceId: string | null
  /** The version of OffsetCommit or TxnOffsetCommit. */
  readonly apiVersion: number
  readonly topics: readonly CommittedTopic[]
}

/** The sender of an OffsetFetch request. Null and -1 identify a client outside the group. */
export interface OffsetReader {
  readonly memberId: string | null
  readonly memberEpoch: number
}

/**
 * The interface of all group types for offsets, listing and deletion. Checks return a Kafka error code, or NONE on
 * success.
 */
export interface GroupRules {
  readonly groupId: string
  readonly stateName: GroupStateName
  /** Whether its tombstones are being written. */
  readonly isDead: boolean
  /** Null for a simple group and for a group that no member has joined. */
  readonly protocolType: string | null
  /** Grows with each new assignment. */
  readonly epoch: number
  readonly memberCount: number
  /** The number of heap bytes by which the member metadata exceeds the typical size. */
  readonly unusualBytes: number
  /**
   * Validates a commit. Members of the current generation may commit. Any client may commit to an empty group (admin
   * tools, manual assignment).
   */
  commitErrorOf(committer: Committer): number
  /** Validates a transactional commit, which is also protected by producer fencing. */
  transactionalCommitErrorOf(committer: Committer): number
  /** Validates an offset fetch. Members with a stale epoch are rejected. */
  fetchErrorOf(reader: OffsetReader): number
  /** Validates an OffsetDelete request. Subscribed topics are rejected separately. */
  offsetDeleteErrorOf(): number
  /** Validates the deletion of the group. */
  deleteErrorOf(): number
  /** Offsets of topics that members subscribe to neither expire nor can be deleted. */
  isReading(topic: string): boolean
  /** Whether the topic's offsets last until they are deleted, even if the group has no members. */
  keepsOffsetsOf?(topic: string): boolean
  /** Returns when the offset's retention period started, or null if it cannot expire in the current state. */
  retentionStartMs(committed: CommittedOffset): number | null
  /** Whether the group has no members and no pending members. Such a group is deleted together with its last offset. */
  readonly isAbandoned: boolean
  /** The tombstones that delete the group. */
  tombstones(): CoordinatorRecord[]
  /** Marks the group as Dead while its tombstones are written. */
  startErasure(now: Now, timers: DeadlineQueue<GroupTimer>): void
  /** Reverts `startErasure` after the tombstones failed. */
  stopErasure(now: Now): void
}
