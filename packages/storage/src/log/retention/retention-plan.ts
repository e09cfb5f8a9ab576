/** Decides which segments to delete and why, like Kafka's UnifiedLog.deleteOldSegments. Pure. */

export interface RetentionSegment {
  readonly baseOffset: number
  /** Base of the next segment, or the log end for the last one. */
  readonly endOffset: number
  readonly sizeBytes: number
  /**
   * The largest record timestamp. If the records have no timestamps, the time at which the segment was last written.
   */
  readonly largestTimestampMs: number
}

export interface RetentionLimits {
  /** -1: no limit. */
  readonly retentionMs: number
  /** -1: no limit. */
  readonly retentionBytes: number
  readonly cleanupPolicy: readonly ('delete' | 'compact')[]
}

export interface RetentionState {
  readonly logStartOffset: number
  readonly highWatermark: number
  readonly nowMs: number
  /** The maximum number of segments to delete or inspect at once. Reading a timestamp can require disk access. */
  readonly countMax: number
  /** The log's disk is full. */
  readonly isDiskFull?: boolean
}

export type RetentionReason = 'time' | 'size' | 'start-offset'

export interface RetentionPlan {
  /** The number of segments to delete, oldest first. */
  readonly count: number
  /** The reason for the last deleted segment. */
  readonly reason: RetentionReason
}

/**
 * Deletes from the oldest segment on, and only segments entirely below the high watermark. `start-offset`
 * (DeleteRecords) applies with every policy; time and size limits require `delete`. If all segments expire, the caller
 * must roll first. Returns null if nothing is deleted.
 */
export function planRetention(
  segments: readonly RetentionSegment[],
  limits: RetentionLimits,
  state: RetentionState,
): RetentionPlan | null {
  const candidates: RetentionPlan[] = [{ count: countBelowStart(segments, limits, state), reason: 'start-offset' }]
  if (limits.cleanupPolicy.includes('delete')) {
    candidates.push({ count: countExpired(segments, limits, state), reason: 'time' })
    candidates.push({ count: countExcess(segments, limits, state), reason: 'size' })
  }
  const plan = candidates.reduce((most, candidate) => (candidate.count > most.count ? candidate : most))
  return plan.count === 0 ? null : plan
}

/**
 * The active segment goes too if the disk is full. The same holds without a time limit, as in a linked topic, because
 * nothing else erases the deleted records of an idle active segment.
 */
function countBelowStart(
  segments: readonly RetentionSegment[],
  limits: RetentionLimits,
  state: RetentionState,
): number {
  const includesActive =
    state.isDiskFull === true || (limits.retentionMs < 0 && limits.cleanupPolicy.includes('delete'))
  return countWhile(
    segments,
    state,
    (segment, isLast) =>
      segment.endOffset <= state.logStartOffset && (!isLast || (includesActive && mayGo(segment, isLast, state))),
  )
}

function countExpired(segments: readonly RetentionSegment[], limits: RetentionLimits, state: RetentionState): number {
  if (limits.retentionMs < 0) return 0
  return countWhile(
    segments,
    state,
    (segment, isLast) => mayGo(segment, isLast, state) && state.nowMs - segment.largestTimestampMs > limits.retentionMs,
  )
}

function countExcess(segments: readonly RetentionSegment[], limits: RetentionLimits, state: RetentionState): number {
  let excessBytes = segments.reduce((sum, segment) => sum + segment.sizeBytes, 0) - limits.retentionBytes
  if (limits.retentionBytes < 0 || excessBytes < 0) return 0
  return countWhile(segments, state, (segment, isLast) => {
    if (!mayGo(segment, isLast, state) || excessBytes < segment.sizeBytes) return false
    excessBytes -= segment.sizeBytes
    return true
  })
}

/**
 * An empty inner segment results from an offset jump beyond the index range and can be deleted. An empty active segment
 * is kept.
 */
function mayGo(
  { sizeBytes, endOffset }: RetentionSegment,
  isLast: boolean,
  { highWatermark }: RetentionState,
): boolean {
  return endOffset <= highWatermark && !(isLast && sizeBytes === 0)
}

function countWhile(
  segments: readonly RetentionSegment[],
  { countMax }: RetentionState,
  goes: (segment: RetentionSegment, isLast: boolean) => boolean,
): number {
  const kept = segments.findIndex(
    (segment, index) => index === countMax || !goes(segment, index === segments.length - 1),
  )
  return kept < 0 ? segments.length : kept
}
