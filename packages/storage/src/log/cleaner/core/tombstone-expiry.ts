/** Tracks when the kept tombstones can be removed. An idle log needs a pass for them alone. Pure. */
import { batchDeleteHorizonMs, openRecords } from '@kavka/protocol'
import type { BatchView } from '../../batches/batch-view.ts'

export interface TombstoneExpiry {
  /** The earliest delete horizon that had not passed, or Infinity. */
  readonly horizonMs: number
  /** The lowest offset of a batch whose horizon had passed, or Infinity. */
  readonly expiredOffset: number
}

export const NO_TOMBSTONES: TombstoneExpiry = { horizonMs: Infinity, expiredOffset: Infinity }

export function withTombstone(
  expiry: TombstoneExpiry,
  { lastOffset }: Pick<BatchView, 'lastOffset'>,
  horizonMs: number,
  nowMs: number,
): TombstoneExpiry {
  return horizonMs <= nowMs
    ? { ...expiry, expiredOffset: Math.min(expiry.expiredOffset, lastOffset) }
    : { ...expiry, horizonMs: Math.min(expiry.horizonMs, horizonMs) }
}

export function hasRemovableTombstones(expiry: TombstoneExpiry, nowMs: number, removableEndOffset: number): boolean {
  return expiry.horizonMs <= nowMs || expiry.expiredOffset < removableEndOffset
}

/** Returns null if the batch has no horizon, or no tombstones. A batch keeps its horizon after they are removed. */
export function tombstoneHorizonMs(batch: BatchView): number | null {
  const horizonMs = batchDeleteHorizonMs(batch.buffer, batch.position)
  if (horizonMs === null || batch.isControl || batch.recordCount === 0) return null
  const opened = openRecords(batch.buffer, batch.position)
  if (!opened.ok) return null
  while (opened.value.next()) if (!opened.value.hasValue) return horizonMs
  return null
}
