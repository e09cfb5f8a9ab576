/** Reads and validates the parameters, query and body of a request. Every failure is a 4xx HttpError. */
import type { Scheduler } from '@kavka/kernel'
import type { HttpRequest } from '@kavka/network'
import type * as z from 'zod'
import { HttpError } from '../http-error.ts'
import { schemaOf } from './openapi.ts'

export const NESTING_MAX = 32
/** Parsing and validation run on the event loop, and their time grows with the number of values. */
export const VALUES_MAX = 50_000
export const BODY_TIMEOUT_MS = 10_000
const ISSUES_SHOWN_MAX = 5

export interface BodyLimit {
  readonly bytesMax: number
  /** Names the limit in the error. */
  readonly name: string
}

export function validated<Value>(schema: z.ZodType<Value>, value: unknown, part: string): Value {
  const parsed = schema.safeParse(value)
  if (parsed.success) return parsed.data
  const issues = parsed.error.issues
    .slice(0, ISSUES_SHOWN_MAX)
    .map(({ path, message }) => `${[part, ...path.map(String)].join('.')}: ${message}`)
  throw invalid(issues.join('; '))
}

const queryProperties = new WeakMap<z.ZodType, Readonly<Record<string, unknown>>>()

export function queryOf(schema: z.ZodType, parameters: URLSearchParams): unknown {
  const properties = queryProperties.getOrInsertComputed(schema, () => schemaOf(schema, 'input').properties ?? {})
  const entries = Array.from(new Set(parameters.keys()), (key) => {
    const values = parameters.getAll(key)
    const isArray = (properties[key] as { readonly type?: string } | undefined)?.type === 'array'
    return [key, isArray || values.length > 1 ? values : values[0]] as const
  })
  return validated(schema, Object.fromEntries(entries), 'query')
}

/** Undefined for an empty body. */
export function declaredJson(request: HttpRequest, bytes: Buffer): unknown {
  if (bytes.length === 0) return undefined
  // Another site can send form data and plain text without a CORS preflight, but not JSON.
  if (!/^application\/json\s*(;|$)/i.test(request.header('content-type') ?? ''))
    throw new HttpError(415, 'UNSUPPORTED_MEDIA_TYPE', 'Send the body with Content-Type: application/json')
  return parseJson(bytes)
}

export async function readBytes(request: HttpRequest, limit: BodyLimit, scheduler: Scheduler): Promise<Buffer> {
  const late = Promise.withResolvers<never>()
  const message = `The body did not arrive within ${BODY_TIMEOUT_MS} ms`
  const timer = scheduler.after(BODY_TIMEOUT_MS, () =>
    late.reject(new HttpError(408, 'REQUEST_TIMED_OUT', message, { connection: 'close' })),
  )
  const bytes = await Promise.race([request.readBody(limit.bytesMax), late.promise]).finally(() => timer.cancel())
  if (bytes === null)
    throw new HttpError(413, 'REQUEST_TOO_LARGE', `The body exceeds ${limit.bytesMax} bytes (${limit.name})`)
  return bytes
}

/** Undefined for an empty body. */
export function parseJson(bytes: Buffer): unknown {
  if (bytes.length === 0) return undefined
  checkStructure(bytes)
  try {
    return JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes))
  } catch {
    // The parser's message quotes the body, which may contain a password.
    throw invalid('The body is not valid JSON in UTF-8')
  }
}

const [QUOTE, BACKSLASH, COMMA, OPEN_ARRAY, CLOSE_ARRAY, OPEN_OBJECT, CLOSE_OBJECT] = Buffer.from('"\\,[]{}')

function checkStructure(json: Buffer): void {
  let depth = 0
  let values = 0
  for (let index = 0; index < json.length; index++) {
    const byte = json[index]
    if (byte === QUOTE) index = closingQuote(json, index)
    else if (byte === CLOSE_ARRAY || byte === CLOSE_OBJECT) depth--
    else if (byte === COMMA || byte === OPEN_ARRAY || byte === OPEN_OBJECT) {
      if (byte !== COMMA && ++depth > NESTING_MAX) throw invalid(`The body is nested deeper than ${NESTING_MAX} levels`)
      if (++values > VALUES_MAX) throw invalid(`The body has more than ${VALUES_MAX} values`)
    }
  }
}

function closingQuote(json: Buffer, opening: number): number {
  let index = opening + 1
  while (index < json.length && json[index] !== QUOTE) index += json[index] === BACKSLASH ? 2 : 1
  return index
}

function invalid(message: string): HttpError {
  return new HttpError(400, 'INVALID_REQUEST', message)
}
