/**
 * The pace of a flush, which syncs each journaled segment once so that the frames before it can be overwritten. A slow
 * flush leaves the disk to the journal, because each segment sync then covers more appends.
 */

const MS_PER_SEGMENT = 50
const FLUSH_MS_MIN = 2_000
const FLUSH_MS_MAX = 60_000
/** A larger sync would delay the acknowledgments on a disk with limited throughput. */
const BYTES_PER_SEGMENT = 2 * 1024 * 1024
/** Concurrent syncs share one commit of the file system. Half of the thread pool stays free. */
const SYNCS_AT_ONCE = 8
/** The journal holds the frames of two flushes. The rest is a reserve for bursts. */
const CAPACITY_SHARE = 0.4

export interface FlushFacts {
  readonly segmentCount: number
  readonly capacityBytes: number
  readonly elapsedMs: number
  /** The bytes that logs have offered to the journal since the flush began. */
  readonly offeredBytes: number
}

/** Returns the share of the flush that should be complete, from 0 to 1. */
export function dueShare({ segmentCount, capacityBytes, elapsedMs, offeredBytes }: FlushFacts): number {
  const durationMs = Math.min(FLUSH_MS_MAX, Math.max(FLUSH_MS_MIN, segmentCount * MS_PER_SEGMENT))
  const budgetBytes = Math.max(1, Math.min(capacityBytes * CAPACITY_SHARE, segmentCount * BYTES_PER_SEGMENT))
  return Math.min(1, Math.max(elapsedMs / durationMs, offeredBytes / budgetBytes))
}

/**
 * Removes and returns the segments to sync next, at least one. A sync of the journal queues behind their bytes on the
 * disk, so only small segments are synced together.
 */
export function takeSyncGroup<Segment extends { readonly unflushedBytes: number }>(left: Segment[]): Segment[] {
  let bytes = 0
  const tooMuch = left.slice(0, SYNCS_AT_ONCE).findIndex((one) => (bytes += one.unflushedBytes) > BYTES_PER_SEGMENT)
  return left.splice(0, tooMuch < 0 ? SYNCS_AT_ONCE : Math.max(1, tooMuch))
}
