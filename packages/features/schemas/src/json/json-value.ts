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

/**
 * A value of a payload, from `parseJson` or from `JSON.parse`. A `number` stands for the literal that `String` returns
 * for it.
 */
export type Datum = null | boolean | string | number | JsonNumber | Datum[] | DatumObject
export type DatumObject = ReadonlyMap<string, Datum> | { readonly [key: string]: Datum }

export function isNumber(value: Datum | undefined): value is number | JsonNumber {
  return typeof value === 'number' || value instanceof JsonNumber
}

export function exactNumber(value: number | JsonNumber): JsonNumber {
  return typeof value === 'number' ? new JsonNumber(String(value)) : value
}

export function isObject(value: Datum | undefined): value is DatumObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof JsonNumber)
}

function isMap(object: DatumObject): object is ReadonlyMap<string, Datum> {
  return object instanceof Map
}

export function keysOf(object: DatumObject): string[] {
  return isMap(object) ? [...object.keys()] : Object.keys(object)
}

/** In the order of `keysOf`. */
export function valuesOf(object: DatumObject): Datum[] {
  return isMap(object) ? [...object.values()] : Object.values(object)
}

export function entriesOf(object: DatumObject): [string, Datum][] {
  return isMap(object) ? [...object] : Object.entries(object)
}

/** `key` is one of the object's keys. */
export function ownMember(object: DatumObject, key: string): Datum {
  return (isMap(object) ? object.get(key) : object[key]) as Datum
}

export function memberOf(object: DatumObject, key: string): Datum | undefined {
  if (isMap(object)) return object.get(key)
  return Object.hasOwn(object, key) ? object[key] : undefined
}

export interface PrintOptions {
  readonly sortKeys?: boolean
  readonly number?: (number: JsonNumber) => string
}

/** Quotes a string as Java's Jackson does, with upper-case hexadecimal escapes. Canonical text depends on that. */
export function quoted(text: string): string {
  return upperCaseEscapes(JSON.stringify(text))
}

export function upperCaseEscapes(json: string): string {
  if (!json.includes('\\u')) return json
  return json.replace(/\\(?:u(....)|.)/g, (escape, hex?: string) => (hex ? `\\u${hex.toUpperCase()}` : escape))
}

export function printJson(value: Datum, options: PrintOptions = {}): string {
  if (typeof value === 'string') return quoted(value)
  if (isNumber(value)) return options.number?.(exactNumber(value)) ?? exactNumber(value).text
  if (Array.isArray(value)) return `[${value.map((item) => printJson(item, options)).join(',')}]`
  if (!isObject(value)) return String(value)
  const entries = entriesOf(value)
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
export function describeJson(value: Datum | undefined): string {
  if (value === undefined) return 'nothing'
  if (Array.isArray(value)) return 'an array'
  if (isObject(value)) return 'an object'
  if (typeof value === 'string') return JSON.stringify(excerpt(value, 40))
  return value instanceof JsonNumber ? excerpt(value.text, 40) : String(value)
}
