/** The outcome of a batch after a Produce response: written, retried, split or failed. */
import { ErrorCode, errorRow } from '@kavka/protocol'
import { BrokerError } from '../errors.ts'
import type { PartitionQueue } from './partition-queue.ts'
import type { Outcome } from './produce-request.ts'
import type { RecordBatch } from './record-batch.ts'

export type Verdict =
  | { readonly kind: 'written' }
  | { readonly kind: 'retry' }
  /** The broker has lost the producer's sequence. Retry with a new producer ID or epoch. */
  | { readonly kind: 'reset-sequence' }
  | { readonly kind: 'split' }
  | { readonly kind: 'failed'; readonly error: Error }

/** Errors that mean the broker is missing an earlier batch or has no state for the producer. */
const GAP_CODES: readonly number[] = [
  ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
  ErrorCode.UNKNOWN_PRODUCER_ID,
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.INVALID_PRODUCER_ID_MAPPING,
]

/** Errors that one record causes for its whole batch. */
const RECORD_CODES: readonly number[] = [ErrorCode.INVALID_RECORD, ErrorCode.INVALID_TIMESTAMP]

/** Whether the error means a missing permission for idempotent writes, or a message format from before Kafka 0.11. */
export function rejectsIdempotence(errorCode: number): boolean {
  return errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED || errorCode === ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT
}

export function verdictOf(
  outcome: Outcome,
  batch: RecordBatch,
  queue: Pick<PartitionQueue, 'isFirst'>,
  retries: number,
): Verdict {
  const { errorCode, errorMessage } = outcome
  if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.DUPLICATE_SEQUENCE_NUMBER) return { kind: 'written' }
  if (errorCode === ErrorCode.MESSAGE_TOO_LARGE && batch.count > 1) return { kind: 'split' }
  // A stream's large batch can exceed `segment.bytes`.
  if (errorCode === ErrorCode.RECORD_LIST_TOO_LARGE && batch.stream !== null && batch.count > 1)
    return { kind: 'split' }
  if (RECORD_CODES.includes(errorCode) && batch.hasSeveralCalls) return { kind: 'split' }
  const failed: Verdict = { kind: 'failed', error: new BrokerError(errorCode, errorMessage) }
  if (batch.failures >= retries) return failed
  if (GAP_CODES.includes(errorCode)) return { kind: queue.isFirst(batch) ? 'reset-sequence' : 'retry' }
  return errorRow(errorCode).retriable ? { kind: 'retry' } : failed
}
