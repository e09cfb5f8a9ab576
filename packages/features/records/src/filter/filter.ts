/** Evaluates a parsed filter. Each term makes one pass over a record, and JSON is parsed only when a term needs it. */
import { isUtf8 } from 'node:buffer'
import type { ConsumerRecord } from '@kavka/client'
import { integerOf, isBinaryText } from '../binary.ts'
import type { DecodedRecord } from '../codecs/record-decoder.ts'
import { comparatorOf } from './filter-order.ts'
import type { Comparison, Field, Filter, Operator } from './filter-syntax.ts'

type Filtered = Pick<ConsumerRecord, 'key' | 'value' | 'headers' | 'partition' | 'offset' | 'timestamp'> &
  Partial<Pick<DecodedRecord, 'decodedKey' | 'decodedValue'>>
type Documents = Map<Buffer, unknown>
type Test = (record: Filtered, documents: Documents) => boolean
export type RecordPredicate = (record: Filtered) => boolean

/** A double holds 15 digits exactly. */
const LONG_NUMBER = /\d[\d.]{15}/
/** Longer binary data is searched as text only. */
const HEX_BYTES_MAX = 64

export function predicateOf(filter: Filter): RecordPredicate {
  const test = compile(filter)
  const documents: Documents = new Map()
  return (record) => {
    if (documents.size > 0) documents.clear()
    const [key, value] = [record.decodedKey?.json ?? null, record.decodedValue?.json ?? null]
    if (key === null && value === null) return test(record, documents)
    const parts = {
      key: key === null ? record.key : Buffer.from(key),
      value: value === null ? record.value : Buffer.from(value),
    }
    return test({ ...record, ...parts }, documents)
  }
}

function compile(filter: Filter): Test {
  if (filter.kind === 'comparison') return compileComparison(filter)
  if (filter.kind === 'not') {
    const part = compile(filter.part)
    return (record, documents) => !part(record, documents)
  }
  if (filter.kind === 'text') {
    const needle = Buffer.from(filter.text)
    const has = (bytes: Buffer | null): boolean => bytes?.includes(needle) ?? false
    return ({ key, value, headers }) =>
      has(key) || has(value) || headers.some((header) => header.key.includes(filter.text) || has(header.value))
  }
  const parts = filter.parts.map(compile)
  return filter.kind === 'and'
    ? (record, documents) => parts.every((part) => part(record, documents))
    : (record, documents) => parts.some((part) => part(record, documents))
}

function compileComparison({ field, operator, operand, isQuoted }: Comparison): Test {
  const orderOf = operand === null ? null : comparatorOf(operand, isQuoted)
  const holds = (text: string | null): boolean => {
    if (text === null || operand === null) return text === operand
    if (operator === 'contains') return text.includes(operand)
    const order = orderOf!(text)
    return order !== null && isOrdered(order, operator)
  }
  const readsBinary = operand !== null && /^(-?\d+|0x[\da-f]*)$/.test(operand)
  const textsOfBytes = readsBinary
    ? (bytes: Buffer) => binaryTexts(bytes, operand)
    : (bytes: Buffer) => [bytes.toString()]
  // `!=` negates `=`, so it also matches records that lack the field.
  return (record, documents) => textsOf(field, record, documents, textsOfBytes).some(holds) !== (operator === '!=')
}

function isOrdered(order: number, operator: Operator): boolean {
  if (order < 0) return operator === '<' || operator === '<='
  if (order > 0) return operator === '>' || operator === '>='
  return operator !== '<' && operator !== '>'
}

/** Binary data is compared in the form in which the console shows it: as an integer, or in hex after `0x`. */
function binaryTexts(bytes: Buffer, operand: string): readonly string[] {
  const text = bytes.toString()
  if (bytes.length > HEX_BYTES_MAX || (isUtf8(bytes) && !isBinaryText(text))) return [text]
  return [operand.startsWith('0x') ? `0x${bytes.toString('hex')}` : (integerOf(bytes) ?? text)]
}

/** Empty if the record lacks the field. A header can occur several times. */
function textsOf(
  field: Field,
  record: Filtered,
  documents: Documents,
  textsOfBytes: (bytes: Buffer) => readonly string[],
): readonly (string | null)[] {
  if (field.kind === 'header')
    return record.headers
      .filter(({ key }) => key === field.name)
      .flatMap(({ value }): readonly (string | null)[] => (value === null ? [null] : textsOfBytes(value)))
  if (!('path' in field)) return [String(record[field.kind])]
  const bytes = record[field.kind]
  if (field.path.length === 0) return bytes === null ? [null] : textsOfBytes(bytes)
  if (bytes === null) return []
  if (!documents.has(bytes)) documents.set(bytes, parseExactly(bytes.toString()))
  let node = documents.get(bytes)
  for (const step of field.path) {
    if (typeof node !== 'object' || node === null || !Object.hasOwn(node, step)) return []
    node = (node as Record<string, unknown>)[step]
  }
  return node === null ? [null] : jsonText(node)
}

function jsonText(node: unknown): readonly string[] {
  try {
    return [typeof node === 'string' ? node : JSON.stringify(node)]
  } catch {
    // The document is nested too deeply to serialize.
    return []
  }
}

/** Numbers that a double would round become their source text. Undefined if the text is not JSON. */
function parseExactly(text: string): unknown {
  if (!/^\s*[[{]/.test(text)) return undefined
  try {
    return LONG_NUMBER.test(text) ? JSON.parse(text, keepLongNumber) : JSON.parse(text)
  } catch {
    return undefined
  }
}

function keepLongNumber(_key: string, value: unknown, { source = '' }: { readonly source?: string }): unknown {
  return typeof value === 'number' && LONG_NUMBER.test(source) ? source : value
}
