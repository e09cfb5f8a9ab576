/** Reads and validates the body and the query of a request, and builds JSON responses. */
import { HttpError, validated, quotable } from '@kavka/http'
import type { HttpAnswer, ServiceContext } from '@kavka/http'
import * as z from 'zod'
import { RestCode, RestError } from './rest-error.ts'

export const V2_TYPE = 'application/vnd.kafka.v2+json'
export const JSON_TYPE = 'application/json'
export const NO_CONTENT: HttpAnswer = { status: 204, type: V2_TYPE, body: '' }
/** The longest time that a request waits for records. It is below the usual idle timeout of load balancers. */
export const WAIT_MS_MAX = 30_000

export const topicName = z.string().regex(/^[\w.-]{1,249}$/, 'expected a topic name')
export const integer = (min: number, max = Number.MAX_SAFE_INTEGER): z.ZodType<number> =>
  quotable(z.int().min(min).max(max))
export const partitionNumber = integer(0, 2 ** 31 - 1)
export const schemaId = integer(0, 2 ** 31 - 1)
/** A time or size limit. It is undefined for -1 and other negative values, which select the default. */
export const limit = quotable(z.number().refine(Number.isInteger, 'expected a whole number'))
  .nullish()
  .transform((value) => (value == null || value < 0 ? undefined : value))
/** Yields milliseconds since the epoch. */
export const time = z
  .union(
    [z.iso.datetime({ offset: true }).transform(Date.parse), quotable(z.int())],
    'expected an ISO 8601 time with a time zone, or milliseconds since the epoch',
  )
  .pipe(z.int().min(0).max(8.64e15))
export const numberText = z
  .string()
  .regex(/^\d{1,15}$/, 'expected a whole number')
  .transform(Number)
export const groupName = z.string().min(1).max(255)

const UTF8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

/** Null if the bytes are not UTF-8. */
export function utf8Of(bytes: Uint8Array): string | null {
  try {
    return UTF8.decode(bytes)
  } catch {
    return null
  }
}

/** Throws a 422 error that names the field. */
export function checked<Value>(schema: z.ZodType<Value>, value: unknown, part: string): Value {
  try {
    return validated(schema, value, part)
  } catch (error) {
    throw error instanceof HttpError ? new RestError(RestCode.INVALID_FIELD, error.message) : error
  }
}

/** An empty body counts as `{}`. */
export async function bodyOf<Value>(context: ServiceContext, schema: z.ZodType<Value>): Promise<Value> {
  return checked(schema, (await context.readJson()) ?? {}, 'body')
}

export function queryOf<Value>({ query }: ServiceContext, schema: z.ZodType<Value>): Value {
  return checked(schema, Object.fromEntries(query), 'query')
}

export function jsonAnswer(value: unknown, type = V2_TYPE, status = 200): HttpAnswer {
  return { status, type, body: JSON.stringify(value) }
}
