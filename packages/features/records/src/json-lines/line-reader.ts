import { isUtf8 } from 'node:buffer'
import type { RecordHeader } from '@kavka/protocol'
import type { SchemaName } from '../codecs/index.ts'
import type { ControlLine, ExportedSchema, ExportHeader, Line, RecordLine } from './lines.ts'

/** Input that cannot become a record. The message has no prefix and no position. */
export class InvalidInput extends Error {
  override readonly name = 'InvalidInput'
}

type JsonObject = Readonly<Record<string, unknown>>

const FIELDS = ['topic', 'partition', 'offset', 'timestamp', 'key', 'value', 'headers']
const KNOWN_FIELDS = new Set([...FIELDS, 'keySchemaId', 'valueSchemaId', 'rawKey', 'rawValue'])
/** Numbers whose text does not survive `JSON.parse` and `JSON.stringify`. */
const INEXACT_NUMBER = /\d[\d.]{15}|-0|\d[eE]/
const NO_HEADERS: readonly RecordHeader[] = []

/** Returns null for a blank line. Throws `InvalidInput`. */
export function readJsonLine(line: Buffer): Line | null {
  const text = line.toString()
  if (text.includes('\ufffd') && !isUtf8(line))
    throw new InvalidInput('the line is not valid UTF-8; save the input as UTF-8')
  if (line[0] !== 0x7b) {
    if (text.trim() === '') return null
    if (text.trimStart().startsWith('['))
      throw new InvalidInput("expected a JSON object on each line, but found a JSON array; convert it with jq -c '.[]'")
  }
  const json = parseJson(text)
  if (!isObject(json)) throw new InvalidInput('expected a JSON object, such as {"key":"a","value":"b"}')
  return (json['value'] === undefined ? controlOf(json) : null) ?? recordOf(json, text)
}

function controlOf({ export: header, schema, deniedSchema, end }: JsonObject): ControlLine | null {
  if (isObject(header)) {
    if (header['version'] !== 1)
      throw new InvalidInput(`the export has format version ${String(header['version'])}; upgrade kavka to read it`)
    if (typeof header['topic'] !== 'string') throw new InvalidInput('"export" must have a string "topic"')
    wholeNumberOf(header['partitions'], '"partitions"')
    return { kind: 'export', export: header as unknown as ExportHeader }
  }
  if (isObject(schema)) {
    const { schemaType, references } = schema
    if (typeof schema['schema'] !== 'string' || typeof schemaType !== 'string')
      throw new InvalidInput('"schema" must have the strings "schema" and "schemaType"')
    if (!Array.isArray(references) || !references.every(isObject))
      throw new InvalidInput('"references" must be an array of objects')
    return { kind: 'schema', schema: schema as unknown as ExportedSchema }
  }
  if (deniedSchema !== undefined)
    return { kind: 'deniedSchema', deniedSchema: schemaNameOf(deniedSchema, '"deniedSchema"')! }
  return isObject(end) ? { kind: 'end', end: { records: wholeNumberOf(end['records'], '"records"') } } : null
}

