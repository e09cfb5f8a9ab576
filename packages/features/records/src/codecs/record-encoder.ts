/** Encodes JSON text as a key or value in Confluent's wire format. */
import { isUtf8 } from 'node:buffer'
import { failure, type Result } from '@kavka/kernel'
import type { CodecOptions, RecordPart, Schema } from '@kavka/schemas'
import { SCHEMA_ID_HEADERS, writeFramed } from '@kavka/schemas/wire'

export class RecordEncoder {
  readonly id: number
  readonly #schema: Schema
  readonly #options: CodecOptions

  constructor(id: number, schema: Schema, options: CodecOptions = {}) {
    this.id = id
    this.#schema = schema
    this.#options = { ...options, prefix: writeFramed(id, schema.type, new Uint8Array(0), options.messageIndexes) }
  }

  /** The error says why the JSON does not match the schema. */
  encode(json: string | Uint8Array): Result<Buffer, string> {
    if (typeof json === 'string') return this.#schema.encode(json, this.#options)
    return this.encodeRange(Buffer.isBuffer(json) ? json : Buffer.from(json), 0, json.length)
  }

  encodeRange(bytes: Buffer, start: number, end: number): Result<Buffer, string> {
    const json = bytes.toString(undefined, start, end)
    // Invalid bytes become replacement characters.
    if (json.includes('\ufffd') && !isUtf8(bytes.subarray(start, end)))
      return failure('it is not UTF-8 text; save the input as UTF-8')
    return this.#schema.encode(json, this.#options)
  }
}

/** Readers prefer the header, so one that was copied from another record would override the prefix. */
export function withoutSchemaHeader<Header extends { readonly key: string }>(
  headers: readonly Header[],
  part: RecordPart,
): readonly Header[] {
  return headers.length === 0 ? headers : headers.filter(({ key }) => key !== SCHEMA_ID_HEADERS[part])
}
