import { leaderEpoch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import type { EpochEndOffset } from '@kavka/storage'

/** The log state that a follower reports to its leader. */
export interface FollowedLog {
  readonly logStartOffset: Offset
  readonly logEndOffset: Offset
  readonly durableEndOffset: Offset
  readonly highWatermark: Offset
  readonly latestEpoch: LeaderEpoch | null
  endOffsetForEpoch(epoch: LeaderEpoch): EpochEndOffset | null
}

/**
 * The position of a corrupt log that awaits resync. It acknowledges no records. It ends at the high watermark, so the
 * leader's response shows whether the leader has all records that this replica knows as committed.
 */
export function unacknowledgedCommitted(log: FollowedLog): FollowedLog {
  const { logStartOffset, highWatermark } = log
  return {
    logStartOffset,
    logEndOffset: highWatermark,
    durableEndOffset: logStartOffset,
    highWatermark: logStartOffset,
    latestEpoch: highWatermark > logStartOffset ? epochBefore(log, highWatermark) : null,
    endOffsetForEpoch: () => null,
  }
}

/**
 * The position of a log in which recovery has found corruption. It acknowledges no records, because its log end offset
 * can be a guess, even inside a batch. A leader that has not yet learned of the restart would commit up to there.
 */
export function unacknowledged(log: FollowedLog): FollowedLog {
  const { logStartOffset, logEndOffset, highWatermark, latestEpoch } = log
  return {
    logStartOffset,
    logEndOffset,
    durableEndOffset: logStartOffset,
    highWatermark,
    latestEpoch,
    endOffsetForEpoch: (epoch) => log.endOffsetForEpoch(epoch),
  }
}

/** Returns the leader epoch of the record before `endOffset`. */
export function epochBefore(log: FollowedLog, endOffset: number): LeaderEpoch | null {
  let epoch = log.latestEpoch
  // The loop would count down through every number below the log's first epoch, which is a million after a restore.
  if (epoch !== null && (log.endOffsetForEpoch(leaderEpoch(0))?.endOffset ?? -1) >= endOffset) return leaderEpoch(0)
  while (epoch !== null && epoch > 0) {
    const earlier = log.endOffsetForEpoch(leaderEpoch(epoch - 1))
    if (earlier === null || earlier.endOffset < endOffset) break
    epoch = earlier.epoch
  }
  return epoch
}

/**
 * Returns the end of the records that were written before the unclean election of `uncleanEpoch`. All of them may have
 * been acknowledged, because the high watermark of a follower lags, and a crash resets it to its last checkpoint.
 */
export function uncleanEndOffset(log: FollowedLog, uncleanEpoch: LeaderEpoch | undefined): number {
  if (uncleanEpoch === undefined || uncleanEpoch === 0) return 0
  if ((log.latestEpoch ?? -1) < uncleanEpoch) return log.logEndOffset
  return log.endOffsetForEpoch(leaderEpoch(uncleanEpoch - 1))?.endOffset ?? 0
}
