/** JSON values that keep the digits of numbers and the order of keys, both of which `JSON.parse` loses. */
import { excerpt } from '../rejection.ts'
import { isPauseDue, sortedBy, type Steps } from '../steps.ts'

export class JsonNumber {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }

  get value(): number {
    return Number(this.text)
  }

  /** True if the number is written without a fraction and an exponent. */
  get isIntegerLiteral(): boolean {
    return !/[.eE]/.test(this.text)
  }
}

export type JsonObject = Map<string, Json>
export type Json = null | boolean | string | JsonNumber | Json[] | JsonObject

export interface PrintOptions {
  readonly sortKeys?: boolean
  readonly number?: (number: JsonNumber) => string
}

/** Quotes a string as Java's Jackson does, with upper-case hexadecimal escapes. Canonical text depends on that. */
export function quoted(text: string): string {
  const json = JSON.stringify(text)
  if (!json.includes('\\u')) return json
  return json.replace(/\\(?:u(....)|.)/g, (escape, hex?: string) => (hex ? `\\u${hex.toUpperCase()}` : escape))
}

export function printJson(value: Json, options: PrintOptions = {}): string {
  if (typeof value === 'string') return quoted(value)
  if (value instanceof JsonNumber) return options.number?.(value) ?? value.text
  if (Array.isArray(value)) return `[${value.map((item) => printJson(item, options)).join(',')}]`
  if (!(value instanceof Map)) return String(value)
  const entries = [...value]
  if (options.sortKeys) entries.sort(([a], [b]) => (a < b ? -1 : 1))
  return `{${entries.map(([key, item]) => `${quoted(key)}:${printJson(item, options)}`).join(',')}}`
}

/** For the text of a schema. Payloads use `printJson`, which is faster. */
export function* printJsonInSteps(value: Json, options: PrintOptions = {}): Steps<string> {
  if (!isContainer(value)) return printJson(value, options)
  const isSorted = options.sortKeys && value instanceof Map && value.size > 1
  const members: string[] = []
  for (const [key, item] of isSorted ? yield* sortedBy([...value], ([name]) => name) : value.entries()) {
    const text = isContainer(item) ? yield* printJsonInSteps(item, options) : printJson(item, options)
    members.push(typeof key === 'string' ? `${quoted(key)}:${text}` : text)
    if (isPauseDue(1 + text.length / 1024)) yield
  }
  return value instanceof Map ? `{${members.join(',')}}` : `[${members.join(',')}]`
}

function isContainer(value: Json): value is JsonObject | Json[] {
  return value instanceof Map || Array.isArray(value)
}

/** Names a value in a message. Its cost does not depend on the size of the value. */
export function describeJson(value: Json | undefined): string {
  if (value === undefined) return 'nothing'
  if (Array.isArray(value)) return 'an array'
  if (value instanceof Map) return 'an object'
  if (typeof value === 'string') return JSON.stringify(excerpt(value, 40))
  return value instanceof JsonNumber ? excerpt(value.text, 40) : String(value)
}
