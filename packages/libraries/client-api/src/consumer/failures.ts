/** kafkajs's rules for the errors that are retried, and for those that restart a consumer. */
import { KafkaJSNumberOfRetriesExceeded } from '../errors/kafkajs-errors.ts'

const PROGRAMMING_ERRORS = new Set(['TypeError', 'RangeError', 'ReferenceError', 'SyntaxError'])
/** A chain of causes can be circular. */
const CAUSES_MAX = 16

/** The rejection of a handler call whose record was not handled, because the consumer stops. */
export class NotHandled extends Error {}

export function isRetried(error: Error & { readonly retriable?: boolean }): boolean {
  return error.retriable !== false && !PROGRAMMING_ERRORS.has(error.name)
}

export function isRestartable(error: Error): boolean {
  let root: Error & { readonly retriable?: boolean } = error
  for (let depth = 0; depth < CAUSES_MAX && root.retriable !== true && root.cause instanceof Error; depth++)
    root = root.cause
  return error instanceof KafkaJSNumberOfRetriesExceeded || root.retriable === true
}
