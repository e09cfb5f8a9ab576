/**
 * Tells a torn write from corruption by the bytes themselves, where no checkpoint shows that they were durable. A write
 * that a crash interrupts leaves a file that ends too early. A power failure can also leave zeros, even before intact
 * batches, because disks reorder unsynced writes. Neither changes a byte of a batch that was written completely.
 */
import type { File } from '@kavka/kernel'
import {
  BATCH_HEADER_BYTES,
  batchCodecId,
  batchLastOffsetDelta,
  batchRecordCount,
  batchSizeBytes,
} from '@kavka/protocol'
import type { BadBlockFile } from '../../files/bad-block-file.ts'
import { bytesAt, isIntactAt, MAGIC, MAGIC_AT, RECORD_BYTES_MIN, SECTOR_BYTES } from '../corruption/segment-survey.ts'
import type { CorruptRange } from '../corruption/segment-survey.ts'
import { singleByteError } from '../corruption/single-byte-error.ts'
import type { SegmentTail } from './recovery-plan.ts'

const EMPTY_SECTOR = Buffer.alloc(SECTOR_BYTES)
/** Limits how far a corrupt record count can move the log end offset. */
const RECORDS_MAX = 1 << 20

export interface RecoveredRanges {
  /** Corrupt ranges, which stay in the file. */
  readonly corrupt: readonly (CorruptRange & { readonly endOffset: number })[]
  /** The unusable end of the file, or null if there is none. */
  readonly tail: SegmentTail | null
}

export interface DurabilityEvidence {
  /** The higher of the checkpointed recovery point and high watermark. */
  readonly durableEnd: number
  /** False if the host has not rebooted, so that every write is still in the page cache. */
  readonly mayHaveLostWrites: boolean
}

export function classifyRanges(
  file: BadBlockFile,
  ranges: readonly CorruptRange[],
  { durableEnd, mayHaveLostWrites }: DurabilityEvidence,
): RecoveredRanges {
  const corrupt: RecoveredRanges['corrupt'][number][] = []
  for (const range of ranges) {
    const { start, firstOffset, endOffset, problem } = range
    const tailFrom = (position: number): SegmentTail => ({
      start: position,
      end: file.sizeBytes(),
      problem,
      hasIntactBatches: endOffset !== null,
      isUnreadable: file.isUnreadable(position),
    })
    const isRead = !file.isUnreadable(start, range.end)
    const batch = isRead ? completeBatchIn(file, range) : null
    const isUnwritten =
      isRead &&
      mayHaveLostWrites &&
      (batch === null ? hasZeros(bytesAt(file, start, BATCH_HEADER_BYTES, range)) : hasLostWrite(batch))
    const isTorn = isUnwritten && firstOffset >= durableEnd
    if (endOffset !== null && !isTorn) corrupt.push({ ...range, endOffset })
    else if (isUnwritten || batch === null) return { corrupt, tail: tailFrom(start) }
    else {
      const end = start + batch.length
      corrupt.push({ ...range, end, endOffset: firstOffset + offsetCountOf(batch) })
      if (end < range.end) return { corrupt, tail: tailFrom(end) }
    }
  }
  return { corrupt, tail: null }
}

/** Returns the first batch of the range if the file has all its bytes. */
function completeBatchIn(file: File, range: CorruptRange): Buffer | null {
  const { start, end } = range
  const header = bytesAt(file, start, BATCH_HEADER_BYTES, range)
  if (header.length < BATCH_HEADER_BYTES) return null
  // The corrupt field may be the length or the magic byte.
  const isOneBatch = isIntactAt(file, start, end - start, range)
  const sizeBytes = isOneBatch ? end - start : batchSizeBytes(header, 0)
  const isFramed = header[MAGIC_AT] === MAGIC && sizeBytes >= BATCH_HEADER_BYTES && start + sizeBytes <= end
  return isOneBatch || isFramed ? bytesAt(file, start, sizeBytes, range) : null
}

/** An intact batch can also contain zeros. One changed byte before them explains the mismatch better. */
function hasLostWrite(batch: Buffer): boolean {
  if (!hasZeros(batch)) return false
  const error = singleByteError(batch)
  return error === null || batch.subarray(error.position).every((byte) => byte === 0)
}

/** The last byte of a batch is usually zero, because it counts the headers of the last record. */
function hasZeros(bytes: Buffer): boolean {
  return (bytes.at(-1) === 0 && bytes.at(-2) === 0) || bytes.includes(EMPTY_SECTOR)
}

/** Either field may be the corrupt one. The larger possible count ensures that no offset is reused. */
function offsetCountOf(corrupt: Buffer): number {
  const batch = withCorrectedCounts(corrupt)
  const recordCount = batchRecordCount(batch, 0)
  const isPossible = batchCodecId(batch, 0) !== 0 || recordCount * RECORD_BYTES_MIN <= batch.length - BATCH_HEADER_BYTES
  const counts = [batchLastOffsetDelta(batch, 0) + 1, isPossible ? recordCount : 0]
  return Math.max(1, ...counts.filter((count) => count <= RECORDS_MAX))
}

/** Corrects one byte if the checksum then matches and both counts agree. */
function withCorrectedCounts(batch: Buffer): Buffer {
  const error = singleByteError(batch)
  if (error === null) return batch
  const corrected = Buffer.from(batch)
  corrected[error.position]! ^= error.bits
  return batchLastOffsetDelta(corrected, 0) + 1 === batchRecordCount(corrected, 0) ? corrected : batch
}
