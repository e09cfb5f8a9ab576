/** Converts client errors to messages for the user. */
import { BrokerError, ClientError, DeadlineError } from '@kavka/client'
import type { Outcome } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { requestError } from './denials.ts'

/** Messages for common errors. Other errors use Kafka's text. */
const ERROR_MESSAGES: Readonly<Record<number, string>> = {
  [ErrorCode.GROUP_ID_NOT_FOUND]: 'the group does not exist',
  [ErrorCode.NON_EMPTY_GROUP]: 'the group has active members: stop its consumers first',
  [ErrorCode.UNKNOWN_MEMBER_ID]: 'the group has active members: stop its consumers first',
  [ErrorCode.TOPIC_ALREADY_EXISTS]: 'the topic already exists',
  [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION]: 'the topic or partition does not exist',
}

/**
 * Converts an expected failure to a UsageError, which is printed without a stack trace. Returns other errors unchanged.
 * `about` names the affected resource.
 */
export function asUsageError(error: unknown, about: string | null = null): unknown {
  if (!(error instanceof ClientError)) return error
  const subject = about === null ? '' : `${about}: `
  return requestError(`kavka: ${subject}${errorMessageOf(error)}`, codeOf(error), about)
}

/** Returns the result of `work`, and throws its expected failures as UsageErrors. */
export function orUsageError<Result>(work: () => Result, about: string | null = null): Result {
  try {
    return work()
  } catch (error) {
    throw asUsageError(error, about)
  }
}

/** For a command that uses both a group and topics, so that its error names the resource that was denied. */
export function isGroupDenial(error: unknown): boolean {
  return codeOf(error) === ErrorCode.GROUP_AUTHORIZATION_FAILED
}

function codeOf(error: unknown): number | null {
  if (error instanceof DeadlineError) return codeOf(error.cause)
  return error instanceof BrokerError ? error.code : null
}

export function errorMessageOf(error: Error): string {
  if (error instanceof DeadlineError && error.cause instanceof Error) return errorMessageOf(error.cause)
  if (!(error instanceof BrokerError)) return error.message
  // Some responses have an empty error message.
  return error.brokerMessage || (ERROR_MESSAGES[error.code] ?? error.message)
}

/**
 * Throws if any operation failed, listing both failures and successes. `done` is the verb for a success, such as
 * "created".
 */
export function throwIfAnyFailed(outcomes: readonly (Outcome & { readonly name: string })[], done: string): void {
  const refused = outcomes.filter(({ errorCode }) => errorCode !== ErrorCode.NONE)
  if (refused.length === 0) return
  const sentences = refused.map(
    ({ name, errorCode, errorMessage }) =>
      `${name}: ${errorMessageOf(new BrokerError(errorCode, errorMessage)).replace(/\.$/, '')}`,
  )
  const others = outcomes.filter((outcome) => !refused.includes(outcome)).map(({ name }) => name)
  throw requestError(
    `kavka: ${[...sentences, ...(others.length === 0 ? [] : [`successfully ${done}: ${others.join(', ')}`])].join('; ')}`,
    refused[0]!.errorCode,
    refused[0]!.name,
  )
}

/** Throws if the operation on a single resource failed. */
export function throwIfFailed(code: number, message: string | null, about: string): void {
  if (code !== ErrorCode.NONE) throw asUsageError(new BrokerError(code, message), about)
}
