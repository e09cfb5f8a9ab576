/** Locates the corrupt ranges of a segment file and the intact batches between them. It never changes the file. */
import type { File } from '@kavka/kernel'
import {
  BATCH_HEADER_BYTES,
  batchBaseOffset,
  batchSizeBytes,
  LOG_OVERHEAD_BYTES,
  verifyBatchCrc,
} from '@kavka/protocol'
import { BatchView } from '../batches/batch-view.ts'
import { walkBatches } from '../batches/walk-batches.ts'
import { RELATIVE_OFFSET_MAX } from '../index/offset-index.ts'

/** The survey yields after this many bytes, so that a caller on the event loop can run it in time slices. */
const SLICE_BYTES = 1024 * 1024
/** Larger than any batch that a request can carry by default. Limits the memory that a corrupt length can claim. */
export const BATCH_BYTES_MAX = 256 * 1024 * 1024
/** The most that one misdirected write replaces. */
const PAGE_BYTES = 4096
export const SECTOR_BYTES = 512
/** An uncompressed record has seven fields of at least one byte. */
export const RECORD_BYTES_MIN = 7
export const LENGTH_AT = 8
export const MAGIC_AT = 16
export const MAGIC = 2

export interface SurveyScope {
  /** A batch boundary. */
  readonly start: number
  readonly end: number
  /** The lowest offset that the batch at `start` can have. */
  readonly firstOffset: number
  /** No batch reaches this offset, such as the base offset of the next segment. Null if it is unknown. */
  readonly endOffset: number | null
}

export interface CorruptRange {
  readonly start: number
  readonly end: number
  /** The offset after the last intact batch before the range. */
  readonly firstOffset: number
  /** The base offset of the next intact batch, or null if the range reaches the end of the file. */
  readonly endOffset: number | null
  readonly problem: string
}

export interface Survey {
  readonly ranges: readonly CorruptRange[]
  /** The offset after the last intact batch. */
  readonly nextOffset: number
}

/** A position in the file, and what the batches before it say about the batch there. */
interface Cursor {
  readonly position: number
  readonly nextOffset: number
  readonly leaderEpoch: number
}

export function* surveySegment(file: File, scope: SurveyScope): Generator<void, Survey> {
  const ranges: CorruptRange[] = []
  let cursor: Cursor = { position: scope.start, nextOffset: scope.firstOffset, leaderEpoch: -1 }
  /** Set while the previous batch follows an offset gap: the cursor before it, and its end offset without the gap. */
  let gap = null as { readonly before: Cursor; readonly denseEnd: number } | null
  while (cursor.position < scope.end) {
    const sliceEnd = cursor.position + SLICE_BYTES
    const end = walkBatches(file, { start: cursor.position, end: scope.end }, (batch, position) => {
      if (position >= sliceEnd) return 'stop'
      if (!verifyBatchCrc(batch.buffer, batch.position)) return { bad: 'batch checksum mismatch' }
      if (!fits(batch, cursor.nextOffset, scope)) {
        // The checksum does not cover the base offset. If this batch fits without the gap, the previous one is corrupt.
        if (gap !== null && fits(batch, gap.denseEnd, scope)) cursor = { ...gap.before }
        return { bad: 'a batch has offsets outside the expected range' }
      }
      const denseEnd = cursor.nextOffset + batch.lastOffsetDelta + 1
      gap = batch.baseOffset > cursor.nextOffset ? { before: cursor, denseEnd } : null
      cursor = {
        position: position + batch.sizeBytes,
        nextOffset: batch.lastOffset + 1,
        leaderEpoch: batch.leaderEpoch,
      }
      return null
    })
    if (end.kind === 'bad') {
      const foreign = yield* pastForeignBatches(file, ranges.at(-1), cursor, scope)
      const next = foreign === null ? yield* nextIntactBatch(file, cursor, scope) : foreign.next
      const { start, firstOffset, problem } =
        foreign === null
          ? { start: cursor.position, firstOffset: cursor.nextOffset, problem: end.message }
          : ranges.pop()!
      ranges.push({
        start,
        end: next?.position ?? scope.end,
        firstOffset,
        endOffset: next?.nextOffset ?? null,
        problem,
      })
      if (next === null) return { ranges, nextOffset: firstOffset }
      cursor = next
      gap = null
    }
    yield
  }
  const last = ranges.at(-1)
  if (last === undefined || !hasForeignEnd(file, last, cursor, scope)) return { ranges, nextOffset: cursor.nextOffset }
  const widened = { ...last, end: scope.end, endOffset: null }
  return { ranges: [...ranges.slice(0, -1), widened], nextOffset: last.firstOffset }
}

/** Runs a survey without time slices, for startup. */
export function surveyAtOnce(file: File, scope: SurveyScope): Survey {
  const survey = surveySegment(file, scope)
  for (let step = survey.next(); ; step = survey.next()) if (step.done === true) return step.value
}

function fits(batch: BatchView, nextOffset: number, { firstOffset, endOffset }: SurveyScope): boolean {
  const { baseOffset, lastOffset } = batch
  const offsetEnd = endOffset ?? firstOffset + RELATIVE_OFFSET_MAX
  return baseOffset >= nextOffset && lastOffset >= baseOffset && lastOffset < offsetEnd
}

