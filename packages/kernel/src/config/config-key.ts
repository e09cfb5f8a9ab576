import { failure, success } from '../result.ts'
import type { Result } from '../result.ts'
import { commaList } from './comma-list.ts'

/** Value types as reported by DescribeConfigs. */
export type ConfigType = 'BOOLEAN' | 'STRING' | 'INT' | 'SHORT' | 'LONG' | 'DOUBLE' | 'LIST' | 'CLASS' | 'PASSWORD'

/** A `read-only` setting needs a restart. The other scopes are dynamic. */
export type ConfigScope = 'read-only' | 'per-broker' | 'cluster-wide' | 'topic' | 'group'

export type ConfigImportance = 'HIGH' | 'MEDIUM' | 'LOW'

/**
 * The declaration of a configuration key, which drives parsing, validation and DescribeConfigs. `T` is the parsed type.
 * The text form is Kafka's.
 */
export interface ConfigKey<T> {
  /** Kafka's name, with dots. */
  readonly name: string
  readonly type: ConfigType
  /** Undefined if the key is required. */
  readonly default: T | undefined
  /** Describes the valid values in error messages. Empty if every value is valid. */
  readonly allowed: string
  readonly importance: ConfigImportance
  readonly scope: ConfigScope
  readonly doc: string
  /**
   * `words` means free text, in which ` #` can be part of the value. In other values, ` #` starts a trailing comment,
   * although Java would keep the comment in the value.
   */
  readonly holds: 'value' | 'words' | 'path'
  /**
   * Applies stricter validation to new values. Values that are already stored are still parsed. Returns the error, or
   * null if the value is valid.
   */
  refusal(text: string): string | null
  /** Parses and validates the text. Errors use the wording of Kafka's validators. */
  parse(text: string): Result<T, string>
  /** The text form that DescribeConfigs shows; null for an unset value. */
  format(value: T): string | null
}

/** The fields of a declaration other than name and type. */
export interface ConfigKeySpec<T> {
  readonly default?: T
  readonly importance?: ConfigImportance
  readonly scope?: ConfigScope
  readonly doc: string
  readonly refusal?: ConfigKey<T>['refusal']
  /** Default: `value`. */
  readonly holds?: ConfigKey<T>['holds']
}

interface NumberSpec<T> extends ConfigKeySpec<T> {
  readonly min?: number
  readonly max?: number
  /** Rejects 0. A user who writes 0 probably means unlimited (-1) and would get the opposite. */
  readonly zero?: 'refused'
}

/** Kafka's Long.MAX_VALUE, meaning unlimited. Stored as the largest safe integer and printed as in Kafka. */
export const LONG_MAX = Number.MAX_SAFE_INTEGER
const LONG_MAX_TEXT = '9223372036854775807'
const INT_MAX = 2 ** 31 - 1

export function int(name: string, spec: NumberSpec<number>): ConfigKey<number> {
  return integerKey(name, 'INT', INT_MAX, spec)
}

export function short(name: string, spec: NumberSpec<number>): ConfigKey<number> {
  return integerKey(name, 'SHORT', 32767, spec)
}

export function long(name: string, spec: NumberSpec<number>): ConfigKey<number> {
  return integerKey(name, 'LONG', LONG_MAX, spec)
}

/** An optional number. If it is unset, another key applies. */
export function optionalLong(name: string, spec: NumberSpec<number | null>): ConfigKey<number | null> {
  return optional(integerKey(name, 'LONG', LONG_MAX, { ...spec, default: 0 }), spec)
}

export function optionalInt(name: string, spec: NumberSpec<number | null>): ConfigKey<number | null> {
  return optional(integerKey(name, 'INT', INT_MAX, { ...spec, default: 0 }), spec)
}

export function double(name: string, spec: NumberSpec<number>): ConfigKey<number> {
  const range = rangeText(spec.min, spec.max)
  return key(name, 'DOUBLE', spec, range, formatDouble, (text) => {
    const value = /^\s*($|0[xob])/i.test(text) ? Number.NaN : Number(text)
    if (Number.isNaN(value)) return failure('Not a number of type DOUBLE')
    return withinRange(value, spec.min, spec.max) ? success(value) : failure(rangeProblem(value, spec.min, spec.max))
  })
}

export function boolean(name: string, spec: ConfigKeySpec<boolean>): ConfigKey<boolean> {
  return key(name, 'BOOLEAN', spec, 'true or false', String, (text) => {
    const word = text.trim().toLowerCase()
    if (word === 'true' || word === 'false') return success(word === 'true')
    return failure('Expected value to be either true or false')
  })
}

export function optionalBoolean(name: string, spec: ConfigKeySpec<boolean | null>): ConfigKey<boolean | null> {
  return optional(boolean(name, { ...spec, default: false }), spec)
}

export function string(name: string, spec: ConfigKeySpec<string>): ConfigKey<string> {
  return key(name, 'STRING', spec, '', asIs, (text) => success(text.trim()))
}

export function optionalString(name: string, spec: ConfigKeySpec<string | null>): ConfigKey<string | null> {
  return key(name, 'STRING', spec, '', asIs, (text) => success(text.trim() === '' ? null : text.trim()))
}

/** A Java class name. The class is never loaded, but its name can select a built-in implementation. */
export function className(name: string, spec: ConfigKeySpec<string | null>): ConfigKey<string | null> {
  return { ...optionalString(name, { default: null, ...spec }), type: 'CLASS' }
}

