/** Converts a line to a record. A line of text stays in its buffer. */
import { RecordSlice } from '@kavka/client'
import type { ProducerRecord } from '@kavka/client'
import { headersOf, InvalidInput, recordParser } from '../record-input.ts'
import type { InputOptions } from '../record-input.ts'

/** The result is valid until the next call. It is null for a line without a record. */
export type LineConverter = (bytes: Buffer, start: number, end: number) => RecordSlice | InvalidInput | null

export type Transform = (record: ProducerRecord) => ProducerRecord | InvalidInput

export interface Destination {
  readonly topic: string
  /** Null while the topic is unknown. */
  readonly partitionCount: () => number | null
  /** Applied to each record. */
  readonly transform: Transform | null
}

export function lineConverter(options: InputOptions, { topic, partitionCount, transform }: Destination): LineConverter {
  const slice = new RecordSlice()
  const sliceOf = (parsed: ProducerRecord | InvalidInput | null): ReturnType<LineConverter> => {
    if (parsed === null || parsed instanceof InvalidInput) return parsed
    const record = transform === null ? parsed : transform(parsed)
    return record instanceof InvalidInput ? record : slice.set(record)
  }
  if (options.inputFormat === 'json' || options.tombstone === true) {
    const parse = recordParser(topic, options, partitionCount)
    return (bytes, start, end) => sliceOf(parse(bytes.subarray(start, end)))
  }
  const split = textConverter(options)
  if (transform === null) return split
  const chosen = options.partition === undefined ? {} : { partition: options.partition }
  return (bytes, start, end) => {
    const text = split(bytes, start, end)
    const key = text.key?.subarray(text.keyStart, text.keyEnd) ?? null
    const value = text.value?.subarray(text.valueStart, text.valueEnd) ?? null
    return sliceOf({ topic, key, value, headers: text.headers, ...chosen })
  }
}

function textConverter(options: InputOptions): (bytes: Buffer, start: number, end: number) => RecordSlice {
  const separator = options.keySeparator === undefined ? null : Buffer.from(options.keySeparator)
  const sharedKey = options.key === undefined ? null : Buffer.from(options.key)
  const isEmptyNull = options.emptyAsNull === true
  const slice = new RecordSlice()
  slice.headers = headersOf(options)
  slice.partition = options.partition
  return (bytes, start, end) => {
    const at = separator === null ? -1 : positionOf(separator, bytes, start, end)
    if (at < 0) slice.setKey(sharedKey)
    else slice.setKey(bytes, start, at)
    const valueStart = at < 0 ? start : at + separator!.length
    if (isEmptyNull && valueStart === end) slice.setValue(null)
    else slice.setValue(bytes, valueStart, end)
    return slice
  }
}

/** `indexOf` would search beyond the end of the line. */
function positionOf(separator: Buffer, bytes: Buffer, start: number, end: number): number {
  for (let at = start; at + separator.length <= end; at++) {
    let matched = 0
    while (matched < separator.length && bytes[at + matched] === separator[matched]) matched++
    if (matched === separator.length) return at
  }
  return -1
}
