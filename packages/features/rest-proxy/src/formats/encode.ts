/** Turns the JSON text of a key, value or header into the bytes of a record. */
import type { RecordHeader } from '@kavka/protocol'
import { compact } from '@kavka/records'
import * as z from 'zod'
import { RestCode, RestError } from '../requests/rest-error.ts'
import type { WriterSchema } from './schema-access.ts'

export type Encoding = 'binary' | 'json' | 'text' | WriterSchema

/** Confluent's v3 API calls the header's key `name`, and Strimzi's bridge calls it `key`. */
export const headersSchema = z
  .array(
    z
      .object({ key: z.string().optional(), name: z.string().optional(), value: z.string().nullish() })
      .refine(({ key, name }) => (key ?? name) !== undefined, 'expected a name'),
  )
  .nullish()

/** JSON's `null` is a null key or a tombstone in every format. `field` names the data in errors. */
export function encode(json: string | undefined, encoding: Encoding, field: string): Buffer | null {
  if (json === undefined || json === 'null') return null
  if (encoding === 'json') return Buffer.from(compact(json))
  if (typeof encoding === 'string') {
    if (!json.startsWith('"')) throw conversionError(field, `expected a ${encoding === 'text' ? '' : 'base64 '}string`)
    const text = JSON.parse(json) as string
    return encoding === 'text' ? Buffer.from(wellFormed(text, field)) : fromBase64(text, field)
  }
  const payload = encoding.encoder.encode(json)
  if (!payload.ok) throw conversionError(field, `does not match schema ${encoding.id}: ${payload.error}`)
  return payload.value
}

export function encodeHeaders(headers: z.infer<typeof headersSchema>, field: string): readonly RecordHeader[] {
  return (headers ?? []).map(({ key, name, value }, index) => ({
    key: wellFormed((name ?? key)!, `${field}.${index}.name`),
    value: value == null ? null : fromBase64(value, `${field}.${index}.value`),
  }))
}

/** UTF-8 cannot encode half of a surrogate pair, so it would be stored as a replacement character. */
function wellFormed(text: string, field: string): string {
  if (/\p{Cs}/u.test(text)) throw conversionError(field, 'the string has an unpaired UTF-16 surrogate')
  return text
}

/** `Buffer.from` skips invalid characters, which would silently store other bytes. */
function fromBase64(text: string, field: string): Buffer {
  const digits = text.replace(/={1,2}$/, '')
  if (/[^\w+/-]/.test(digits) || digits.length % 4 === 1) throw conversionError(field, 'expected a base64 string')
  return Buffer.from(digits, 'base64')
}

function conversionError(field: string, reason: string): RestError {
  return new RestError(RestCode.CONVERSION_FAILED, `${field}: ${reason}`)
}