function recordOf(json: JsonObject, text: string): RecordLine {
  if (json['transaction'] !== undefined)
    throw new InvalidInput(
      `the record is not committed ("transaction":${JSON.stringify(json['transaction'])}), and writing it would commit it; export only committed records, or remove that field`,
    )
  for (const field in json)
    if (!KNOWN_FIELDS.has(field)) throw new InvalidInput(`unknown field "${field}": expected ${FIELDS.join(', ')}`)
  // A missing value is an error, so that a mistake cannot delete a key from a compacted topic.
  const { topic, partition, offset, timestamp = -1, key = null, value, headers, rawKey, rawValue } = json
  if (headers !== undefined && !Array.isArray(headers)) throw new InvalidInput('"headers" must be an array')
  const keySchemaId = schemaNameOf(json['keySchemaId'], '"keySchemaId"')
  const valueSchemaId = schemaNameOf(json['valueSchemaId'], '"valueSchemaId"')
  const exact = (keySchemaId ?? valueSchemaId) !== undefined && INEXACT_NUMBER.test(text) ? parseExactly(text) : json
  return {
    kind: 'record',
    topic: typeof topic === 'string' ? topic : undefined,
    partition: partition === undefined ? undefined : wholeNumberOf(partition, '"partition"'),
    offset: typeof offset === 'number' ? offset : undefined,
    timestamp: timestamp === -1 ? undefined : wholeNumberOf(timestamp, '"timestamp"'),
    key: keySchemaId === undefined ? bytesOf(key, '"key"') : jsonTextOf(exact['key'], '"key"'),
    value: valueSchemaId === undefined ? bytesOf(value, '"value"') : jsonTextOf(exact['value'], '"value"'),
    headers: headers?.map(headerOf) ?? NO_HEADERS,
    keySchemaId,
    valueSchemaId,
    rawKey: rawKey === undefined ? undefined : (bytesOf(rawKey, '"rawKey"') ?? undefined),
    rawValue: rawValue === undefined ? undefined : (bytesOf(rawValue, '"rawValue"') ?? undefined),
  }
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch (error) {
    throw new InvalidInput(`invalid JSON: ${(error as SyntaxError).message}`)
  }
}

/** Equal for texts that differ only in white space, escapes, or the spelling of numbers that a double holds. */
export function exactJsonOf(text: string): string {
  return JSON.stringify(parseExactly(text))
}

/** The same text for all spellings of a value: without white space, and with sorted members. */
export function canonicalJsonOf(text: string): string {
  return JSON.stringify(parseExactly(text), (_key, value: unknown) =>
    isObject(value) && !('rawJSON' in value)
      ? Object.fromEntries(Object.entries(value).toSorted(([one], [other]) => (one < other ? -1 : 1)))
      : value,
  )
}

/** An inexact number keeps its source text. */
function parseExactly(text: string): JsonObject {
  const { rawJSON } = JSON as unknown as { readonly rawJSON: (text: string) => unknown }
  return JSON.parse(text, (_key, value: unknown, context?: { readonly source?: string }) =>
    typeof value === 'number' && INEXACT_NUMBER.test(context!.source!) ? rawJSON(context!.source!) : value,
  ) as JsonObject
}

function isObject(json: unknown): json is JsonObject {
  return typeof json === 'object' && json !== null && !Array.isArray(json)
}

function schemaNameOf(json: unknown, what: string): SchemaName | undefined {
  return json === undefined || typeof json === 'string' ? json : wholeNumberOf(json, what)
}

function jsonTextOf(json: unknown, what: string): Buffer {
  if (json === undefined) throw new InvalidInput(`${what} is missing, but has a schema ID`)
  return Buffer.from(JSON.stringify(json))
}

function headerOf(json: unknown): RecordHeader {
  if (!isObject(json) || typeof json['key'] !== 'string') throw new InvalidInput('a header must have a string "key"')
  return { key: wellFormed(json['key'], 'a header key'), value: bytesOf(json['value'], 'a header value') }
}

function bytesOf(json: unknown, what: string): Buffer | null {
  if (json === null) return null
  if (typeof json === 'string') return Buffer.from(wellFormed(json, what))
  if (!isObject(json) || typeof json['base64'] !== 'string')
    throw new InvalidInput(`${what} must be a string, null or {"base64":"…"}`)
  // Buffer.from skips invalid characters.
  const bytes = Buffer.from(json['base64'], 'base64')
  if (bytes.toString('base64') !== json['base64']) throw new InvalidInput(`${what} is not valid padded base64`)
  return bytes
}

/** UTF-8 cannot encode half of a surrogate pair, so it would be stored as a replacement character. */
function wellFormed(text: string, what: string): string {
  if (!text.isWellFormed()) throw new InvalidInput(`${what} has an unpaired UTF-16 surrogate`)
  return text
}

function wholeNumberOf(json: unknown, what: string): number {
  if (typeof json === 'number' && Number.isSafeInteger(json) && json >= 0) return json
  throw new InvalidInput(`${what} must be a whole number`)
}
