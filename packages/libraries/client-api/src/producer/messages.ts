/** Validates the messages of a call and converts them to records. */
import { isDate, isUint8Array } from 'node:util/types'
import type { RecordHeader, RecordToWrite } from '@kavka/protocol'
import { invalid } from '../base/arguments.ts'
import type { IHeaders, Message } from '../types/producer.ts'

/** It refers to the caller's buffers until `copyBuffers` has replaced them. */
export interface MessageRecord extends RecordToWrite {
  key: Buffer | null
  value: Buffer | null
  headers: readonly RecordHeader[]
  readonly partition: number | undefined
}

const BYTES = 'a Buffer, a string or null'
const NO_HEADERS: readonly RecordHeader[] = []

/** The problem of one field. `recordOf` adds the position of the message, which only an error needs. */
class FieldError extends Error {}

export function recordOf(message: Message, topic: string, index: number, nowMs: number): MessageRecord {
  try {
    if (typeof message !== 'object' || message === null) throw fieldError('', 'an object', message)
    const { key = null, value, headers = null, timestamp = null, partition = null } = message
    if (value === undefined) throw invalid(`Invalid message without value for topic "${topic}": messages[${index}]`)
    return {
      key: bytesOf('.key', key),
      value: bytesOf('.value', value),
      headers: headers === null ? NO_HEADERS : headersOf(headers),
      timestamp: timestamp === null ? nowMs : timestampOf(timestamp),
      partition: partition === null ? undefined : partitionOf(partition),
    }
  } catch (error) {
    throw error instanceof FieldError ? invalid(`Invalid messages[${index}]${error.message} (topic "${topic}")`) : error
  }
}

/** Lets the caller reuse its buffers. Small copies come from Node's buffer pool. */
export function copyBuffers(record: MessageRecord): void {
  record.key &&= Buffer.from(record.key)
  record.value &&= Buffer.from(record.value)
  if (record.headers.length > 0)
    record.headers = record.headers.map(({ key, value }) => ({ key, value: value && Buffer.from(value) }))
}

/** Returns NaN unless the value is an integer or its decimal string. */
export function integerOf(value: unknown): number {
  const isDecimal = typeof value === 'bigint' || (typeof value === 'string' && /^-?\d+$/.test(value))
  const number = isDecimal ? Number(value) : value
  return Number.isSafeInteger(number) ? (number as number) : NaN
}

/** Shows only numbers, because other values can be confidential. */
export function describeValue(value: unknown): string {
  const isShown = typeof value === 'number' || value === null || value === undefined
  return isShown ? String(value) : `a value of type ${typeof value}`
}

function bytesOf(field: string, value: unknown): Buffer | null {
  if (typeof value === 'string') return Buffer.from(value)
  if (value === null) return null
  if (!isUint8Array(value)) throw fieldError(field, BYTES, value)
  return Buffer.isBuffer(value) ? value : Buffer.from(value)
}

function headersOf(headers: IHeaders): RecordHeader[] {
  if (typeof headers !== 'object' || Symbol.iterator in headers)
    throw new FieldError('.headers: expected a plain object that maps header names to values')
  const list: RecordHeader[] = []
  for (const key of Object.keys(headers)) {
    const values = headers[key]
    if (values === undefined) continue
    const field = `.headers.${key}`
    if (Array.isArray(values)) for (const value of values) list.push({ key, value: bytesOf(field, value) })
    else list.push({ key, value: bytesOf(field, values) })
  }
  return list
}

/** -1 means that the record has no timestamp. */
function timestampOf(timestamp: unknown): number {
  const ms = isDate(timestamp) ? timestamp.getTime() : integerOf(timestamp)
  if (ms >= -1) return ms
  throw fieldError('.timestamp', 'whole milliseconds since the epoch', timestamp)
}

function partitionOf(partition: unknown): number {
  const number = integerOf(partition)
  if (number >= 0) return number
  throw fieldError('.partition', 'an integer of at least 0', partition)
}

function fieldError(field: string, expected: string, actual: unknown): FieldError {
  return new FieldError(`${field}: expected ${expected}, but got ${describeValue(actual)}`)
}
