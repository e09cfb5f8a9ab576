/** The errors of the client. `cause` holds the underlying error. */
import { ErrorCode, errorMessage, errorName, errorRow } from '@kavka/protocol'
import type { ErrorName } from '@kavka/protocol'
import type { BrokerAddress } from './connection/broker-address.ts'
import { addressText } from './connection/broker-address.ts'

/** The base class of all client errors. */
export class ClientError extends Error {
  override readonly name: string = 'ClientError'
}

/** The connection could not be established. The request was not sent. */
export class NotConnectedError extends ClientError {
  override readonly name = 'NotConnectedError'
  readonly address: BrokerAddress

  constructor(address: BrokerAddress, reason: string, cause?: unknown) {
    super(`${addressText(address)}: ${reason}`, { cause })
    this.address = address
  }

  /** Makes the failure of a setup step retriable. */
  static after(address: BrokerAddress, step: string, failure: unknown): NotConnectedError {
    const reason = textOf(failure).replace(`${addressText(address)}: `, '')
    const cause = failure instanceof AuthenticationError ? failure.cause : failure
    return new NotConnectedError(address, `${step}: ${reason}`, cause)
  }
}

/** TLS verification or SASL authentication failed. Not retriable. */
export class AuthenticationError extends ClientError {
  override readonly name = 'AuthenticationError'
  readonly address: BrokerAddress

  constructor(address: BrokerAddress, reason: string, cause?: unknown) {
    super(`${addressText(address)}: ${reason}`, { cause })
    this.address = address
  }
}

/** The connection closed before the response arrived. The request may or may not have taken effect. */
export class ConnectionLostError extends ClientError {
  override readonly name: string = 'ConnectionLostError'
  readonly address: BrokerAddress

  constructor(address: BrokerAddress, reason: string, cause?: unknown) {
    super(`${addressText(address)}: ${reason}`, { cause })
    this.address = address
  }
}

/** The request timed out. This also closes the connection, because responses arrive in order. */
export class RequestTimeoutError extends ConnectionLostError {
  override readonly name = 'RequestTimeoutError'
}

/** The broker and the client support no common version of an API. */
export class UnsupportedVersionError extends ClientError {
  override readonly name = 'UnsupportedVersionError'
}

/** The broker returned an error code. */
export class BrokerError extends ClientError {
  override readonly name = 'BrokerError'
  readonly code: number
  readonly errorName: ErrorName
  /** The same request may succeed later. */
  readonly retriable: boolean
  /** The broker's error message, or null. */
  readonly brokerMessage: string | null

  constructor(code: number, brokerMessage: string | null = null) {
    super(brokerMessage === null || brokerMessage === '' ? `${errorMessage(code)} (${errorName(code)})` : brokerMessage)
    this.code = code
    this.errorName = errorName(code)
    this.retriable = errorRow(code).retriable
    this.brokerMessage = brokerMessage
  }
}

/** The operation timed out, including its retries. `cause` is the error of the last attempt. */
export class DeadlineError extends ClientError {
  override readonly name = 'DeadlineError'
  /** The name of the API. */
  readonly call: string
  readonly attempts: number
  /** True if the request was never sent to any broker. */
  readonly neverSent: boolean
  /** The backoff that a further attempt would have waited for. */
  readonly lastBackoffMs: number

  constructor(
    call: string,
    options: {
      readonly attempts: number
      readonly neverSent: boolean
      readonly cause: unknown
      readonly lastBackoffMs?: number
    },
  ) {
    super(`${call} did not succeed in time: ${textOf(options.cause)}`, { cause: options.cause })
    this.call = call
    this.attempts = options.attempts
    this.neverSent = options.neverSent
    this.lastBackoffMs = options.lastBackoffMs ?? 0
  }
}

/** An invalid client setting. */
export class ClientConfigError extends ClientError {
  override readonly name = 'ClientConfigError'
}

/** The client was closed before or during the call. */
export class ClientClosedError extends ClientError {
  override readonly name = 'ClientClosedError'

  constructor() {
    super('The client is closed')
  }
}

/** Throws BrokerError unless the code is NONE. */
export function throwUnlessNone(code: number, brokerMessage: string | null = null): void {
  if (code !== ErrorCode.NONE) throw new BrokerError(code, brokerMessage)
}

/** The result of one item of an admin request. */
export interface Outcome {
  readonly errorCode: number
  readonly errorMessage: string | null
}

export function throwFirstError(outcomes: readonly Outcome[]): void {
  for (const { errorCode, errorMessage } of outcomes) throwUnlessNone(errorCode, errorMessage)
}

function textOf(cause: unknown): string {
  return cause instanceof Error ? cause.message : String(cause)
}

/** A `catch` handler for a detail that the caller can do without. Rethrows any error that is not the client's. */
export function nullIfFailed(error: unknown): null {
  if (error instanceof ClientError) return null
  throw error
}

/** Like `nullIfFailed`, for a list. */
export function noneIfFailed(error: unknown): readonly never[] {
  return nullIfFailed(error) ?? []
}
