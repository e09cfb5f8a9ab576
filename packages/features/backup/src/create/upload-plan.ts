/** Decides whether a partition's backup continues its previous point or starts again with a full upload. Pure. */
import type { BackedUpLog } from '../stored/point-content.ts'

/** Small logs are not uploaded again to save a few bytes. */
const WASTED_BYTES_MIN = 2 ** 20

export interface LocalLog {
  readonly startOffset: number
  readonly endOffset: number
  readonly cleanedByAllOffset: number
  /** The leader epoch of the record before the previous point's end, or null if the log does not know it. */
  readonly epochAtPreviousEnd: number | null
  readonly isCompacted: boolean
  readonly sizeBytes: number
}

/**
 * `renewBeforeMs`: an older full upload is repeated if compaction has removed records, so that they leave the bucket.
 */
export function continuesPrevious(previous: BackedUpLog, log: LocalLog, renewBeforeMs: number): boolean {
  const isAdjacent =
    previous.startOffset <= log.startOffset &&
    log.startOffset < previous.endOffset &&
    previous.endOffset <= log.endOffset
  // An unclean election can put other records at the same offsets.
  if (previous.manifestVersion === 0 || !isAdjacent || log.epochAtPreviousEnd !== previous.lastEpoch) return false
  // The cleaner may have removed a tombstone whose key the backup still has.
  if (log.cleanedByAllOffset > previous.cleanedOffset) return false
  if (!log.isCompacted || previous.sizeBytes <= log.sizeBytes) return true
  return previous.sizeBytes <= 2 * log.sizeBytes + WASTED_BYTES_MIN && previous.baseTimeMs >= renewBeforeMs
}

/** The backup has every tombstone below its end, and no record that a tombstone below `cleanedByAllOffset` deletes. */
export function cleanedOffsetOf(continued: BackedUpLog | null, endOffset: number, cleanedByAllOffset: number): number {
  return Math.max(endOffset, Math.min(continued?.cleanedOffset ?? Infinity, cleanedByAllOffset))
}
