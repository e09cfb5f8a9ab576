/** Evaluates a parsed filter. Each term makes one pass over a record, and JSON is parsed only when a term needs it. */
import { isUtf8 } from 'node:buffer'
import type { ConsumerRecord } from '@kavka/client'
import { integerOf, isBinaryText } from '../binary.ts'
import type { DecodedRecord } from '../codecs/record-decoder.ts'
import { comparatorOf } from './filter-order.ts'
import type { Comparison, Filter, Operator } from './filter-syntax.ts'

type Filtered = Pick<ConsumerRecord, 'key' | 'value' | 'headers' | 'partition' | 'offset' | 'timestamp'> &
  Partial<Pick<DecodedRecord, 'decodedKey' | 'decodedValue'>>
type Test = (record: Filtered) => boolean
type Part = 'key' | 'value'
export type RecordPredicate = (record: Filtered) => boolean

/** A double holds 15 digits exactly. */
const LONG_NUMBER = /\d[\d.]{15}/
/** Longer binary data is searched as text only. */
const HEX_BYTES_MAX = 64

const UNPARSED = Symbol('unparsed')

/** The text and the JSON document of the current key or value. The terms of a filter share them. */
class PartCache {
  readonly #part: Part
  #text: string | null = null
  #document: unknown = UNPARSED

  constructor(part: Part) {
    this.#part = part
  }

  clear(): void {
    this.#text = null
    this.#document = UNPARSED
  }

  /** The JSON text if the part was decoded, or else its bytes. */
  contentOf(record: Filtered): string | Buffer | null {
    if (this.#part === 'key') return record.decodedKey?.json ?? record.key
    return record.decodedValue?.json ?? record.value
  }

  textOf(content: string | Buffer): string {
    return typeof content === 'string' ? content : (this.#text ??= content.toString())
  }

  documentOf(text: string): unknown {
    if (this.#document === UNPARSED) this.#document = parseExactly(text)
    return this.#document
  }
}

type Parts = Readonly<Record<Part, PartCache>>

export function predicateOf(filter: Filter): RecordPredicate {
  const parts = { key: new PartCache('key'), value: new PartCache('value') }
  const test = compile(filter, parts)
  return (record) => {
    parts.key.clear()
    parts.value.clear()
    return test(record)
  }
}

function compile(filter: Filter, parts: Parts): Test {
  if (filter.kind === 'text') return compileText(filter.text, parts)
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

function compileText(text: string, parts: Parts): Test {
  const needle = Buffer.from(text)
  const has = (content: string | Buffer | null): boolean =>
    typeof content === 'string' ? content.includes(text) : (content?.includes(needle) ?? false)
  const isInHeader = ({ key, value }: Filtered['headers'][number]): boolean => key.includes(text) || has(value)
  return (record) =>
    has(parts.key.contentOf(record)) || has(parts.value.contentOf(record)) || record.headers.some(isInHeader)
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
  const [part, { path }] = [parts[field.kind], field]
  if (path.length === 0) return (record) => holdsFor(part.contentOf(record))
  const needle = verbatimOperand(operator, operand)
  return (record) => {
    const content = part.contentOf(record)
    if (content === null) return false
    const json = part.textOf(content)
    if (needle !== null && !json.includes(needle) && !json.includes('\\')) return false
    const text = textAt(part.documentOf(json), path)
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

/** Undefined if the document lacks the field. */
function textAt(document: unknown, path: readonly string[]): string | null | undefined {
  let node = document
  for (const step of path) {
    if (typeof node !== 'object' || node === null || !Object.hasOwn(node, step)) return undefined
    node = (node as Record<string, unknown>)[step]
  }
  if (node === null || typeof node === 'string') return node
  try {
    return JSON.stringify(node)
  } catch {
    // The document is nested too deeply to serialize.
    return undefined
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
