/** Tells the failures that a recovery cures from those that stop the application. */
import { BrokerError, isRetriable } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { ProcessingError, StreamsError } from '../../types/errors.ts'

/** The instance cannot commit its work, but it can continue from the last commit. */
export class UncommittedWorkError extends StreamsError {}

/** The producer or the member is fenced, or the coordinator has aborted the transaction. */
const RECOVERABLE_CODES: ReadonlySet<number> = new Set([
  ErrorCode.PRODUCER_FENCED,
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.INVALID_PRODUCER_ID_MAPPING,
  ErrorCode.UNKNOWN_PRODUCER_ID,
  ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
  ErrorCode.INVALID_TXN_STATE,
  ErrorCode.TRANSACTION_ABORTABLE,
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.STALE_MEMBER_EPOCH,
  ErrorCode.FENCED_MEMBER_EPOCH,
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.GROUP_ID_NOT_FOUND,
])

export function isRecoverable(error: unknown): error is Error {
  if (!(error instanceof Error) || error instanceof ProcessingError) return false
  if (error instanceof UncommittedWorkError || isRetriable(error)) return true
  return error instanceof BrokerError ? RECOVERABLE_CODES.has(error.code) : isRecoverable(error.cause)
}

export function asError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new StreamsError(String(thrown), { cause: thrown })
}
