/** Converts a line to a record. A line of text stays in its buffer. */
import { RecordSlice } from '@kavka/client'
import { headersOf, InvalidInput, recordParser } from '../record-input.ts'
import type { InputOptions } from '../record-input.ts'

/** The result is valid until the next call. It is null for a line without a record. */
export type LineConverter = (bytes: Buffer, start: number, end: number) => RecordSlice | InvalidInput | null

/** Changes the record in place. Returns the reason if it is invalid. */
export type Transform = (record: RecordSlice) => string | null

export interface Destination {
  readonly topic: string
  /** Null while the topic is unknown. */
  readonly partitionCount: () => number | null
  /** Applied to each record. */
  readonly transform: Transform | null
}

export function lineConverter(options: InputOptions, destination: Destination): LineConverter {
  const isParsed = options.inputFormat === 'json' || options.tombstone === true
  const convert = isParsed ? parsingConverter(options, destination) : textConverter(options)
  const { transform } = destination
  if (transform === null) return convert
  return (bytes, start, end) => {
    const record = convert(bytes, start, end)
    const error = record instanceof RecordSlice ? transform(record) : null
    return error === null ? record : new InvalidInput(error)
  }
}

function parsingConverter(options: InputOptions, { topic, partitionCount }: Destination): LineConverter {
  const parse = recordParser(topic, options, partitionCount)
  const slice = new RecordSlice()
  return (bytes, start, end) => {
    const parsed = parse(bytes.subarray(start, end))
    return parsed === null || parsed instanceof InvalidInput ? parsed : slice.set(parsed)
  }
}

function textConverter(options: InputOptions): LineConverter {
  const separator = options.keySeparator === undefined ? null : Buffer.from(options.keySeparator)
  const sharedKey = options.key === undefined ? null : Buffer.from(options.key)
  const isEmptyNull = options.emptyAsNull === true
  const slice = new RecordSlice()
  const headers = headersOf(options)
  slice.partition = options.partition
  return (bytes, start, end) => {
    // A transform can remove headers from the previous record.
    slice.headers = headers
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
