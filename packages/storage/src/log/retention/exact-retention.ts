/**
 * Applies the retention limits inside the first segment, for a partition with a replica on a full disk. Such a
 * partition may receive no more records, so its segment would never roll or exceed `retention.bytes` as a whole.
 */
import { walkBatches } from '../batches/walk-batches.ts'
import type { LogState } from '../log-state.ts'
import { baseOffsetAt } from '../recovery/segment-recovery.ts'
import type { RetentionLimits, RetentionPlan } from './retention-plan.ts'

export interface ExactRetention {
  readonly logStartOffset: number
  readonly reason: RetentionPlan['reason']
}

/** Returns null if the log start offset stays. Throws file system errors. */
export function planExactRetention(log: LogState, limits: RetentionLimits, nowMs: number): ExactRetention | null {
  if (!limits.cleanupPolicy.includes('delete') || log.corruption !== null || log.segments.first.sizeBytes === 0)
    return null
  const byTime = limits.retentionMs < 0 ? 0 : endOfExpired(log, nowMs - limits.retentionMs)
  const bySize = limits.retentionBytes < 0 ? 0 : endOfExcess(log, log.segments.sizeBytes - limits.retentionBytes)
  const logStartOffset = Math.min(Math.max(byTime, bySize), log.highWatermark, log.pins.lowest('neededOffset'))
  return logStartOffset > log.logStartOffset ? { logStartOffset, reason: byTime >= bySize ? 'time' : 'size' } : null
}

/** The indexes have no checksum, so the batch itself must confirm its entry. */
function endOfExpired(log: LogState, cutoffMs: number): number {
  const { first, active } = log.segments
  const isExpired = (): boolean => first.lastActivityMs < cutoffMs
  if (isExpired() && (first === active || first.verifyLargestTimestamp()) && first.verifyLastTimestamp())
    return endOfFirstSegment(log)
  const { times, offsets } = first.indexes
  const lastOffset = times.offsetBefore(cutoffMs)
  if (lastOffset <= Math.max(first.baseOffset, log.logStartOffset - 1)) return 0
  let endOffset = 0
  const range = { start: offsets.positionFor(lastOffset), end: first.sizeBytes }
  walkBatches(log.ports.files.file(first.logPath), range, (batch) => {
    const isOld = batch.maxTimestampMs >= 0 && batch.maxTimestampMs < cutoffMs
    if (batch.lastOffset === lastOffset && isOld) endOffset = lastOffset + 1
    return batch.lastOffset < lastOffset ? null : 'stop'
  })
  return endOffset
}

/** At least `retention.bytes` stay, as with whole segments. */
function endOfExcess(log: LogState, excessBytes: number): number {
  const { first } = log.segments
  if (excessBytes <= 0) return 0
  if (excessBytes >= first.sizeBytes) return endOfFirstSegment(log)
  const entry = first.indexes.offsets.lastAtOrBefore(excessBytes)
  if (entry === null || entry.offset <= log.logStartOffset) return 0
  return baseOffsetAt(entry, first, log.ports.files.file(first.logPath), first.sizeBytes) ?? 0
}

function endOfFirstSegment({ segments, logEndOffset }: LogState): number {
  return segments.all[1]?.baseOffset ?? logEndOffset
}
