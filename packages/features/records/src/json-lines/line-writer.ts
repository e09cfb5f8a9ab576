import { isUtf8 } from 'node:buffer'
import type { ConsumerRecord } from '@kavka/client'
import type { SchemaName } from '../codecs/index.ts'
import type { TransactionMark } from '../scan/transaction-marks.ts'
import type { ControlLine } from './lines.ts'

/** A key or value with a schema ID (or GUID) has been replaced by its JSON text, which has no line break. */
export interface JsonLineRecord extends Pick<
  ConsumerRecord,
  'topic' | 'partition' | 'offset' | 'timestamp' | 'headers'
> {
  readonly key: Buffer | string | null
  readonly value: Buffer | string | null
  readonly keySchemaId?: SchemaName | undefined
  readonly valueSchemaId?: SchemaName | undefined
  /** The stored bytes of a decoded key or value. */
  readonly rawKey?: Buffer | null | undefined
  readonly rawValue?: Buffer | null | undefined
  readonly transaction?: TransactionMark | undefined
}

let lastTopic = ''
let lastStart = '{"topic":"","partition":'

/**
 * The line of a record, with its line feed. Decoded JSON is inserted as text, because parsing it would round 64-bit
 * numbers.
 */
export function jsonLineOf(record: JsonLineRecord): string {
  const { topic, key, value, headers, keySchemaId, valueSchemaId } = record
  if (topic !== lastTopic) [lastTopic, lastStart] = [topic, `{"topic":${JSON.stringify(topic)},"partition":`]
  let line =
    `${lastStart}${record.partition},"offset":${record.offset},"timestamp":${record.timestamp}` +
    `,"key":${keySchemaId === undefined ? jsonOf(key) : String(key)}` +
    `,"value":${valueSchemaId === undefined ? jsonOf(value) : String(value)}`
  if (headers.length > 0) {
    const items = headers.map((header) => `{"key":${JSON.stringify(header.key)},"value":${jsonOf(header.value)}}`)
    line += `,"headers":[${items.join(',')}]`
  }
  if (keySchemaId !== undefined) line += `,"keySchemaId":${JSON.stringify(keySchemaId)}`
  if (valueSchemaId !== undefined) line += `,"valueSchemaId":${JSON.stringify(valueSchemaId)}`
  if (record.rawKey) line += `,"rawKey":${base64Of(record.rawKey)}`
  if (record.rawValue) line += `,"rawValue":${base64Of(record.rawValue)}`
  if (record.transaction) line += `,"transaction":"${record.transaction}"`
  return `${line}}\n`
}

export function controlLineOf({ kind: _kind, ...content }: ControlLine): string {
  return `${JSON.stringify(content)}\n`
}

/** Invalid UTF-8 is encoded as Base64, so that no data is lost. It always decodes to a replacement character. */
function jsonOf(bytes: Buffer | string | null): string {
  if (bytes === null || typeof bytes === 'string') return JSON.stringify(bytes)
  const text = bytes.toString()
  return text.includes('\ufffd') && !isUtf8(bytes) ? base64Of(bytes) : JSON.stringify(text)
}

function base64Of(bytes: Buffer): string {
  return `{"base64":"${bytes.toString('base64')}"}`
}
