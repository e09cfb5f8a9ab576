/** One measurement of a group: what its coordinator and the leaders of its partitions know at one time. */
import type { LeaderPosition, PartitionReader, TopicPartition } from '@kavka/protocol'
import { offsetsBetween } from '@kavka/protocol'

export interface PartitionMeasurement extends TopicPartition {
  /** Without a commit, the last stable offset (LSO) at the first measurement, or -1 until that is known. */
  readonly offset: number
  readonly isCommitted: boolean
  /** The time of the latest commit. Null in a share group. */
  readonly commitMs: number | null
  /** The records after `offset` that a share group has already completed. */
  readonly completed: number
  /** False if the group has members and none of them subscribes to the topic. */
  readonly isSubscribed: boolean
  readonly hasLeader: boolean
  /** Null if no leader has reported. */
  readonly position: LeaderPosition | null
  /**
   * A fetch names no group. These are the connections with the client ID and host of a member, so they can belong to
   * other groups. For a group without members, they are all connections that have fetched the partition.
   */
  readonly readers: readonly PartitionReader[]
  /** The client ID of a member that the leader throttles. */
  readonly throttledClientId: string | null
}

export interface GroupMeasurement {
  readonly id: string
  readonly nowMs: number
  readonly memberCount: number
  /** False while the group's partition of `__consumer_offsets` is under min ISR. */
  readonly acceptsCommits: boolean
  /** Newest first. */
  readonly rebalances: readonly {
    readonly startedAtMs: number
    readonly reason: string
    readonly description: string
  }[]
  readonly partitions: readonly PartitionMeasurement[]
}

/** A waiting fetch returns within `fetch.max.wait.ms`, which is half a second by default. */
const FETCH_AGE_MS_MAX = 15_000

/** The offsets between the group and the end, without deleted ones and gaps. Null if the leader has not reported. */
export function offsetLagOf({ offset, completed, position }: PartitionMeasurement): number | null {
  if (position === null) return null
  // A negative timestamp means that no record is left.
  if ((position.timestampMs ?? 0) < 0) return 0
  return offsetsBetween(Math.max(offset + completed, position.logStartOffset), position.highWatermark, position.gaps)
}

/** The records that the group has yet to consume, as far as the leader has counted them. */
export function lagOf(partition: PartitionMeasurement): number | null {
  const offsets = offsetLagOf(partition)
  return offsets === null ? null : Math.min(offsets, partition.position!.records ?? Infinity)
}

/** The age of the oldest record that the group has yet to consume, by its timestamp. */
export function lagMsOf(partition: PartitionMeasurement, nowMs: number): number | null {
  const lag = lagOf(partition)
  if (lag === null || lag === 0) return lag
  const { timestampMs } = partition.position!
  return timestampMs === null ? null : Math.max(0, Math.round(nowMs - timestampMs))
}

/** The group has consumed everything before an open transaction, and may be using read_committed. */
export function isBlockedByTransaction({ offset, position, readers }: PartitionMeasurement): boolean {
  if (position === null || position.lastStableOffset >= position.highWatermark) return false
  const { lastStableOffset, nextRecordOffset, inFlight } = position
  if (offset > lastStableOffset || nextRecordOffset === null || nextRecordOffset < lastStableOffset) return false
  return !inFlight && (readers.length === 0 || readers.some(({ isReadCommitted }) => isReadCommitted))
}

/** A connection that keeps fetching at the end of the partition. It may not have processed what it has fetched. */
export function readerAtEnd({ readers }: PartitionMeasurement): PartitionReader | undefined {
  return readers.find(({ isAtEnd, idleMs }) => isAtEnd && idleMs < FETCH_AGE_MS_MAX)
}

/** A connection that has stopped fetching the partition at about the time of the last advance, or later. */
export function idleReader(
  { readers, offset }: PartitionMeasurement,
  sinceAdvanceMs: number,
): PartitionReader | undefined {
  return readers.find(
    ({ idleMs, offset: fetched }) =>
      idleMs >= FETCH_AGE_MS_MAX && (fetched >= offset || idleMs <= sinceAdvanceMs + FETCH_AGE_MS_MAX),
  )
}
