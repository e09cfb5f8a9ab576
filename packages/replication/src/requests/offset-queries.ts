/** ListOffsets and OffsetForLeaderEpoch on a partition leader. */
import { ErrorCode } from '@kavka/protocol'
import type { LeaderEpoch } from '@kavka/protocol'
import type { PartitionLog } from '@kavka/storage'
import type { LeaderEpochAnswer, LeaderEpochQuery, OffsetAnswer, OffsetQuery } from '../api.ts'
import { epochBefore } from '../core/followed-log.ts'
import { checkLeaderEpoch, findLed } from './partition-lookup.ts'
import type { PartitionDirectory } from './partition-lookup.ts'
import type { LineageRules } from '../feature-ports.ts'
import type { Partition } from '../partition/partition.ts'
import type { TimestampLookup } from '../record-store.ts'

/** Special ListOffsets timestamps that denote a position. */
export const LATEST = -1
export const EARLIEST = -2
export const MAX_TIMESTAMP = -3
export const EARLIEST_LOCAL = -4
export const LATEST_TIERED = -5
export const EARLIEST_PENDING_UPLOAD = -6

/** For clients: bounded by the high watermark, or the last stable offset for read_committed. Only a search waits. */
export function listOffset(directory: PartitionDirectory, query: OffsetQuery): OffsetAnswer | Promise<OffsetAnswer> {
  const found = findLed(directory, query.topicPartition)
  if (found.kind === 'error') return failed(found.errorCode)
  const { partition } = found
  const fenced = checkLeaderEpoch(partition, query.currentLeaderEpoch)
  if (fenced !== null) return failed(fenced.errorCode)
  switch (query.timestamp) {
    case LATEST:
      return latest(partition, query.isolation)
    case EARLIEST:
      return positionAt(partition.log, partition.records.startOffset)
    case EARLIEST_LOCAL:
      return positionAt(partition.log, Math.max(partition.log.logStartOffset, partition.records.startOffset))
    case LATEST_TIERED: {
      const state = partition.store.uploaded
      return state !== null && state.lastEpoch >= 0 ? at(state.endOffset - 1, -1, state.lastEpoch) : at(-1, -1, -1)
    }
    case EARLIEST_PENDING_UPLOAD: {
      const { log, store } = partition
      if (log.config.remoteStorageEnable !== true) return at(-1, -1, -1)
      return positionAt(log, store.uploaded?.endOffset ?? store.startOffset)
    }
    case MAX_TIMESTAMP:
      return partition.store.offsetOfMaxTimestamp().then((lookup) => visible(partition, query, lookup))
    default:
      if (query.timestamp < 0) return failed(ErrorCode.UNSUPPORTED_VERSION)
      return partition.store.offsetForTimestamp(query.timestamp).then((lookup) => visible(partition, query, lookup))
  }
}

/** Returns the largest epoch that is not above the requested one, and its end offset. */
export function offsetForLeaderEpoch(
  directory: PartitionDirectory,
  rules: LineageRules,
  query: LeaderEpochQuery,
): LeaderEpochAnswer {
  const found = findLed(directory, query.topicPartition)
  if (found.kind === 'error') return { errorCode: found.errorCode, leaderEpoch: -1, endOffset: -1 }
  const fenced = checkLeaderEpoch(found.partition, query.currentLeaderEpoch)
  if (fenced !== null) return { errorCode: fenced.errorCode, leaderEpoch: -1, endOffset: -1 }
  const { partition } = found
  const inherited = rules.epochEnd(partition, query)
  if (inherited !== null) return inherited
  const end = query.leaderEpoch < 0 ? null : partition.log.endOffsetForEpoch(query.leaderEpoch as LeaderEpoch)
  if (end === null) return { errorCode: ErrorCode.NONE, leaderEpoch: -1, endOffset: -1 }
  // A copied log can start inside its first batch. A consumer that went back to that batch would be out of range.
  const endOffset = Math.max(end.endOffset, partition.log.logStartOffset)
  return { errorCode: ErrorCode.NONE, leaderEpoch: end.epoch, endOffset }
}

function latest(partition: Partition, isolation: OffsetQuery['isolation']): OffsetAnswer {
  if (partition.leaderState?.knowsCommitted !== true) return failed(ErrorCode.OFFSET_NOT_AVAILABLE)
  return at(endFor(partition, isolation), -1, partition.leaderEpoch)
}

function endFor(partition: Partition, isolation: OffsetQuery['isolation']): number {
  return isolation === 'log_end' ? partition.log.logEndOffset : partition.visibleEnd(isolation)
}

/**
 * Returns the offset that was found only if consumers can see it. If a new leader's high watermark has not caught up,
 * the leader must not report "not found", because the record may be committed (KIP-207).
 */
function visible(partition: Partition, query: OffsetQuery, lookup: TimestampLookup): OffsetAnswer {
  // The leader may have changed during the file lookup.
  if (partition.current.kind === 'offline') return failed(partition.current.errorCode)
  const state = partition.leaderState
  if (state === null) return failed(ErrorCode.NOT_LEADER_OR_FOLLOWER)
  if (!lookup.ok) return failed(lookup.error)
  const found = lookup.value
  if (found !== null && found.offset < endFor(partition, query.isolation)) {
    return at(found.offset, found.timestampMs, found.leaderEpoch ?? -1)
  }
  return state.knowsCommitted ? at(-1, -1, -1) : failed(ErrorCode.OFFSET_NOT_AVAILABLE)
}

/** The local log does not know the leader epochs of the records in the bucket. */
function positionAt(log: PartitionLog, offset: number): OffsetAnswer {
  return at(offset, -1, offset < log.logStartOffset ? -1 : (epochBefore(log, offset + 1) ?? -1))
}

function at(offset: number, timestampMs: number, leaderEpoch: number): OffsetAnswer {
  return { errorCode: ErrorCode.NONE, offset, timestampMs, leaderEpoch }
}

function failed(errorCode: number): OffsetAnswer {
  return { errorCode, offset: -1, timestampMs: -1, leaderEpoch: -1 }
}
