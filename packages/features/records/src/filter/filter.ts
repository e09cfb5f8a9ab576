/** Evaluates a parsed filter. Each term makes one pass over a record, and JSON is parsed only when a term needs it. */
import { isUtf8 } from 'node:buffer'
import type { ConsumerRecord } from '@kavka/client'
import { integerOf, isBinaryText } from '../binary.ts'
import type { DecodedRecord } from '../codecs/record-decoder.ts'
import { JsonFields } from './filter-fields.ts'
import { comparatorOf } from './filter-order.ts'
import type { Comparison, Filter, Operator } from './filter-syntax.ts'

type Filtered = Pick<ConsumerRecord, 'key' | 'value' | 'headers' | 'partition' | 'offset' | 'timestamp'> &
  Partial<Pick<DecodedRecord, 'decodedKey' | 'decodedValue'>>
type Test = (record: Filtered) => boolean
type Part = 'key' | 'value'
export type RecordPredicate = (record: Filtered) => boolean

/** Longer binary data is searched as text only. */
const HEX_BYTES_MAX = 64

type Parts = Readonly<Record<Part, JsonFields>>

/** The JSON text if the part was decoded, or else its bytes. */
function contentOf(record: Filtered, part: Part): string | Buffer | null {
  if (part === 'key') return record.decodedKey?.json ?? record.key
  return record.decodedValue?.json ?? record.value
}

export function predicateOf(filter: Filter): RecordPredicate {
  const parts = { key: new JsonFields(), value: new JsonFields() }
  const test = compile(filter, parts)
  return (record) => {
    parts.key.clear()
    parts.value.clear()
    return test(record)
  }
}

function compile(filter: Filter, parts: Parts): Test {
  if (filter.kind === 'text') return compileText(filter.text)
  if (filter.kind === 'comparison') {
    const test = compileComparison(filter, parts)
    // `!=` negates `=`, so it also matches records that lack the field.
    return filter.operator === '!=' ? (record) => !test(record) : test
  }
  if (filter.kind === 'not') {
    const test = compile(filter.part, parts)
    return (record) => !test(record)
  }
  const tests = filter.parts.map((part) => compile(part, parts))
  const decisive = filter.kind === 'or'
  return (record) => {
    for (const test of tests) if (test(record) === decisive) return decisive
    return !decisive
  }
}

function compileText(text: string): Test {
  const needle = Buffer.from(text)
  const has = (content: string | Buffer | null): boolean =>
    typeof content === 'string' ? content.includes(text) : (content?.includes(needle) ?? false)
  const isInHeader = ({ key, value }: Filtered['headers'][number]): boolean => key.includes(text) || has(value)
  return (record) => has(contentOf(record, 'key')) || has(contentOf(record, 'value')) || record.headers.some(isInHeader)
}

/** The test is false if the record lacks the field. It treats `!=` as `=`. */
function compileComparison({ field, operator, operand, isQuoted }: Comparison, parts: Parts): Test {
  const orderOf = operand === null ? null : comparatorOf(operand, isQuoted)
  const holds = (text: string | null): boolean => {
    if (text === null || operand === null) return text === operand
    if (operator === 'contains') return text.includes(operand)
    const order = orderOf!(text)
    return order !== null && isOrdered(order, operator)
  }
  const readsBinary = operand !== null && /^(-?\d+|0x[\da-f]*)$/.test(operand)
  const holdsFor = (content: string | Buffer | null): boolean => {
    if (content === null || typeof content === 'string') return holds(content)
    return holds(readsBinary ? binaryText(content, operand) : content.toString())
  }
  if (field.kind === 'header') {
    // A header can occur several times.
    const isMatch = ({ key, value }: Filtered['headers'][number]): boolean => key === field.name && holdsFor(value)
    return ({ headers }) => headers.some(isMatch)
  }
  if (!('path' in field)) return (record) => holds(String(record[field.kind]))
  const { kind, path } = field
  if (path.length === 0) return (record) => holdsFor(contentOf(record, kind))
  const fields = parts[kind]
  const read = fields.readerOf(path)
  const needle = verbatimOperand(operator, operand)
  return (record) => {
    const content = contentOf(record, kind)
    if (content === null) return false
    if (needle !== null) {
      const json = fields.textOf(content)
      if (!json.includes(needle) && !json.includes('\\')) return false
    }
    const text = read(content)
    return text !== undefined && holds(text)
  }
}

/**
 * The operand, if JSON without escapes must contain it to match. That excludes an operand that spans tokens or can be
 * part of a number or a time, because those have many spellings. A number beyond a double's range reads as `null`.
 */
function verbatimOperand(operator: Operator, operand: string | null): string | null {
  if (operand === null || /[[\]{},:"]|^[-+.\de]*$/.test(operand) || 'null'.includes(operand)) return null
  if (operator === 'contains') return operand
  return (operator === '=' || operator === '!=') && !/^[-+.\d]/.test(operand) ? operand : null
}

function isOrdered(order: number, operator: Operator): boolean {
  if (order < 0) return operator === '<' || operator === '<='
  if (order > 0) return operator === '>' || operator === '>='
  return operator !== '<' && operator !== '>'
}

/** Binary data is compared in the form in which the console shows it: as an integer, or in hex after `0x`. */
function binaryText(bytes: Buffer, operand: string): string {
  const text = bytes.toString()
  if (bytes.length > HEX_BYTES_MAX || (isUtf8(bytes) && !isBinaryText(text))) return text
  return operand.startsWith('0x') ? `0x${bytes.toString('hex')}` : (integerOf(bytes) ?? text)
}
