/** Converts the input of `kavka produce` to records. */
import { isUtf8 } from 'node:buffer'
import type { ProducerRecord } from '@kavka/client'
import type { RecordHeader } from '@kavka/protocol'
import { pairsOf } from '../session/client-options.ts'

export interface InputOptions {
  readonly key?: string
  readonly keySeparator?: string
  readonly partition?: number
  readonly header?: readonly string[]
  readonly tombstone?: true
  readonly emptyAsNull?: true
  readonly inputFormat?: 'json'
  readonly repartition?: true
}

export class InvalidInput extends Error {
  override readonly name = 'InvalidInput'
}

type Fields = Omit<ProducerRecord, 'topic'>

/** `topic` and `offset` describe the source of a record and are ignored. */
const JSON_KEYS = ['topic', 'partition', 'offset', 'timestamp', 'key', 'value', 'headers']

/**
 * Returns the function that converts a line to a record, or to null for a blank line between JSON records.
 * `partitionCount` returns null while the topic is unknown.
 */
export function recordParser(
  topic: string,
  options: InputOptions,
  partitionCount: () => number | null,
): (line: Buffer) => ProducerRecord | InvalidInput | null {
  // Parse headers individually, because keys may repeat.
  const headers = (options.header ?? [])
    .flatMap((one) => Object.entries(pairsOf([one], '--header')))
    .map(([key, value]) => ({ key, value: Buffer.from(value) }))
  const fieldsOf = options.inputFormat === 'json' ? jsonFields : textFields(options)
  const partitionOf = (source: number | undefined): number | undefined => {
    if (options.partition !== undefined || options.repartition === true || source === undefined)
      return options.partition
    if (source >= (partitionCount() ?? Infinity))
      throw new InvalidInput(`the topic has no partition ${source}: add partitions, or use --repartition`)
    return source
  }
  return (line) => {
    try {
      const fields = fieldsOf(line)
      if (fields === null) return null
      const partition = partitionOf(fields.partition)
      return {
        topic,
        key: fields.key ?? null,
        value: options.emptyAsNull === true && fields.value?.length === 0 ? null : fields.value,
        headers: fields.headers === undefined ? headers : [...fields.headers, ...headers],
        ...(partition === undefined ? {} : { partition }),
        ...(fields.timestamp === undefined ? {} : { timestamp: fields.timestamp }),
      }
    } catch (error) {
      if (error instanceof InvalidInput) return error
      throw error
    }
  }
}

function textFields({ key, keySeparator, tombstone }: InputOptions): (line: Buffer) => Fields {
  if (tombstone === true) return (line) => ({ key: line, value: null })
  const separator = keySeparator === undefined ? null : Buffer.from(keySeparator)
  const sharedKey = key === undefined ? null : Buffer.from(key)
  return (line) => {
    const at = separator === null ? -1 : line.indexOf(separator)
    return at < 0
      ? { key: sharedKey, value: line }
      : { key: line.subarray(0, at), value: line.subarray(at + separator!.length) }
  }
}

function jsonFields(line: Buffer): Fields | null {
  if (!isUtf8(line)) throw new InvalidInput('the line is not valid UTF-8; save the input as UTF-8')
  const text = line.toString()
  if (text.trim() === '') return null
  const json = parseJson(text)
  if (!isObject(json)) throw new InvalidInput('expected a JSON object, such as {"key":"a","value":"b"}')
  const unknown = Object.keys(json).find((key) => !JSON_KEYS.includes(key))
  if (unknown !== undefined) throw new InvalidInput(`unknown field "${unknown}": expected ${JSON_KEYS.join(', ')}`)
  // A missing value is an error, so that a mistake cannot delete a key from a compacted topic.
  const { key = null, value, headers = [], partition, timestamp = -1 } = json
  if (!Array.isArray(headers)) throw new InvalidInput('"headers" must be an array')
  return {
    key: bytesOf(key, '"key"'),
    value: bytesOf(value, '"value"'),
    headers: headers.map(headerOf),
    ...(partition === undefined ? {} : { partition: wholeNumberOf(partition, '"partition"') }),
    ...(timestamp === -1 ? {} : { timestamp: wholeNumberOf(timestamp, '"timestamp"') }),
  }
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch (error) {
    throw new InvalidInput(`invalid JSON: ${(error as SyntaxError).message}`)
  }
}

function isObject(json: unknown): json is Readonly<Record<string, unknown>> {
  return typeof json === 'object' && json !== null && !Array.isArray(json)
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
  if (/\p{Cs}/u.test(text)) throw new InvalidInput(`${what} has an unpaired UTF-16 surrogate`)
  return text
}

function wholeNumberOf(json: unknown, what: string): number {
  if (typeof json === 'number' && Number.isSafeInteger(json) && json >= 0) return json
  throw new InvalidInput(`${what} must be a whole number`)
}
