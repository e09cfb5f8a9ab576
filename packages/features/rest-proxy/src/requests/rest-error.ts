/** Errors in the format of Confluent's REST Proxy: `{error_code, message}`. */
import { HttpError } from '@kavka/http'

export const RestCode = {
  BAD_REQUEST: 400,
  FORBIDDEN: 40301,
  TOPIC_NOT_FOUND: 40401,
  PARTITION_NOT_FOUND: 40402,
  INSTANCE_NOT_FOUND: 40403,
  CLUSTER_NOT_FOUND: 404,
  WRONG_FORMAT: 40601,
  SUBSCRIPTION_CONFLICT: 40901,
  INSTANCE_EXISTS: 40902,
  ILLEGAL_STATE: 40903,
  TOO_LARGE: 413,
  UNSUPPORTED_MEDIA_TYPE: 415,
  INVALID_FIELD: 422,
  KEY_SCHEMA_MISSING: 42201,
  VALUE_SCHEMA_MISSING: 42202,
  CONVERSION_FAILED: 42203,
  INVALID_SCHEMA: 42205,
  NO_READ_MEMORY: 42901,
  NO_REGISTRY: 501,
  UNAVAILABLE: 50301,
} as const

/** The HTTP status is the first three digits of the code. */
export class RestError extends HttpError {
  readonly errorCode: number

  constructor(errorCode: number, message: string, headers: Readonly<Record<string, string>> = {}) {
    super(Number(String(errorCode).slice(0, 3)), 'REST_PROXY_ERROR', message, headers)
    this.errorCode = errorCode
  }
}

export interface RestErrorBody {
  readonly error_code: number
  readonly message: string
}

const CODES_BY_STATUS: Readonly<Record<number, number>> = { 401: 40101, 403: 40301, 503: 50301 }

export function errorBodyOf(error: HttpError): RestErrorBody {
  const { status, code, message } = error
  if (error instanceof RestError) return { error_code: error.errorCode, message }
  const errorCode = code.startsWith('UNKNOWN_TOPIC') ? RestCode.TOPIC_NOT_FOUND : (CODES_BY_STATUS[status] ?? status)
  return { error_code: errorCode, message }
}

export function isTransient({ status }: HttpError): boolean {
  return status === 429 || status === 503 || status === 504
}
