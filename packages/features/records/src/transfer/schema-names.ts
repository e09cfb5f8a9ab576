/** Finds and replaces the schema ID or GUID of a record without loading the schema parsers. */
import type { RecordHeader } from '@kavka/protocol'
import { SCHEMA_ID_HEADERS } from '@kavka/schemas/wire'
import type { SchemaName } from '../codecs/index.ts'

export type Part = 'key' | 'value'

export interface RecordBytes {
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers: readonly RecordHeader[]
}

export const PARTS = ['key', 'value'] as const
/** A 64-bit integer from 2^24 up has the same first bytes as a schema ID. */
export const INT64_BYTES = 8

const ID_BYTES = 5
const GUID_BYTES = 17

/** The header that names the schema. It takes precedence over the prefix. */
export function idHeaderOf({ headers }: RecordBytes, part: Part): RecordHeader | undefined {
  const header = headers.length === 0 ? undefined : headers.findLast(({ key }) => key === SCHEMA_ID_HEADERS[part])
  return header?.value === null ? undefined : header
}

/** The schema that the bytes seem to name, or null. */
export function apparentSchemaOf(record: RecordBytes, part: Part): SchemaName | null {
  const bytes = record[part] && (idHeaderOf(record, part)?.value ?? record[part])
  if (bytes === null) return null
  if (bytes[0] === 0 && bytes.length >= ID_BYTES) return bytes.readInt32BE(1) > 0 ? bytes.readInt32BE(1) : null
  if (bytes[0] !== 1 || bytes.length < GUID_BYTES) return null
  return bytes.toString('hex', 1, GUID_BYTES).replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}

/** The record must have an apparent schema in this part. All other bytes stay as they are. */
export function withSchemaName<Record extends RecordBytes>(record: Record, part: Part, name: SchemaName): Record {
  const header = idHeaderOf(record, part)
  const old = header?.value ?? record[part]!
  const rest = old[0] === 0 ? ID_BYTES : GUID_BYTES
  const size = typeof name === 'number' ? ID_BYTES : GUID_BYTES
  const bytes = Buffer.allocUnsafe(size + old.length - rest)
  bytes[0] = typeof name === 'number' ? 0 : 1
  if (typeof name === 'number') bytes.writeInt32BE(name, 1)
  else bytes.write(name.replaceAll('-', ''), 1, 'hex')
  old.copy(bytes, size, rest)
  if (header === undefined) return { ...record, [part]: bytes }
  return { ...record, headers: record.headers.map((one) => (one === header ? { key: one.key, value: bytes } : one)) }
}