/** A secret that is never displayed. It can contain any character, and whitespace is significant. */
export function password(name: string, spec: ConfigKeySpec<string | null>): ConfigKey<string | null> {
  return key(name, 'PASSWORD', { default: null, holds: 'words', ...spec }, '', asIs, (text) =>
    success(text === '' ? null : text),
  )
}

/** An enumeration. Stored values are parsed case-insensitively, but new values must use Kafka's spelling. */
export function oneOf<T extends string>(name: string, words: readonly T[], spec: ConfigKeySpec<T>): ConfigKey<T> {
  const allowed = `one of ${words.join(', ')}`
  const refusal = (text: string): string | null =>
    (words as readonly string[]).includes(text.trim()) ? null : `String must be one of: ${words.join(', ')}`
  return key(name, 'STRING', { ...spec, refusal }, allowed, asIs, (text) => {
    const found = words.find((word) => word.toLowerCase() === text.trim().toLowerCase())
    return found === undefined ? failure(`String must be one of: ${words.join(', ')}`) : success(found)
  })
}

interface ListSpec<T extends string> extends ConfigKeySpec<readonly T[]> {
  /** The valid elements. If absent, every element is valid. */
  readonly of?: readonly T[]
  readonly nonEmpty?: boolean
  /** How duplicate elements are handled. By default the list is rejected. */
  readonly repeated?: 'dropped' | 'kept'
}

/** A comma-separated list. */
export function list<T extends string = string>(name: string, spec: ListSpec<T>): ConfigKey<readonly T[]> {
  const allowed = spec.of === undefined ? '' : `a list of ${spec.of.join(', ')}`
  return key(name, 'LIST', spec, allowed, String, (text) => {
    const items = commaList(text)
    const invalidItem = items.find((item) => spec.of !== undefined && !spec.of.includes(item as T))
    if (invalidItem !== undefined) return failure(`String must be one of: ${spec.of?.join(', ') ?? ''}`)
    if (spec.repeated === 'dropped') return success([...new Set(items)] as T[])
    if (spec.repeated === undefined && new Set(items).size !== items.length)
      return failure('Configuration contains a duplicate value')
    if (items.length === 0 && spec.nonEmpty === true) return failure('Configuration must not be empty')
    return success(items as T[])
  })
}

function integerKey(
  name: string,
  type: 'INT' | 'SHORT' | 'LONG',
  typeMax: number,
  spec: NumberSpec<number>,
): ConfigKey<number> {
  const range = rangeText(spec.min, spec.max)
  return key(name, type, spec, range, formatInteger, (text) => {
    const trimmed = text.trim()
    if (!/^[+-]?\d+$/.test(trimmed)) return failure(`Not a number of type ${type}`)
    const value = type === 'LONG' ? longOf(trimmed) : Number(trimmed)
    if (Math.abs(value) > typeMax) return failure(`Not a number of type ${type}`)
    if (value === 0 && spec.zero === 'refused') return failure('Value must be unlimited (-1) or at least 1')
    return withinRange(value, spec.min, spec.max) ? success(value) : failure(rangeProblem(value, spec.min, spec.max))
  })
}

/** A LONG above the largest safe integer exceeds every practical limit, so it is treated as unlimited. */
function longOf(text: string): number {
  const value = BigInt(text)
  return value >= BigInt(LONG_MAX) && value <= BigInt(LONG_MAX_TEXT) ? LONG_MAX : Number(value)
}

function optional<T>(inner: ConfigKey<T>, spec: ConfigKeySpec<T | null>): ConfigKey<T | null> {
  return {
    ...inner,
    default: spec.default === undefined ? null : spec.default,
    parse: (text) => (text.trim() === '' ? success(null) : inner.parse(text)),
    format: (value) => (value === null ? null : inner.format(value)),
  }
}

/** Declares a key with a custom parser. The functions above cover the common types. */
export function key<T>(
  name: string,
  type: ConfigType,
  spec: ConfigKeySpec<T>,
  allowed: string,
  format: (value: T) => string | null,
  parse: (text: string) => Result<T, string>,
): ConfigKey<T> {
  const { importance = 'MEDIUM', scope = 'read-only', holds = 'value', doc, refusal = () => null } = spec
  return { name, type, default: spec.default, allowed, importance, scope, doc, holds, refusal, parse, format }
}

function asIs(value: string | null): string | null {
  return value
}

function formatInteger(value: number): string {
  return value === LONG_MAX ? LONG_MAX_TEXT : String(value)
}

/** Formats a double as Java does: `0.5`, `1.0`, `1.7976931348623157E308`. */
function formatDouble(value: number): string {
  if (value === 0 || (Math.abs(value) >= 1e-3 && Math.abs(value) < 1e7))
    return Number.isInteger(value) ? `${value}.0` : String(value)
  const [digits, exponent] = value.toExponential().split('e') as [string, string]
  return `${digits.includes('.') ? digits : `${digits}.0`}E${Number(exponent)}`
}

function withinRange(value: number, min = -Infinity, max = Infinity): boolean {
  return value >= min && value <= max
}

function rangeProblem(value: number, min = -Infinity, max = Infinity): string {
  return value < min ? `Value must be at least ${min}` : `Value must be no more than ${max}`
}

function rangeText(min: number | undefined, max: number | undefined): string {
  if (min === undefined && max === undefined) return ''
  if (max === undefined) return `at least ${min}`
  if (min === undefined) return `at most ${max}`
  return `between ${min} and ${max}`
}
