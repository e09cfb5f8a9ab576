/** Decides whether a store can still be restored completely. */
import { ADDITIONAL_RETENTION_MS } from '../../state/store-spec.ts'

export interface ChangelogRange {
  readonly logStartOffset: number
  readonly endOffset: number
  /** The first offset that the restored store will have. A usable local store can reach before the log start offset. */
  readonly firstOffset: number
}

export interface StateEvidence extends ChangelogRange {
  /** Unknown for a new store, after a reset, and if Java or version 0.5.0 has run the task. */
  readonly neededOffset: number | undefined
  /** How far the committed stream time is behind the wall clock, or null if none is committed. */
  readonly behindMs: number | null
  /** Whether the changelog has, or may have had, Java's retention for windows. */
  readonly expiresByTime: boolean
}

/** Returns what has happened to the changelog, or null if the evidence shows no loss. */
export function lossOf({
  firstOffset,
  endOffset,
  neededOffset,
  behindMs,
  expiresByTime,
}: StateEvidence): string | null {
  // Such a retention deletes only windows that ended more than a day ago.
  if (expiresByTime && behindMs !== null && behindMs < ADDITIONAL_RETENTION_MS) return null
  if (neededOffset !== undefined)
    return firstOffset > neededOffset ? `offsets ${neededOffset} to ${firstOffset - 1} were deleted` : null
  return behindMs !== null && firstOffset > 0 && firstOffset === endOffset ? 'all its records were deleted' : null
}
