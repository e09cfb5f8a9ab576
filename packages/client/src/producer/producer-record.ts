/** A record as the caller passes it: its validation, and the form in which the producer keeps it. */
import { isUint8Array } from 'node:util/types'
import type { RecordHeader, RecordToWrite } from '@kavka/protocol'
import { ClientError } from '../errors.ts'

/** A record to produce. */
export interface ProducerRecord<Bytes extends Uint8Array = Buffer> {
  readonly topic: string
  readonly value: Bytes | null
  readonly key?: Bytes | null
  readonly headers?: readonly { readonly key: string; readonly value: Bytes | null }[]
  /** Default: chosen by the partitioner. */
  readonly partition?: number
  readonly timestamp?: number
}

const BYTES = 'a Buffer, a Uint8Array or null'
const NO_HEADERS: readonly RecordHeader[] = []

/** Returns an error that names the first field of the wrong type, or null. JavaScript callers have no type checker. */
export function recordError(record: ProducerRecord<Uint8Array>): ClientError | null {
  if (typeof record !== 'object' || record === null) return invalid('record', 'an object', record)
  const { topic, key = null, value, headers = [], partition = 0, timestamp = 0 } = record
  if (typeof topic !== 'string') return invalid('record.topic', 'a string', topic)
  if (!isBytes(key)) return invalid('record.key', BYTES, key)
  if (!isBytes(value)) return invalid('record.value', BYTES, value)
  if (!Number.isInteger(partition)) return invalid('record.partition', 'an integer', partition)
  if (!Number.isInteger(timestamp)) return invalid('record.timestamp', 'an integer in milliseconds', timestamp)
  if (!Array.isArray(headers)) return invalid('record.headers', 'an array of { key, value }', headers)
  for (let index = 0; index < headers.length; index++) {
    const header = headers[index] as { readonly key?: unknown; readonly value?: unknown } | null | undefined
    if (typeof header?.key !== 'string') return invalid(`record.headers[${index}].key`, 'a string', header?.key)
    if (!isBytes(header.value)) return invalid(`record.headers[${index}].value`, BYTES, header.value)
  }
  return null
}

/** With `isCopy`, the caller can reuse its buffers. Small copies come from Node's buffer pool. */
export function toWrite(record: ProducerRecord<Uint8Array>, defaultTimestamp: number, isCopy: boolean): RecordToWrite {
  const { key = null, value, headers, timestamp = defaultTimestamp } = record
  return {
    key: bufferOf(key, isCopy),
    value: bufferOf(value, isCopy),
    headers: headers?.map((header) => ({ key: header.key, value: bufferOf(header.value, isCopy) })) ?? NO_HEADERS,
    timestamp,
  }
}

function bufferOf(bytes: Uint8Array | null, isCopy: boolean): Buffer | null {
  return bytes === null || (!isCopy && Buffer.isBuffer(bytes)) ? bytes : Buffer.from(bytes)
}

function isBytes(value: unknown): boolean {
  return value === null || isUint8Array(value)
}

/** Prints only numbers, because other values can be confidential. */
function invalid(name: string, expected: string, actual: unknown): ClientError {
  const isPrinted = typeof actual === 'number' || actual === null || actual === undefined
  const found = isPrinted ? String(actual) : `a value of type ${typeof actual}`
  return new ClientError(`Invalid ${name}: expected ${expected}, but got ${found}`)
}
