/**
 * Confluent's wire format. A record names its schema in a prefix of the key or value, or in a header.
 * Protobuf adds the index path of the message after the schema's ID.
 */
import { failure, type Result, success } from '@kavka/kernel'
import type { SchemaType } from '../schema.ts'

export type RecordPart = 'key' | 'value'

export type SchemaIdentifier = { readonly id: number } | { readonly guid: string }

export interface WireHeader {
  readonly key: string
  readonly value: Uint8Array | null
}

/** A key or value whose schema is identified. `payloadOf` completes the reading once the schema's type is known. */
export interface Framed {
  readonly schema: SchemaIdentifier
  /** The bytes after the prefix, or all bytes if a header identifies the schema. */
  readonly body: Uint8Array
  /** The header's bytes after the identifier, or null if the prefix identifies the schema. */
  readonly headerRest: Uint8Array | null
}

export interface Payload {
  readonly payload: Uint8Array
  /** `[0]` for schema types other than Protobuf. */
  readonly messageIndexes: readonly number[]
}

export const SCHEMA_ID_HEADERS = { key: '__key_schema_id', value: '__value_schema_id' } as const

const MAGIC_ID = 0
const MAGIC_GUID = 1
const ID_PREFIX_BYTES = 5
const GUID_PREFIX_BYTES = 17
const MESSAGE_INDEXES_MAX = 100
const FIRST_MESSAGE: readonly number[] = [0]

/** Identifies the schema of a key or value. The last schema ID header takes precedence over the prefix. */
export function readFramed(
  bytes: Uint8Array,
  part: RecordPart,
  headers: readonly WireHeader[] = [],
): Result<Framed, string> {
  const name = SCHEMA_ID_HEADERS[part]
  const header = headers.length === 0 ? null : (headers.findLast(({ key }) => key === name)?.value ?? null)
  const prefix = readIdentifier(header ?? bytes)
  if (!prefix.ok) return failure(`the ${header === null ? part : `header ${name}`} ${prefix.error}`)
  const { schema, rest } = prefix.value
  return success(header === null ? { schema, body: rest, headerRest: null } : { schema, body: bytes, headerRest: rest })
}

/** Separates the payload from Protobuf's message indexes. */
export function payloadOf({ body, headerRest }: Framed, type: SchemaType): Result<Payload, string> {
  if (type !== 'PROTOBUF' || headerRest?.length === 0) return success({ payload: body, messageIndexes: FIRST_MESSAGE })
  const read = readMessageIndexes(headerRest ?? body)
  if (!read.ok) return read
  return success({ payload: headerRest === null ? read.value.rest : body, messageIndexes: read.value.messageIndexes })
}

/** Prefixes a payload with the schema's ID. `messageIndexes` matters for Protobuf only. */
export function writeFramed(id: number, type: SchemaType, payload: Uint8Array, messageIndexes = FIRST_MESSAGE): Buffer {
  const prefix = Buffer.alloc(ID_PREFIX_BYTES)
  prefix.writeInt32BE(id, 1)
  return Buffer.concat([prefix, writeMessageIndexes(type, messageIndexes), payload])
}

/** The header that identifies the schema of a key or value without a prefix. */
export function writeGuidHeader(
  part: RecordPart,
  guid: string,
  type: SchemaType,
  messageIndexes = FIRST_MESSAGE,
): { readonly key: string; readonly value: Buffer } {
  const bytes = Buffer.from(guid.replaceAll('-', ''), 'hex')
  const value = Buffer.concat([Uint8Array.of(MAGIC_GUID), bytes, writeMessageIndexes(type, messageIndexes)])
  return { key: SCHEMA_ID_HEADERS[part], value }
}

function readIdentifier(bytes: Uint8Array): Result<{ schema: SchemaIdentifier; rest: Uint8Array }, string> {
  const magic = bytes[0]
  if (magic === undefined) return failure('is empty and has no schema ID')
  if (magic !== MAGIC_ID && magic !== MAGIC_GUID) {
    return failure(`has no schema ID (Unknown magic byte 0x${magic.toString(16).padStart(2, '0')})`)
  }
  const size = magic === MAGIC_ID ? ID_PREFIX_BYTES : GUID_PREFIX_BYTES
  if (bytes.length < size) return failure(`has ${bytes.length} bytes, but its schema ID prefix needs ${size}`)
  const rest = bytes.subarray(size)
  if (magic === MAGIC_ID) {
    const id = ((bytes[1] ?? 0) << 24) | ((bytes[2] ?? 0) << 16) | ((bytes[3] ?? 0) << 8) | (bytes[4] ?? 0)
    return success({ schema: { id }, rest })
  }
  const hex = Buffer.from(bytes.subarray(1, size)).toString('hex')
  return success({ schema: { guid: hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-') }, rest })
}

function readMessageIndexes(
  bytes: Uint8Array,
): Result<{ messageIndexes: readonly number[]; rest: Uint8Array }, string> {
  let position = 0
  /** Reads a zigzag varint. Returns -1 if it is truncated, negative or too large. */
  const next = (): number => {
    let value = 0
    for (let shift = 0; shift < 28 && position < bytes.length; shift += 7) {
      const byte = bytes[position++] ?? 0
      value |= (byte & 0x7f) << shift
      if (byte < 0x80) return value % 2 === 0 ? value / 2 : -1
    }
    return -1
  }
  const count = next()
  const isValidCount = count >= 0 && count <= MESSAGE_INDEXES_MAX
  const messageIndexes = count === 0 || !isValidCount ? FIRST_MESSAGE : Array.from({ length: count }, next)
  if (!isValidCount || messageIndexes.includes(-1)) {
    return failure('the Protobuf message indexes after the schema ID are missing or invalid')
  }
  return success({ messageIndexes, rest: bytes.subarray(position) })
}

function writeMessageIndexes(type: SchemaType, indexes: readonly number[]): Uint8Array {
  if (type !== 'PROTOBUF') return new Uint8Array(0)
  if (indexes.length === 1 && indexes[0] === 0) return Uint8Array.of(0)
  const bytes: number[] = []
  for (const number of [indexes.length, ...indexes]) {
    let zigzag = number * 2
    for (; zigzag >= 0x80; zigzag >>>= 7) bytes.push((zigzag & 0x7f) | 0x80)
    bytes.push(zigzag)
  }
  return Uint8Array.from(bytes)
}
