import type { EpochEndOffset } from '@kavka/storage'

/** The part of a log that divergence checks need. */
export interface EpochHistory {
  readonly logStartOffset: number
  readonly logEndOffset: number
  readonly latestEpoch: number | null
  endOffsetForEpoch(epoch: number): EpochEndOffset | null
}

export type PositionVerdict =
  | { readonly kind: 'consistent' }
  | { readonly kind: 'diverging'; readonly epoch: number; readonly endOffset: number }
  | { readonly kind: 'out-of-range' }

const CONSISTENT: PositionVerdict = { kind: 'consistent' }
const OUT_OF_RANGE: PositionVerdict = { kind: 'out-of-range' }

/**
 * Validates a fetch position against the leader's log (KIP-595, KIP-320). The fetcher has all records below
 * `fetchOffset`, and its last record has epoch `lastFetchedEpoch`. An epoch of -1 skips the epoch check.
 */
export function validatePosition(log: EpochHistory, fetchOffset: number, lastFetchedEpoch: number): PositionVerdict {
  if (lastFetchedEpoch >= 0) {
    const known = log.endOffsetForEpoch(lastFetchedEpoch)
    // A fetcher below the log start offset must reset, because there are no records to compare epochs with.
    if (known === null || fetchOffset < log.logStartOffset) return OUT_OF_RANGE
    if (known.epoch < lastFetchedEpoch || known.endOffset < fetchOffset) {
      return { kind: 'diverging', epoch: known.epoch, endOffset: known.endOffset }
    }
  }
  return fetchOffset < log.logStartOffset || fetchOffset > log.logEndOffset ? OUT_OF_RANGE : CONSISTENT
}

/**
 * Checks a follower whose records all lie below the leader's log start offset. After an unclean election, they may not
 * be the records that the leader has deleted. Such a follower must truncate, which sets the records aside, and not
 * start over, which erases them. Returns null if the deletion covers the records.
 *
 * `lossyEpoch` is the epoch of the last unclean election that may have lost committed records, or 0.
 */
export function divergenceBelowStart(
  log: EpochHistory,
  follower: { readonly logStartOffset: number; readonly fetchOffset: number; readonly lastFetchedEpoch: number },
  lossyEpoch: number,
): PositionVerdict | null {
  const { logStartOffset, fetchOffset, lastFetchedEpoch } = follower
  if (fetchOffset > log.logStartOffset || logStartOffset >= fetchOffset || lastFetchedEpoch < 0) return null
  const known = log.endOffsetForEpoch(lastFetchedEpoch)
  if (known === null) return null
  if (known.epoch < lastFetchedEpoch) return { kind: 'diverging', ...known }
  // The leader has discarded the epochs of its deleted records, so it cannot tell where the logs diverge.
  const isUnknown = known.endOffset === log.logStartOffset && lastFetchedEpoch < lossyEpoch
  return isUnknown ? { kind: 'diverging', epoch: lastFetchedEpoch, endOffset: 0 } : null
}

/**
 * Returns true if the follower's log ends exactly at the leader's log start offset, in an epoch that the leader has
 * already discarded. The follower's records then cannot be verified as committed. They must be dropped, or they would
 * become visible again if a crash moved the follower's log start offset back.
 */
export function isUnverifiable(
  log: EpochHistory,
  follower: { readonly logStartOffset: number; readonly fetchOffset: number; readonly lastFetchedEpoch: number },
): boolean {
  const { logStartOffset, fetchOffset, lastFetchedEpoch } = follower
  if (fetchOffset !== log.logStartOffset || logStartOffset >= fetchOffset || lastFetchedEpoch < 0) return false
  return lastFetchedEpoch !== log.latestEpoch && log.endOffsetForEpoch(lastFetchedEpoch)?.endOffset === fetchOffset
}

/**
 * Returns true if the follower's log starts above the leader's, and has no leader epoch to compare. The leader's first
 * records may then be new ones that reuse the offsets of deleted records, as after an unclean election. A follower that
 * diverges below its log start offset ends up here, because it truncates all its records first.
 *
 * If an epoch matches, both logs have the same history. The follower then lacks only records that retention or
 * DeleteRecords has removed from it, and it keeps its log.
 */
export function mayLackFirstRecords(
  log: EpochHistory,
  follower: { readonly logStartOffset: number; readonly lastFetchedEpoch: number },
): boolean {
  return follower.lastFetchedEpoch < 0 && follower.logStartOffset > log.logStartOffset
}

/**
 * Returns the offset to which a follower truncates its log (KIP-101, KIP-279). The leader supplies the largest epoch
 * that both logs may share, and the end offset of that epoch. If the follower does not have that epoch, it truncates to
 * the end of its previous epoch and repeats the check.
 */
export function truncationPoint(
  log: EpochHistory,
  leader: { readonly epoch: number; readonly endOffset: number },
): number {
  const own = leader.epoch < 0 ? null : log.endOffsetForEpoch(leader.epoch)
  if (own === null) return Math.min(leader.endOffset, log.logEndOffset)
  if (own.epoch !== leader.epoch) return Math.min(own.endOffset, log.logEndOffset)
  return Math.min(own.endOffset, leader.endOffset, log.logEndOffset)
}
