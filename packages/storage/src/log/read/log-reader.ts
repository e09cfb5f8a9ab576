/** Reads complete batches from one segment file and verifies them, so corrupt records are never served. */
import {
  BATCH_HEADER_BYTES,
  batchSizeBytes,
  batchBaseOffset,
  batchLastOffset,
  batchLastOffsetDelta,
  LOG_OVERHEAD_BYTES,
  nextBatchBytes,
} from '@kavka/protocol'
import type { File } from '@kavka/kernel'
import type { LogReadRequest } from '../../partition-log.ts'
import type { LentMemory, ReadMemory } from './read-memory.ts'
import { verifiedEnd } from './verify-batches.ts'

export interface FileRange {
  /** The start position of the requested batch or of an earlier batch. */
  readonly start: number
  readonly end: number
  /** The valid offset range. It is checked separately because the checksum does not cover the base offset. */
  readonly offsetMin: number
  readonly offsetEnd: number
  /**
   * An upper bound for the last offset of the first batch. It comes from an index entry, which can cover several
   * batches.
   */
  readonly firstLastOffsetMax: number
}

export type FileReadOutcome =
  | { readonly kind: 'read'; readonly records: Buffer; readonly nextOffset: number; readonly memory: LentMemory }
  /** The range has no batch at or after the start offset. */
  | { readonly kind: 'nothing' }
  /** The next batch is beyond the limits of the request. */
  | { readonly kind: 'left-out' }
  /** `offset` is the lowest offset that the corrupt batch can have. */
  | { readonly kind: 'corrupt'; readonly position: number; readonly offset: number; readonly message: string }

/** Extra bytes to read, because a read starts up to one index interval before the requested offset. */
const LOOKUP_SLACK_BYTES = 8 * 1024

export async function readBatches(
  file: File,
  range: FileRange,
  request: LogReadRequest,
  memory: ReadMemory,
): Promise<FileReadOutcome> {
  let position = range.start
  let offsets: OffsetBounds = { min: range.offsetMin, end: range.offsetEnd, firstLastMax: range.firstLastOffsetMax }
  let wantedBytes = request.bytesMax + LOOKUP_SLACK_BYTES
  while (position < range.end) {
    const length = Math.min(range.end - position, wantedBytes)
    const lent = memory.lend(length)
    const count = await file.read(lent.bytes, 0, length, position)
    if (count < length)
      return { kind: 'corrupt', position, offset: offsets.min, message: 'the file is shorter than the log' }
    const found = selectVerified(lent.bytes, request, offsets)
    if (found.kind === 'selected' && found.end > found.start) {
      return {
        kind: 'read',
        records: lent.bytes.subarray(found.start, found.end),
        nextOffset: found.nextOffset,
        memory: lent,
      }
    }
    lent.giveBack()
    if (found.kind === 'selected') return { kind: 'left-out' }
    if (found.kind === 'corrupt') return { ...found, position: position + found.at }
    position += found.resumeAt
    if (found.resumeAt > 0) offsets = { min: found.offsetMin, end: range.offsetEnd, firstLastMax: Infinity }
    if (position >= range.end) return { kind: 'nothing' }
    // The batch size is unknown until its length field has been read.
    const neededBytes = Math.max(found.sizeBytes, LOG_OVERHEAD_BYTES)
    if (neededBytes > range.end - position)
      return { kind: 'corrupt', position, offset: offsets.min, message: 'a batch extends beyond the end of the log' }
    if (found.isTooMuch) return { kind: 'left-out' }
    wantedBytes = Math.max(neededBytes, request.bytesMax)
  }
  return { kind: 'nothing' }
}

type Selection =
  /** `offsetMin` is the lowest offset that the batch at `start` can have. */
  | {
      readonly kind: 'selected'
      readonly start: number
      readonly end: number
      readonly offsetMin: number
      readonly nextOffset: number
    }
  | { readonly kind: 'corrupt'; readonly at: number; readonly offset: number; readonly message: string }
  /**
   * Continue at `resumeAt` with at least `sizeBytes` (0 if unknown) and offsets from `offsetMin`. `isTooMuch` means
   * that the next batch exceeds the request's limit.
   */
  | {
      readonly kind: 'more'
      readonly resumeAt: number
      readonly sizeBytes: number
      readonly offsetMin: number
      readonly isTooMuch: boolean
    }

interface OffsetBounds {
  readonly min: number
  readonly end: number
  readonly firstLastMax: number
}

/**
 * Selects the batches of `chunk` that match the request, up to the first corrupt one. `chunk` starts at a batch
 * boundary.
 */
function selectVerified(chunk: Buffer, request: LogReadRequest, bounds: OffsetBounds): Selection {
  const found = selectByHeaders(chunk, request, bounds)
  if (found.kind !== 'selected') return found
  const end = verifiedEnd(chunk, found.start, found.end)
  if (end === found.end) return found
  if (end > found.start) return selectByHeaders(chunk.subarray(0, end), request, bounds)
  return { kind: 'corrupt', at: end, offset: found.offsetMin, message: 'batch checksum mismatch' }
}

/** The checksum does not cover the base offset, so a batch must be in range and must not overlap the next batch. */
function selectByHeaders(chunk: Buffer, request: LogReadRequest, bounds: OffsetBounds): Selection {
  const { startOffset, endOffsetMax, bytesMax, minimum } = request
  const { length } = chunk
  let at = 0
  let { min } = bounds
  // Both follow `at` and `min` until a batch is selected.
  let start = 0
  let offsetMin = min
  let nextBase = baseOffsetAt(chunk, 0)
  while (at < length) {
    const sizeBytes = nextBatchBytes(chunk, at, length)
    if (sizeBytes === 0 || (at > start && at + sizeBytes - start > bytesMax)) break
    if (sizeBytes < 0) {
      if (at > start) break
      return { kind: 'corrupt', at, offset: min, message: 'no record batch starts here' }
    }
    const base = nextBase
    const last = base + batchLastOffsetDelta(chunk, at)
    nextBase = baseOffsetAt(chunk, at + sizeBytes)
    if (
      base < min ||
      last < base ||
      last >= bounds.end ||
      last >= nextBase ||
      (at === 0 && last > bounds.firstLastMax)
    ) {
      if (at > start) break
      return { kind: 'corrupt', at, offset: min, message: 'a batch has offsets outside the expected range' }
    }
    if (last < startOffset) {
      start = at + sizeBytes
      offsetMin = last + 1
    } else if (base >= endOffsetMax || (sizeBytes > bytesMax && minimum === 'none')) {
      if (at > start) break
      return { kind: 'selected', start, end: at, offsetMin, nextOffset: startOffset }
    }
    min = last + 1
    at += sizeBytes
  }
  if (at > start) return { kind: 'selected', start, end: at, offsetMin, nextOffset: min }
  const sizeBytes = length - at >= LOG_OVERHEAD_BYTES ? batchSizeBytes(chunk, at) : 0
  const hasHead = length - at >= BATCH_HEADER_BYTES
  const isTooMuch = hasHead && minimum === 'none' && sizeBytes > bytesMax && batchLastOffset(chunk, at) >= startOffset
  return { kind: 'more', resumeAt: at, offsetMin: min, sizeBytes, isTooMuch }
}

/** Returns Infinity if the chunk ends before the batch. */
function baseOffsetAt(chunk: Buffer, at: number): number {
  return at + LOG_OVERHEAD_BYTES <= chunk.length ? batchBaseOffset(chunk, at) : Infinity
}
