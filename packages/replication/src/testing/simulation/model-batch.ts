/** Record batches that tests identify by one number, which is stored as the timestamp of their records. */
import { BATCH_HEADER_BYTES, buildBatch, readBatchHeader } from '@kavka/protocol'

export interface ModelBatch {
  readonly baseOffset: number
  readonly lastOffset: number
  readonly epoch: number
  /** The value that the client wrote. */
  readonly value: number
  readonly bytes: Buffer
}

/** A batch as a client sends it: offset 0, no epoch. */
export function encodeBatch(value: number, recordCount = 1, paddingBytes = 0): Buffer {
  const record = { timestamp: value, key: null, value: Buffer.alloc(paddingBytes) }
  return buildBatch(Array.from({ length: recordCount }, () => record))
}

/** Returns the batches in `records`, up to the first torn write. Checksums are not verified. */
export function decodeBatches(records: Buffer): ModelBatch[] {
  const batches: ModelBatch[] = []
  for (let at = 0; at + BATCH_HEADER_BYTES <= records.length;) {
    const { baseOffset, batchLength, lastOffsetDelta, partitionLeaderEpoch, maxTimestamp } = readBatchHeader(
      records,
      at,
    )
    const end = at + 12 + batchLength
    if (end < at + BATCH_HEADER_BYTES || end > records.length) break
    batches.push({
      baseOffset,
      lastOffset: baseOffset + lastOffsetDelta,
      epoch: partitionLeaderEpoch,
      value: maxTimestamp,
      bytes: records.subarray(at, end),
    })
    at = end
  }
  return batches
}