/**
 * A misdirected write can put intact batches of another log inside a corrupt range. Batches between two corrupt ranges
 * are foreign if the log continues behind them with lower offsets, or if they lie in one page and no batch boundary
 * leads to them. Returns the next intact batch behind them, or null if the batches after `previous` are credible.
 */
function* pastForeignBatches(
  file: File,
  previous: CorruptRange | undefined,
  corrupt: Cursor,
  scope: SurveyScope,
): Generator<void, { readonly next: Cursor | null } | null> {
  if (previous?.endOffset == null || corrupt.position - previous.end > PAGE_BYTES) return null
  const next = yield* nextIntactBatch(file, { ...corrupt, nextOffset: previous.firstOffset, leaderEpoch: -1 }, scope)
  if (next !== null && next.nextOffset < previous.endOffset) return { next }
  const isInOnePage = Math.floor(previous.end / PAGE_BYTES) === Math.floor((corrupt.position - 1) / PAGE_BYTES)
  return isInOnePage && isOverwritten(file, previous, scope) ? { next } : null
}

/**
 * Foreign batches can also reach exactly to the end of the file. The log's own last batches look almost the same, so
 * this needs more evidence: they start in the overwritten sector, and the range is too short for the skipped offsets.
 */
function hasForeignEnd(file: File, range: CorruptRange, { nextOffset }: Cursor, scope: SurveyScope): boolean {
  const { start, end, firstOffset, endOffset } = range
  if (nextOffset === scope.endOffset || scope.end - start > PAGE_BYTES) return false
  const isInOneSector = Math.floor(start / SECTOR_BYTES) === Math.floor(end / SECTOR_BYTES)
  const isTooShort = end - start < BATCH_HEADER_BYTES + (endOffset! - firstOffset) * RECORD_BYTES_MIN
  return isInOneSector && isTooShort && isOverwritten(file, range, scope)
}

/** Returns true if other data has replaced the batch boundaries in the range. Zeros and flipped bytes do not count. */
function isOverwritten(file: File, { start, end }: CorruptRange, scope: SurveyScope): boolean {
  if (isIntactAt(file, start, end - start, scope)) return false
  let position = start
  while (position < end) {
    const header = bytesAt(file, position, MAGIC_AT + 1, scope)
    if (header.every((byte) => byte === 0)) return false
    const sizeBytes = batchSizeBytes(header, 0)
    if (sizeBytes < BATCH_HEADER_BYTES) return true
    position += sizeBytes
  }
  return position !== end
}

/** Finds the first intact batch after the corrupt bytes at `corrupt`. */
function* nextIntactBatch(file: File, corrupt: Cursor, scope: SurveyScope): Generator<void, Cursor | null> {
  const header = bytesAt(file, corrupt.position, BATCH_HEADER_BYTES, scope)
  if (header.length < BATCH_HEADER_BYTES) return null
  // A record's value can contain record batches, so the bytes of a batch with a credible header are not searched.
  const isCredible = header[MAGIC_AT] === MAGIC && batchBaseOffset(header, 0) === corrupt.nextOffset
  const declaredEnd = corrupt.position + batchSizeBytes(header, 0)
  for (let from = corrupt.position + 1; from + BATCH_HEADER_BYTES <= scope.end; from += SLICE_BYTES) {
    const chunk = bytesAt(file, from, SLICE_BYTES + BATCH_HEADER_BYTES - 1, scope)
    for (let magic = chunk.indexOf(MAGIC, MAGIC_AT); magic >= 0; magic = chunk.indexOf(MAGIC, magic + 1)) {
      const at = magic - MAGIC_AT
      if (at + BATCH_HEADER_BYTES > chunk.length) break
      const candidate = new BatchView(chunk, at)
      // Batches that an undone truncation left behind have an older epoch.
      if (!fits(candidate, corrupt.nextOffset, scope) || candidate.leaderEpoch < corrupt.leaderEpoch) continue
      const position = from + at
      if (!isIntactAt(file, position, candidate.sizeBytes, scope)) continue
      const isInside = isCredible && position < declaredEnd
      // The checksum does not cover the length, so it shows whether only the declared length is wrong.
      if (isInside && !isIntactAt(file, corrupt.position, position - corrupt.position, scope)) continue
      return { position, nextOffset: candidate.baseOffset, leaderEpoch: corrupt.leaderEpoch }
    }
    yield
  }
  return null
}

/** Verifies the checksum of a batch with this size, whatever its length field says. */
export function isIntactAt(file: File, position: number, sizeBytes: number, scope: { readonly end: number }): boolean {
  if (sizeBytes < BATCH_HEADER_BYTES || sizeBytes > BATCH_BYTES_MAX || position + sizeBytes > scope.end) return false
  const bytes = bytesAt(file, position, sizeBytes, scope)
  if (bytes.length < sizeBytes) return false
  bytes.writeInt32BE(sizeBytes - LOG_OVERHEAD_BYTES, LENGTH_AT)
  return verifyBatchCrc(bytes, 0)
}

/** Returns fewer bytes if the file or the scope ends earlier. */
export function bytesAt(file: File, position: number, length: number, { end }: { readonly end: number }): Buffer {
  const bytes = Buffer.allocUnsafe(Math.min(length, end - position))
  return bytes.subarray(0, file.readSync(bytes, 0, bytes.length, position))
}
