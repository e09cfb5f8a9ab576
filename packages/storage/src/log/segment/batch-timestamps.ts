/** Reads the timestamps of single batches from a segment file. */
import type { File } from '@kavka/kernel'
import { walkBatches } from '../batches/walk-batches.ts'
import type { WalkRange } from '../batches/walk-batches.ts'
import type { SegmentTimestamp } from './segment-indexes.ts'

export function firstTimestampIn(file: File, range: WalkRange): number | null {
  let first: number | null = null
  walkBatches(file, range, (batch) => {
    first = batch.maxTimestampMs
    return 'stop'
  })
  return first
}

/** Skips empty batches. */
export function lastTimestampIn(file: File, range: WalkRange): number | null {
  let last: number | null = null
  walkBatches(file, range, (batch) => {
    if (batch.recordCount > 0) last = batch.maxTimestampMs
    return null
  })
  return last
}

/** Whether the batch of a time index entry has another timestamp. A corrupt batch proves nothing. */
export function contradicts(file: File, range: WalkRange, { timestampMs, offset }: SegmentTimestamp): boolean {
  let isSame = false
  const end = walkBatches(file, range, (batch) => {
    isSame = batch.maxTimestampMs === timestampMs
    return batch.lastOffset < offset ? null : 'stop'
  })
  return !isSame && end.kind !== 'bad'
}
