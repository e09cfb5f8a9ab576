/** Records as JSON, JSON Lines and CSV. */
import { isUtf8 } from 'node:buffer'
import type { ConsumerRecord } from '@kavka/client'
import { HttpError } from '@kavka/http'
import { integerOf, isBinaryText } from '@kavka/records'
import type { Decoding, RecordDecoder } from '@kavka/records'
import type { BrowsedRecord, NewPayload, Payload } from '../contracts/records.ts'

type Shown = Pick<ConsumerRecord, 'topic' | 'key' | 'value' | 'headers' | 'partition' | 'offset' | 'timestamp'>

export const PREVIEW_BYTES = 16_384
export const CSV_HEADER = 'partition,offset,timestamp,key,key_encoding,value,value_encoding,headers\r\n'

export function browsed(record: Shown, bytesMax = Infinity, decoder?: RecordDecoder): BrowsedRecord {
  const partOf = (part: 'key' | 'value'): Payload | null => {
    const payload = payloadOf(record[part], bytesMax)
    return payload && { ...payload, ...decodingOf(decoder?.decodePart(record, part) ?? null, bytesMax) }
  }
  return {
    partition: record.partition,
    offset: record.offset,
    timestampMs: record.timestamp,
    key: partOf('key'),
    value: partOf('value'),
    headers: record.headers.map(({ key, value }) => ({ key, value: payloadOf(value, bytesMax) })),
  }
}

/** The scan has fetched the schemas of its records, so a pending decoding has no registered schema. */
function decodingOf(decoding: Decoding | null | Promise<unknown>, bytesMax: number): Partial<Payload> {
  if (decoding === null || decoding instanceof Promise) return {}
  if (decoding.json !== null) {
    const { data: json, truncated } = payloadOf(Buffer.from(decoding.json), bytesMax)!
    return { decoded: { schemaId: Number(decoding.schemaId), schemaType: decoding.schemaType, json, truncated } }
  }
  const { cause, schemaId, reason } = decoding
  if (cause === 'mismatch') return { decodeError: `The bytes do not match schema ${schemaId}: ${reason}` }
  return cause === 'unusable' ? { decodeError: reason } : {}
}

function payloadOf(bytes: Buffer | null, bytesMax: number): Payload | null {
  if (bytes === null) return null
  const encoding = isUtf8(bytes) ? 'utf8' : 'base64'
  let end = Math.min(bytes.length, bytesMax)
  // A prefix must not end inside a character.
  if (encoding === 'utf8') while (((bytes[end] ?? 0) & 0xc0) === 0x80) end--
  return { encoding, data: bytes.toString(encoding, 0, end), sizeBytes: bytes.length, truncated: end < bytes.length }
}

export function bytesOf(payload: NewPayload): Buffer | null {
  if (payload === null) return null
  if (typeof payload === 'string') return Buffer.from(payload)
  const bytes = Buffer.from(payload.data, payload.encoding)
  if (payload.encoding === 'base64' && bytes.toString('base64') !== payload.data)
    throw new HttpError(400, 'INVALID_REQUEST', 'A key, value or header is not valid padded Base64')
  return bytes
}

export function csvLine(record: Shown): string {
  return csvRow(browsed(record), ({ data, encoding }) => [textCell(data), encoding])
}

/** Keys and values are written as the console shows them. */
export function decodedCsvLine(record: Shown, decoder?: RecordDecoder): string {
  return csvRow(browsed(record, Infinity, decoder), ({ data, encoding, decoded }) => {
    if (decoded !== undefined) return [textCell(decoded.json), 'json']
    if (encoding === 'utf8' && !isBinaryText(data)) return [textCell(data), encoding]
    const bytes = Buffer.from(data, encoding)
    const integer = integerOf(bytes)
    return integer === null ? [`0x${bytes.toString('hex')}`, 'hex'] : [textCell(integer), `int${8 * bytes.length}`]
  })
}

function csvRow(record: BrowsedRecord, cellsOf: (payload: Payload) => readonly string[]): string {
  const { partition, offset, timestampMs, key, value, headers } = record
  const time = timestampMs < 0 ? '' : (new Date(timestampMs).toJSON() ?? timestampMs)
  const cells = [key, value].flatMap((payload) => (payload === null ? ['', 'null'] : cellsOf(payload)))
  return `${[partition, offset, time, ...cells, textCell(JSON.stringify(headers))].join(',')}\r\n`
}

/** A leading apostrophe keeps a spreadsheet from evaluating a formula or changing a number. */
function textCell(text: string): string {
  const needsGuard =
    !isNegativeNumber(text) && /^(?:\s*[=+\-@\uff1d\uff0b\uff0d\uff20]|['\t\r\n]|\d{16,}$|0\d+$)/.test(text)
  return `"${needsGuard ? "'" : ''}${text.replaceAll('"', '""')}"`
}

/** A spreadsheet keeps 15 digits. */
function isNegativeNumber(text: string): boolean {
  return /^-(?:0|[1-9]\d*)(?:\.\d+)?$/.test(text) && text.replaceAll(/\D/g, '').length <= 15
}
