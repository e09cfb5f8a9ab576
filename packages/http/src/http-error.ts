import { BrokerError, ClientConfigError, ClientError, DeadlineError, UnsupportedVersionError } from '@kavka/client'
import * as z from 'zod'

export const errorBodySchema = z.object({ error: z.object({ code: z.string(), message: z.string() }) })

export type ErrorBody = z.infer<typeof errorBodySchema>

/** An expected failure of a request. `code` is the name of a Kafka error if a matching error exists. */
export class HttpError extends Error {
  override readonly name = 'HttpError'
  readonly status: number
  readonly code: string
  readonly headers: Readonly<Record<string, string>>

  constructor(status: number, code: string, message: string, headers: Readonly<Record<string, string>> = {}) {
    super(message)
    this.status = status
    this.code = code
    this.headers = headers
  }

  get body(): ErrorBody {
    return { error: { code: this.code, message: this.message } }
  }
}

export function tooManyRequests(code: string, message: string, retryAfterMs = 1_000): HttpError {
  const seconds = Math.ceil(retryAfterMs / 1_000)
  return new HttpError(429, code, `${message}; retry in ${seconds} s`, { 'retry-after': String(seconds) })
}

/**
 * The challenge does not use the `Basic` scheme, because a browser would then open its own login dialog and store the
 * password.
 */
export function unauthenticated(message: string): HttpError {
  return new HttpError(401, 'UNAUTHENTICATED', message, { 'www-authenticate': 'Bearer realm="kavka"' })
}

/** The first match applies. */
const STATUS_BY_ERROR_NAME: readonly (readonly [RegExp, number])[] = [
  [/AUTHORIZATION_FAILED$|^POLICY_VIOLATION$/, 403],
  [/^UNKNOWN_SERVER_ERROR$/, 500],
  [/^UNKNOWN_(TOPIC|MEMBER)_|NOT_FOUND$/, 404],
  [/ALREADY_EXISTS$|^DUPLICATE_RESOURCE$|^NON_EMPTY_GROUP$|^GROUP_SUBSCRIBED_TO_TOPIC$|IN_PROGRESS$/, 409],
  [/TOO_LARGE$/, 413],
  [/^THROTTLING_QUOTA_EXCEEDED$/, 429],
]

/** Returns null for an unexpected error. The message of such an error is only written to the log. */
export function httpErrorOf(error: unknown): HttpError | null {
  if (error instanceof HttpError) return error
  if (error instanceof BrokerError) {
    const status = STATUS_BY_ERROR_NAME.find(([pattern]) => pattern.test(error.errorName))?.[1]
    return new HttpError(status ?? (error.retriable ? 503 : 400), error.errorName, error.message)
  }
  if (error instanceof DeadlineError)
    return error.cause instanceof BrokerError
      ? httpErrorOf(error.cause)
      : new HttpError(504, 'REQUEST_TIMED_OUT', error.message)
  if (error instanceof ClientConfigError) return new HttpError(400, 'INVALID_CONFIG', error.message)
  if (error instanceof UnsupportedVersionError) return new HttpError(501, 'UNSUPPORTED_VERSION', error.message)
  return error instanceof ClientError ? new HttpError(503, 'BROKER_NOT_AVAILABLE', error.message) : null
}
