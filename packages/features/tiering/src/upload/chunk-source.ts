/** Reads the next chunk to upload from the local log. The log verifies each batch that it returns. */
import { failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import {
  batchBaseOffset,
  batchLastOffset,
  batchMaxTimestamp,
  batchRecordCount,
  batchSizeBytes,
  crc32c,
} from '@kavka/protocol'
import type { Offset } from '@kavka/protocol'
import type { LentMemory, PartitionLog } from '@kavka/storage'
import { encodeChecked } from '../bucket/checked-json.ts'
import { chunkName, ChunkSuffix } from '../bucket/layout.ts'
import type { Attempt } from '../bucket/layout.ts'
import { BLOCK_BYTES, CHUNK_BYTES, maxTimestampOf, sizeOf } from '../manifest/manifest.ts'
import type { AbortedContent, Block, Chunk } from '../manifest/manifest.ts'
import { spanningAfter } from './spanning-transactions.ts'
import type { SpanningTransactions } from './spanning-transactions.ts'

/** The version, the checksum and the count. */
const EMPTY_SNAPSHOT_BYTES = 10

export interface ChunkUpload {
  readonly chunk: Chunk
  /** By name. */
  readonly objects: ReadonlyMap<string, readonly Buffer[]>
  /** Release it only after a successful upload, because a put that has timed out can still read the objects. */
  readonly memory: LentMemory
}

interface ChunkRange {
  readonly startOffset: number
  readonly endOffset: number
}

interface ChunkOptions {
  readonly attempt: Attempt
  readonly nowMs: number
}

/**
 * `endOffset` is at or below the last stable offset. It is the end of a closed segment, unless `endsInSegment` is set.
 * The error is a message.
 */
export async function readChunk(
  log: PartitionLog,
  range: ChunkRange,
  options: ChunkOptions & { readonly endsInSegment?: boolean },
  spanning: SpanningTransactions = [],
): Promise<Result<ChunkUpload & { readonly spanningTransactions: SpanningTransactions }, string>> {
  const read = await readRecords(log, range, { ...options, source: 'files' })
  if (!read.ok) return read
  const { name, endOffset } = read.value.chunk
  // Corruption can hide a transaction marker, and with it the outcome of the records in this chunk.
  const ranges = log.hasProducerGap ? null : log.tiering!.abortedRanges(range.startOffset, endOffset)
  if (ranges === null) return failure(`the aborted transactions at offset ${range.startOffset} are unknown`)
  const aborted: AbortedContent = { aborted: ranges.map((one) => [one.producerId, one.firstOffset, one.lastOffset]) }
  const hasCheckpoint = endOffset === range.endOffset && options.endsInSegment !== true
  const snapshot = hasCheckpoint ? log.tiering!.producersAt(endOffset) : null
  const producers = snapshot !== null && snapshot.length > EMPTY_SNAPSHOT_BYTES ? snapshot : null
  const objects = new Map(read.value.objects)
  if (ranges.length > 0) objects.set(name + ChunkSuffix.aborted, [encodeChecked(aborted)])
  if (producers !== null) objects.set(name + ChunkSuffix.producers, [producers])
  const producersCrc32c = producers === null ? null : crc32c(producers)
  return success({
    chunk: { ...read.value.chunk, hasCheckpoint, hasAborted: ranges.length > 0, producersCrc32c },
    objects,
    memory: read.value.memory,
    spanningTransactions: spanningAfter(spanning, objects.get(name + ChunkSuffix.records) ?? [], ranges),
  })
}

/** Reads a chunk that has only the batches. The error is a message. */
export async function readRecords(
  log: PartitionLog,
  range: ChunkRange,
  { attempt, nowMs, source }: ChunkOptions & { readonly source: 'files' | 'pinned' },
): Promise<Result<ChunkUpload, string>> {
  const parts: Buffer[] = []
  const blocks: Block[] = []
  const lent: LentMemory[] = []
  let endOffset = range.startOffset
  while (endOffset < range.endOffset && sizeOf(blocks) + BLOCK_BYTES <= CHUNK_BYTES) {
    const read = await readBatches(log, endOffset, range.endOffset, source, lent)
    if (!read.ok) return read
    if (read.value !== null) {
      parts.push(read.value)
      blocks.push(blockOf(read.value))
    }
    endOffset = read.value === null ? range.endOffset : blocks.at(-1)!.endOffset
  }
  const name = chunkName(attempt, range.startOffset)
  const maxTimestampMs = maxTimestampOf(blocks)
  const chunk: Chunk = {
    name,
    height: 0,
    startOffset: range.startOffset,
    endOffset,
    sizeBytes: sizeOf(blocks),
    maxTimestampMs,
    newestMs: lastTimestampOf(parts) < 0 ? Math.max(maxTimestampMs, nowMs) : maxTimestampMs,
    hasCheckpoint: false,
    hasAborted: false,
    producersCrc32c: null,
    blocks,
  }
  const objects = new Map(parts.length > 0 ? [[name + ChunkSuffix.records, parts]] : [])
  return success({ chunk, objects, memory: { giveBack: () => lent.forEach((one) => one.giveBack()) } })
}

/** Returns up to a block of batches, or null if compaction has left none in the range. Adds their memory to `lent`. */
async function readBatches(
  log: PartitionLog,
  start: number,
  end: number,
  source: 'files' | 'pinned',
  lent: LentMemory[],
): Promise<Result<Buffer | null, string>> {
  // An empty result proves nothing, so the read is allowed to find the first batch after the range.
  const read = await log.read({
    startOffset: start as Offset,
    endOffsetMax: log.logEndOffset,
    bytesMax: BLOCK_BYTES,
    minimum: 'at-least-one-batch',
    source,
  })
  if (read.kind === 'failed') return failure(read.message)
  if (read.kind !== 'read' || read.sizeBytes === 0) return failure(`the local log has no record at offset ${start}`)
  // A large read has memory of its own, which is kept instead of copied.
  const isKept = read.memory !== undefined && read.records.length === 1 && read.sizeBytes > 0.9 * BLOCK_BYTES
  const batches = isKept ? read.records[0]! : Buffer.concat(read.records)
  if (isKept) lent.push(read.memory)
  else read.memory?.giveBack()
  if (read.nextOffset <= end) return success(batches)
  let length = 0
  while (length < batches.length && batchBaseOffset(batches, length) < end) length += batchSizeBytes(batches, length)
  return success(length === 0 ? null : batches.subarray(0, length))
}

/** The timestamp of the last batch that has records, or -1. */
function lastTimestampOf(parts: readonly Buffer[]): number {
  for (const batches of parts.toReversed()) {
    let timestampMs: number | null = null
    for (let position = 0; position < batches.length; position += batchSizeBytes(batches, position))
      if (batchRecordCount(batches, position) > 0) timestampMs = batchMaxTimestamp(batches, position)
    if (timestampMs !== null) return timestampMs
  }
  return -1
}

function blockOf(batches: Buffer): Block {
  let last = 0
  let maxTimestampMs = -1
  for (let position = 0; position < batches.length; position += batchSizeBytes(batches, position)) {
    last = position
    if (batchRecordCount(batches, position) > 0)
      maxTimestampMs = Math.max(maxTimestampMs, batchMaxTimestamp(batches, position))
  }
  const endOffset = batchLastOffset(batches, last) + 1
  return { endOffset, sizeBytes: batches.length, maxTimestampMs, crc32c: crc32c(batches) }
}
