/** Applies the retention settings of a tiered topic to its two tiers. Pure. */
import type { TopicConfig } from '@kavka/kernel'
import { planRetention } from '@kavka/storage'
import type { LogTiering, RetentionSegment } from '@kavka/storage'
import type { Expiry } from '../manifest/manifest-draft.ts'
import { sizeOf } from '../manifest/manifest.ts'

export type Segments = ReturnType<LogTiering['segments']>
export type RetentionConfig = Pick<
  TopicConfig,
  'cleanupPolicy' | 'retentionMs' | 'retentionBytes' | 'localRetentionMs' | 'localRetentionBytes'
>

/** -1 means unlimited. */
export interface Limits {
  readonly retentionMs: number
  readonly retentionBytes: number
}

const SAME_AS_TOTAL = -2
/** With a longer local retention, an active segment of old records is closed after this long without a write. */
const QUIET_MS_MAX = 3_600_000

export function totalLimits({ cleanupPolicy, retentionMs, retentionBytes }: RetentionConfig): Limits {
  return cleanupPolicy.includes('delete') ? { retentionMs, retentionBytes } : { retentionMs: -1, retentionBytes: -1 }
}

export function localLimits(config: RetentionConfig): Limits {
  const total = totalLimits(config)
  return {
    retentionMs: capped(config.localRetentionMs, total.retentionMs),
    retentionBytes: capped(config.localRetentionBytes, total.retentionBytes),
  }
}

function capped(local: number, total: number): number {
  return local === SAME_AS_TOTAL || (total >= 0 && (local < 0 || local > total)) ? total : local
}

/**
 * Dates the segments for local retention, which deletes no record. A timestamp in the future counts as the time of the
 * write, or it would keep all later segments on the disk. The active segment does not expire while it is being written,
 * or a trickle of old records would become one object per task interval.
 */
export function byLocalAge(segments: Segments, { retentionMs }: Limits, nowMs: number): RetentionSegment[] {
  return segments.map((segment, index) => ({
    baseOffset: segment.baseOffset,
    endOffset: segment.endOffset,
    sizeBytes: segment.sizeBytes,
    // Both times can need the disk, and retention asks only for those of the oldest segments.
    get largestTimestampMs() {
      const { writtenMs } = segment
      const isWritten = index === segments.length - 1 && nowMs - writtenMs <= Math.min(retentionMs, QUIET_MS_MAX)
      return isWritten ? Infinity : Math.min(segment.largestTimestampMs, writtenMs)
    },
  }))
}

/** Returns the end of the last local segment that is beyond the limits, or 0. Only stable segments count. */
export function expiredLocalEnd(
  segments: readonly RetentionSegment[],
  limits: Limits,
  stableOffset: number,
  nowMs: number,
): number {
  const state = { logStartOffset: 0, highWatermark: stableOffset, nowMs, countMax: Infinity }
  const plan = planRetention(segments, { ...limits, cleanupPolicy: ['delete'] }, state)
  return plan === null ? 0 : segments[plan.count - 1]!.endOffset
}

/** A local segment that is partly uploaded does not count, because no byte may count twice. */
export function expiryOf(
  tier: { readonly startOffset: number; readonly endOffset: number; readonly sizeBytes: number },
  segments: readonly RetentionSegment[],
  { retentionMs, retentionBytes }: Limits,
  nowMs: number,
): Expiry {
  const totalBytes = tier.sizeBytes + sizeOf(segments.filter(({ baseOffset }) => baseOffset >= tier.endOffset))
  return {
    startOffset: tier.startOffset,
    beforeMs: retentionMs < 0 ? -Infinity : nowMs - retentionMs,
    excessBytes: retentionBytes < 0 ? -1 : totalBytes - retentionBytes,
  }
}

/** The closed segments that have records at or after `endOffset`, the next offset to upload. */
export function segmentsToUpload(segments: Segments, endOffset: number): Segments {
  return segments.slice(0, -1).filter((segment) => segment.endOffset > endOffset)
}
