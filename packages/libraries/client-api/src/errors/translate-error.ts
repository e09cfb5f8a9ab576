/** Converts the errors of the core client to those that kafkajs throws in the same situation. */
import { inspect } from 'node:util'
import {
  addressText,
  AuthenticationError,
  BrokerError,
  ClientError,
  ConnectionLostError,
  DeadlineError,
  NotConnectedError,
  RequestTimeoutError,
  UnsupportedVersionError,
} from '@kavka/client'
import { ErrorCode, errorMessage, errorName, errorRow } from '@kavka/protocol'
import {
  KafkaJSConnectionError,
  KafkaJSNonRetriableError,
  KafkaJSNumberOfRetriesExceeded,
  KafkaJSProtocolError,
  KafkaJSRequestTimeoutError,
  KafkaJSSASLAuthenticationError,
  KafkaJSServerDoesNotSupportApiKey,
} from './kafkajs-errors.ts'

/** Applications compare `type` with the names that these codes had when kafkajs was written. */
const FORMER_NAMES: Readonly<Record<number, string>> = {
  [ErrorCode.UNKNOWN_SERVER_ERROR]: 'UNKNOWN',
  [ErrorCode.NOT_LEADER_OR_FOLLOWER]: 'NOT_LEADER_FOR_PARTITION',
  [ErrorCode.COORDINATOR_LOAD_IN_PROGRESS]: 'GROUP_LOAD_IN_PROGRESS',
  [ErrorCode.COORDINATOR_NOT_AVAILABLE]: 'GROUP_COORDINATOR_NOT_AVAILABLE',
  [ErrorCode.NOT_COORDINATOR]: 'NOT_COORDINATOR_FOR_GROUP',
}

/** The core's messages name Kafka's properties. This API has other options for the same purpose. */
const OPTION_NAMES: readonly (readonly [RegExp, string])[] = [
  [/requires security\.protocol=PLAINTEXT or SASL_PLAINTEXT/, 'requires ssl: false'],
  [/require security\.protocol=SSL or SASL_SSL/, 'require the ssl option'],
  [/set security\.protocol to PLAINTEXT or SSL/, 'remove the sasl option'],
  [/ssl\.keystore\.location/, 'ssl.cert and ssl.key'],
  [/ssl\.truststore\.location/, 'ssl.ca'],
  [/buffer\.memory/, 'bufferMemory'],
  [/max\.block\.ms/, 'maxBlockTime'],
]

export function protocolError(code: number, brokerMessage: string | null = null): KafkaJSProtocolError {
  const message = brokerMessage === null || brokerMessage === '' ? errorMessage(code) : brokerMessage
  // A broker reports a fenced producer to kafkajs, which uses older request versions, with the older code.
  if (code === ErrorCode.PRODUCER_FENCED) return protocolError(ErrorCode.INVALID_PRODUCER_EPOCH, message)
  const type = FORMER_NAMES[code] ?? errorName(code)
  return new KafkaJSProtocolError({ message, type, code, retriable: errorRow(code).retriable })
}

/** Returns other errors, such as those of the application's callbacks, unchanged. */
export function translateError(error: unknown): Error {
  if (!(error instanceof ClientError)) return isError(error) ? error : wrapThrownValue(error)
  if (error instanceof BrokerError) return protocolError(error.code, error.brokerMessage)
  if (error instanceof DeadlineError) {
    const retries = { retryCount: error.attempts - 1, retryTime: error.lastBackoffMs }
    return new KafkaJSNumberOfRetriesExceeded(translateError(error.cause), retries)
  }
  const message = OPTION_NAMES.reduce((text, [pattern, name]) => text.replace(pattern, name), error.message)
  if (error instanceof RequestTimeoutError)
    return new KafkaJSRequestTimeoutError(`Request timed out: ${message}`, { broker: addressText(error.address) })
  if (error instanceof NotConnectedError || error instanceof ConnectionLostError)
    return connectionError(error, message, true)
  if (error instanceof AuthenticationError) {
    if (error.cause instanceof BrokerError && error.cause.code === ErrorCode.UNSUPPORTED_SASL_MECHANISM)
      return protocolError(error.cause.code, message)
    if (systemCodeOf(error) !== undefined) return connectionError(error, message, false)
    return new KafkaJSSASLAuthenticationError(`SASL authentication failed: ${message}`, { cause: error })
  }
  if (error instanceof UnsupportedVersionError) return new KafkaJSServerDoesNotSupportApiKey(message)
  return new KafkaJSNonRetriableError(message, { cause: error })
}

function wrapThrownValue(value: unknown): Error {
  return new Error(typeof value === 'object' ? inspect(value) : String(value), { cause: value })
}

/** `instanceof` would miss the errors of Node's own modules in a test runner's sandbox. */
function isError(value: unknown): value is Error {
  return typeof value === 'object' && value !== null && 'message' in value && 'name' in value
}

function connectionError(
  error: NotConnectedError | ConnectionLostError | AuthenticationError,
  message: string,
  retriable: boolean,
): KafkaJSConnectionError {
  const details = { broker: addressText(error.address), code: systemCodeOf(error), retriable, cause: error }
  return new KafkaJSConnectionError(`Connection error: ${message}`, details)
}

function systemCodeOf({ cause }: Error): string | undefined {
  const code = (cause as { readonly code?: unknown } | undefined)?.code
  return typeof code === 'string' ? code : undefined
}
