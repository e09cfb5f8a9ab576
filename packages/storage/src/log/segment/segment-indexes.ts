/** Validates, partially loads or rebuilds the two sparse indexes of a segment. */
import type { File } from '@kavka/kernel'
import { OffsetIndex, offsetIndexProblem, validOffsetBytes } from '../index/offset-index.ts'
import { validTimeBytes, TimeIndex, timeIndexProblem } from '../index/time-index.ts'
import { walkBatches } from '../batches/walk-batches.ts'

export interface SegmentIndexes {
  readonly offsets: OffsetIndex
  readonly times: TimeIndex
}

export interface SegmentTimestamp {
  readonly timestampMs: number
  /** The last offset of the batch with this timestamp. */
  readonly offset: number
}

export const NO_TIMESTAMP: SegmentTimestamp = { timestampMs: -1, offset: -1 }

export function emptyIndexes(baseOffset: number): SegmentIndexes {
  return { offsets: new OffsetIndex(baseOffset), times: new TimeIndex(baseOffset) }
}

/** Returns why the index files are invalid for a segment of `segmentBytes`, or null if they are valid. */
export function indexesProblem(offsets: Buffer | null, times: Buffer | null, segmentBytes: number): string | null {
  if (offsets === null || times === null) return 'it is missing or unreadable'
  return offsetIndexProblem(offsets, segmentBytes) ?? timeIndexProblem(times)
}

/** Returns the largest timestamp of a sealed segment from the ends of its index files, or null if they are invalid. */
export function largestByEnds(
  baseOffset: number,
  offsets: Buffer | null,
  times: Buffer | null,
  segmentBytes: number,
): SegmentTimestamp | null {
  if (times === null || indexesProblem(offsets, times, segmentBytes) !== null) return null
  return new TimeIndex(baseOffset, times).last ?? NO_TIMESTAMP
}

/** Returns the ascending prefixes of the indexes. After a crash the rest can be garbage. */
export function validIndexPrefixes(baseOffset: number, offsets: Buffer, times: Buffer): SegmentIndexes {
  return {
    offsets: new OffsetIndex(baseOffset, offsets.subarray(0, validOffsetBytes(offsets))),
    times: new TimeIndex(baseOffset, times.subarray(0, validTimeBytes(times))),
  }
}

/** Returns the offset after the last indexed record, or 0 if there are no entries. */
export function endNamedBy({ offsets, times }: SegmentIndexes): number {
  return Math.max(offsets.last?.offset ?? -1, times.last?.offset ?? -1) + 1
}

/** Rebuilds the indexes from the batches, including the final entry of a sealed segment. */
export function rebuildIndexes(
  file: File,
  segment: { readonly baseOffset: number; readonly sizeBytes: number },
  indexIntervalBytes: number,
): SegmentIndexes {
  const indexes = emptyIndexes(segment.baseOffset)
  let largest = NO_TIMESTAMP
  let bytesSinceEntry = 0
  walkBatches(file, { start: 0, end: segment.sizeBytes }, (batch, position) => {
    if (batch.recordsMaxTimestampMs > largest.timestampMs)
      largest = { timestampMs: batch.recordsMaxTimestampMs, offset: batch.lastOffset }
    if (bytesSinceEntry > indexIntervalBytes) {
      indexes.offsets.append(batch.lastOffset, position)
      indexes.times.maybeAppend(largest.timestampMs, largest.offset)
      bytesSinceEntry = 0
    }
    bytesSinceEntry += batch.sizeBytes
    return null
  })
  indexes.times.maybeAppend(largest.timestampMs, largest.offset)
  return indexes
}
