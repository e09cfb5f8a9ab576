import type { Logger } from '@kavka/kernel'
import { ErrorCode, errorName, topicPartitionName } from '@kavka/protocol'
import type { Offset } from '@kavka/protocol'
import type { PartitionLog } from '@kavka/storage'
import type { FollowerState } from '../core/follower-state.ts'
import type { LeaderPartitionFrame } from '../ports.ts'
import type { RecordStore } from '../record-store.ts'
import type { TombstoneGuard } from './tombstone-guard.ts'

/**
 * `advanced`: the frame was applied. `restarted`: resend the position immediately. `truncated`: the same, after a
 * truncation. `back-off`: resend it after a backoff. `ignored`: the frame does not match the announced position, or the
 * log has failed.
 */
export type FollowOutcome = 'advanced' | 'restarted' | 'truncated' | 'back-off' | 'ignored'

interface FollowerParts {
  readonly logger: Logger
  readonly tombstones: TombstoneGuard
  readonly store: RecordStore
  /** False while the leader itself copies its log, which can then lack the successor of a removed record. */
  readonly isLeaderComplete: boolean
}

/** Applies one partition of a leader frame to the follower's log, as decided by `FollowerState`. */
export function applyLeaderFrame(
  frame: LeaderPartitionFrame,
  state: FollowerState,
  log: PartitionLog,
  parts: FollowerParts,
): FollowOutcome {
  const { logger, tombstones } = parts
  const action = state.decide(frame, log)
  if ((action.kind === 'append' || action.kind === 'observe') && tombstones.mustReplicateAgain(frame, log)) {
    const details = {
      event: 'log-re-replicated',
      partition: topicPartitionName(log.topicPartition),
      logEndOffset: log.logEndOffset,
      cleanedByAllOffset: frame.cleanedByAllOffset,
    }
    logger.warn(
      details,
      'Re-replicating a compacted log: the leader may have removed tombstones or transaction markers that this replica lacks',
    )
    log.truncateFullyAndStartAt(frame.logStartOffset as Offset, 'compacted-log-reset')
    return 'truncated'
  }
  // These records were sent before the leader knew of the shortage. The follower still learns what it may delete.
  if (log.space === 'exhausted' && (action.kind === 'append' || action.kind === 'start-at-batch')) {
    observe(frame, state, log, parts)
    return 'back-off'
  }
  switch (action.kind) {
    case 'append':
      return append(action.records, frame, state, log, parts)
    case 'observe':
      observe(frame, state, log, parts)
      return 'advanced'
    case 'start-at-batch':
      log.truncateFullyAndStartAt(action.startOffset, 'out-of-range')
      return append(action.records, frame, state, log, parts)
    case 'truncate':
      return truncate(action.endOffset, state, log, logger)
    case 'start-over':
      return startOver(action.startOffset, state, log, parts)
    case 'restart':
      return 'restarted'
    case 'back-off':
      return 'back-off'
    case 'ignore':
      return 'ignored'
  }
}

function startOver(startOffset: Offset, state: FollowerState, log: PartitionLog, parts: FollowerParts): FollowOutcome {
  const restart = parts.store.planRestart(startOffset)
  if (restart === null) return 'back-off'
  noteTruncation(startOffset, 'out-of-range', state, log, parts.logger)
  log.truncateFullyAndStartAt(startOffset, restart.reason, restart.keptOffset)
  return 'truncated'
}

function append(
  records: readonly Buffer[],
  frame: LeaderPartitionFrame,
  state: FollowerState,
  log: PartitionLog,
  parts: FollowerParts,
): FollowOutcome {
  for (const piece of records) {
    const outcome = log.appendAsFollower(piece, state.leaderEpoch)
    if (outcome.kind === 'appended') continue
    const { errorCode, message } = outcome
    const [partition, error] = [topicPartitionName(log.topicPartition), errorName(errorCode)]
    parts.logger.error(
      { event: 'follower-append-failed', partition, error, errorCode },
      `Failed to append replicated records to partition ${partition} (${error}): ${message}`,
    )
    return errorCode === ErrorCode.KAFKA_STORAGE_ERROR ? 'ignored' : 'back-off'
  }
  observe(frame, state, log, parts)
  return 'advanced'
}

/** Backs off if nothing changed, because the same position would get the same response in a busy loop. */
function truncate(endOffset: Offset, state: FollowerState, log: PartitionLog, logger: Logger): FollowOutcome {
  const { logEndOffset, latestEpoch, corruption } = log
  // The epoch of a corrupt batch can be unknown, so the divergence may be false. The truncation would also remove the
  // corruption, and the replica could be elected without committed records. It waits for its re-replication instead.
  if (corruption !== null && corruption.found !== 'missing-tail') return 'back-off'
  if (endOffset < logEndOffset) noteTruncation(endOffset, 'diverged', state, log, logger)
  log.truncateTo(endOffset)
  return log.logEndOffset === logEndOffset && log.latestEpoch === latestEpoch ? 'back-off' : 'truncated'
}

function observe(
  frame: LeaderPartitionFrame,
  state: FollowerState,
  log: PartitionLog,
  { store, isLeaderComplete, tombstones }: FollowerParts,
): void {
  const highWatermark = state.highWatermarkAfter(frame, log)
  if (highWatermark !== null) log.updateHighWatermark(highWatermark)
  const logStart = state.logStartAfter(frame, log)
  if (logStart !== null) store.followLogStart(logStart)
  log.cleaner.noteCommitted(frame.highWatermark)
  if (isLeaderComplete) {
    tombstones.reportLostSuccessors(frame, log)
    if (log.logEndOffset >= frame.logEndOffset) log.cleaner.caughtUp()
  }
  if (frame.cleanedByAllOffset !== undefined) log.cleaner.allowRemovalBelow(frame.cleanedByAllOffset)
}

function noteTruncation(
  to: number,
  reason: 'diverged' | 'out-of-range',
  { leaderId, leaderEpoch }: FollowerState,
  log: PartitionLog,
  logger: Logger,
): void {
  const partition = topicPartitionName(log.topicPartition)
  const { logEndOffset: from, highWatermark } = log
  const details = { partition, from, to, highWatermark, leader: leaderId, leaderEpoch, reason }
  const why = reason === 'diverged' ? 'diverges from the log' : 'is outside the offset range'
  const message = `Truncating partition ${partition} from offset ${from} to ${to}: its log ${why} of leader ${leaderId}`
  if (to >= highWatermark || log.logStartOffset === from)
    return logger.info({ event: 'log-truncated', ...details }, message)
  const loss = `This is below the high watermark ${highWatermark}, so committed records are lost from the partition. This broker sets them aside`
  logger.warn({ event: 'committed-records-truncated', ...details }, `${message}. ${loss}`)
}
