/** A record as the caller passes it: its validation, and the copy that the producer keeps. */
import { isUint8Array } from 'node:util/types'
import type { RecordToWrite } from '@kavka/protocol'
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

/** Copies the bytes, so that the caller can reuse its buffers. Small copies come from Node's buffer pool. */
export function copyOf(record: ProducerRecord<Uint8Array>, defaultTimestamp: number): RecordToWrite {
  const { key = null, value, headers = [], timestamp = defaultTimestamp } = record
  return {
    key: copyBytes(key),
    value: copyBytes(value),
    headers: headers.map((header) => ({ key: header.key, value: copyBytes(header.value) })),
    timestamp,
  }
}

function copyBytes(bytes: Uint8Array | null): Buffer | null {
  return bytes === null ? null : Buffer.from(bytes)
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
