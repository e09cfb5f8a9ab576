/** Extracts producer state input from a batch. Pure. */
import { DecodeError, openRecords, readControlRecord } from '@kavka/protocol'
import type { BatchView } from '../batches/batch-view.ts'
import type { ProducerBatch, TransactionMarker } from './producer-entry.ts'

/** Pass `firstOffset` if the batch has not been assigned its offsets yet. */
export function producerBatchOf(batch: BatchView, firstOffset: number = batch.baseOffset): ProducerBatch {
  return {
    producerId: batch.producerId,
    producerEpoch: batch.producerEpoch,
    firstSequence: batch.baseSequence,
    firstOffset,
    lastOffset: firstOffset + batch.lastOffsetDelta,
    timestampMs: batch.maxTimestampMs,
    // A marker whose record compaction has removed must not open a transaction.
    isTransactional: batch.isTransactional && !batch.isControl,
  }
}

/** Decodes a transaction marker. Returns null for a data batch, another type of control batch or a malformed batch. */
export function transactionMarkerOf(batch: BatchView): TransactionMarker | null {
  if (!batch.isControl) return null
  const opened = openRecords(batch.buffer, batch.position)
  if (!opened.ok || !opened.value.next()) return null
  try {
    const record = readControlRecord({ key: opened.value.key(), value: opened.value.value() })
    return record.kind === 'end-transaction' ? record : null
  } catch (error) {
    // A follower also stores malformed control records from its leader. They do not end a transaction.
    if (error instanceof DecodeError) return null
    throw error
  }
}
