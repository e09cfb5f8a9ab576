import { AssertionError } from '@kavka/kernel'
import type { Origin } from '../operators/task-services.ts'
import { ProcessingError, StreamsError } from '../types/errors.ts'

/** An exception, with the operator that threw it and the record or window result that it was processing. */
export interface Failure extends Pick<Origin, 'record' | 'result'> {
  readonly cause: unknown
  readonly operator: string
}

/** Such a failure is not caused by the data, so it never goes to the dead-letter topic. */
export function isFatal({ cause }: Failure): boolean {
  return cause instanceof StreamsError || cause instanceof AssertionError
}

export function withRejectedDeadLetter(failure: Failure, rejection: unknown): Failure {
  const message = `${messageOf(failure.cause)}. The dead-letter record was rejected: ${messageOf(rejection)}`
  return { ...failure, cause: new StreamsError(message, { cause: failure.cause }) }
}

export function errorOf(failure: Failure, task: string, hasDeadLetterTopic: boolean): StreamsError {
  const { cause, operator, record, result } = failure
  const reason = messageOf(cause)
  // The error names no offset, because skipping the record that closed the window would not help.
  if (result !== null) {
    const subject = `the result of a closed window (store ${result.store}, timestamp ${result.timestamp})`
    const remedy =
      hasDeadLetterTopic || isFatal(failure)
        ? ''
        : '. Correct the cause, or set deadLetterTopic to continue without the result'
    return new StreamsError(`Task ${task} failed to process ${subject} in ${operator}: ${reason}${remedy}`, { cause })
  }
  if (record === null) return new StreamsError(`Task ${task} failed in ${operator}: ${reason}`, { cause })
  const where = `topic ${record.topic}, partition ${record.partition}, offset ${record.offset}`
  return new ProcessingError(`Failed to process the record at ${where} in ${operator}: ${reason}`, record, cause)
}

function messageOf(thrown: unknown): string {
  return thrown instanceof Error ? thrown.message : String(thrown)
}
