/** The batches that take the place of corrupt bytes when no replica has the records. Pure. */
import {
  BATCH_HEADER_BYTES,
  batchLastOffsetDelta,
  LOG_OVERHEAD_BYTES,
  sealBatchCrc,
  setBaseOffsetAndLeaderEpoch,
  verifyBatchCrc,
  writeBatchHeader,
} from '@kavka/protocol'
import type { OffsetRange } from '../../partition-log.ts'
import { LENGTH_AT, MAGIC, MAGIC_AT } from '../corruption/segment-survey.ts'
import { singleByteError } from '../corruption/single-byte-error.ts'

/** Covers a transaction marker. For this size, a wrong correction matches the checksum once in 100,000 cases. */
const CORRECTED_BYTES_MAX = 128

export interface OffsetSpan extends OffsetRange {
  readonly leaderEpoch: number
}

/** A batch without records in place of lost ones. Consumers and followers advance past its offsets. */
export function lossBatch({ firstOffset, endOffset, leaderEpoch }: OffsetSpan, nowMs: number): Buffer {
  const batch = Buffer.alloc(BATCH_HEADER_BYTES)
  writeBatchHeader(batch, 0, {
    baseOffset: firstOffset,
    batchLength: BATCH_HEADER_BYTES - LOG_OVERHEAD_BYTES,
    partitionLeaderEpoch: leaderEpoch,
    attributes: 0,
    lastOffsetDelta: endOffset - firstOffset - 1,
    baseTimestamp: nowMs,
    maxTimestamp: nowMs,
    producerId: -1,
    producerEpoch: -1,
    baseSequence: -1,
    recordCount: 0,
  })
  sealBatchCrc(batch, 0)
  return batch
}

/**
 * Returns the original batch if its checksum proves the correction, or else null. The fields that the checksum does not
 * cover follow from the neighboring batches. In a very small batch, any single byte can be corrected. This matters for
 * a transaction marker: without it, the producer's next marker would decide the outcome of the transaction.
 */
export function correctedBatch(corrupt: Buffer, span: OffsetSpan): Buffer | null {
  if (corrupt.length < BATCH_HEADER_BYTES) return null
  const batch = Buffer.from(corrupt)
  setBaseOffsetAndLeaderEpoch(batch, 0, span.firstOffset, span.leaderEpoch)
  batch.writeInt32BE(batch.length - LOG_OVERHEAD_BYTES, LENGTH_AT)
  batch[MAGIC_AT] = MAGIC
  const error = batch.length <= CORRECTED_BYTES_MAX ? singleByteError(batch) : null
  if (error !== null) batch[error.position]! ^= error.bits
  return verifyBatchCrc(batch, 0) && span.firstOffset + batchLastOffsetDelta(batch, 0) + 1 === span.endOffset
    ? batch
    : null
}
