/**
 * The readable JSON form of Avro's logical types: decimals as numbers, dates and times in ISO 8601, UUIDs as text. As
 * the specification requires, an unknown or invalid logical type is treated as its underlying type.
 */
import { exactNumber, isNumber, isObject, JsonNumber, keysOf, memberOf } from '../json/json-value.ts'
import type { Datum } from '../json/json-value.ts'
import type { AvroType } from './avro-type.ts'

/** An `int` or `long` is a bigint, and `bytes` or `fixed` is a Buffer. */
type Underlying = bigint | Buffer

export interface LogicalType {
  /** The accepted input, for error messages. */
  readonly expected: string
  /** Returns JSON text, or null if the value has no readable form, such as a date after the year 9999. */
  print(value: Underlying): string | null
  /** Returns the value in Avro's JSON encoding, or null if it is not valid. Values are never rounded. */
  parse(value: Datum): Datum | null
}

/** Printing takes quadratic time in the number of digits. */
const DECIMAL_DIGITS_MAX = 1_000
const DECIMAL_BYTES_MAX = 512
const DAY_SECONDS = 86_400n
/** The years 0000 to 9999. */
const [EPOCH_SECONDS_MIN, EPOCH_SECONDS_MAX] = [-62_167_219_200n, 253_402_300_799n]
const FRACTION_DIGITS = { millis: 3, micros: 6, nanos: 9 } as const
const DATE_TIME = /^(\d{4}-\d\d-\d\d)T(\d\d:\d\d)(:\d\d)?(?:\.(\d{1,9}))?(Z|[+-](?:[01]\d|2[0-3]):[0-5]\d)?$/
const DURATION_PARTS = ['months', 'days', 'milliseconds'] as const

const known = new WeakMap<AvroType, LogicalType | null>()

export function logicalTypeOf(type: AvroType): LogicalType | null {
  if (type.kind === 'union' || !type.properties.has('logicalType')) return null
  if (!known.has(type)) known.set(type, describe(type))
  return known.get(type)!
}

function describe(type: Exclude<AvroType, { kind: 'union' }>): LogicalType | null {
  const name = type.properties.get('logicalType')
  if (typeof name !== 'string') return null
  const size = type.kind === 'fixed' ? type.size : null
  if (name === 'decimal' && (type.kind === 'bytes' || size !== null)) {
    const [precision, scale] = ['precision', 'scale'].map((key) => {
      const value = type.properties.get(key)
      return value instanceof JsonNumber ? value.value : Number(value ?? 0)
    }) as [number, number]
    const isValid = Number.isInteger(precision) && Number.isInteger(scale) && scale >= 0 && scale <= precision
    return isValid && precision > 0 && scale <= DECIMAL_DIGITS_MAX ? decimal(precision, scale, size) : null
  }
  if (name === 'big-decimal' && type.kind === 'bytes') return BIG_DECIMAL
  if (name === 'uuid' && size === 16) return UUID
  if (name === 'duration' && size === 12) return DURATION
  if (name === 'date' && type.kind === 'int') return DATE
  if (name === 'time-millis' && type.kind === 'int') return timeOfDay(3)
  if (name === 'time-micros' && type.kind === 'long') return timeOfDay(6)
  const [, local, unit] = /^(local-)?timestamp-(millis|micros|nanos)$/.exec(name) ?? []
  if (unit === undefined || type.kind !== 'long') return null
  return timestamp(FRACTION_DIGITS[unit as keyof typeof FRACTION_DIGITS], local === undefined ? 'Z' : '')
}

function decimal(precision: number, scale: number, size: number | null): LogicalType {
  return {
    expected: `a decimal with at most ${precision - scale} digits before the point and ${scale} after it`,
    print: (bytes) => decimalText(bytes as Buffer, scale),
    parse(value) {
      const number = decimalIn(value)
      if (number === null) return null
      const factor = 10n ** BigInt(Math.abs(scale - number.scale))
      if (number.scale > scale && number.unscaled % factor !== 0n) return null
      const unscaled = number.scale > scale ? number.unscaled / factor : number.unscaled * factor
      if (String(unscaled).replace('-', '').length > precision) return null
      const bytes = twosComplement(unscaled).toString('latin1')
      if (size === null) return bytes
      return bytes.length > size || size > DECIMAL_BYTES_MAX
        ? null
        : bytes.padStart(size, unscaled < 0n ? '\xff' : '\0')
    },
  }
}

/** The bytes hold the unscaled value as Avro `bytes`, followed by the scale as an Avro `int`. */
const BIG_DECIMAL: LogicalType = {
  expected: 'a decimal',
  print(value) {
    const bytes = value as Buffer
    const length = shortVarint(bytes, 0)
    const scale = length === null || length.value < 0 ? null : shortVarint(bytes, length.end + length.value)
    if (scale?.end !== bytes.length || Math.abs(scale.value) > DECIMAL_DIGITS_MAX) return null
    return decimalText(bytes.subarray(length!.end, length!.end + length!.value), scale.value)
  },
  parse(value) {
    const number = decimalIn(value)
    if (number === null) return null
    const bytes = twosComplement(number.unscaled)
    return Buffer.concat([varintBytes(bytes.length), bytes, varintBytes(number.scale)]).toString('latin1')
  },
}

/** Reads at most two bytes, which covers the limits of decimals. */
function shortVarint(bytes: Buffer, at: number): { readonly value: number; readonly end: number } | null {
  const [first = 0x80, second = 0x80] = [bytes[at], bytes[at + 1]]
  if (first >= 0x80 && second >= 0x80) return null
  const zigzag = first < 0x80 ? first : (first & 0x7f) | (second << 7)
  return { value: (zigzag >> 1) ^ -(zigzag & 1), end: at + (first < 0x80 ? 1 : 2) }
}

function varintBytes(value: number): Buffer {
  const zigzag = (value << 1) ^ (value >> 31)
  return Buffer.from(zigzag < 0x80 ? [zigzag] : [(zigzag & 0x7f) | 0x80, zigzag >> 7])
}

function decimalText(bytes: Buffer, scale: number): string | null {
  if (bytes.length === 0 || bytes.length > DECIMAL_BYTES_MAX) return null
  const unscaled = BigInt.asIntN(8 * bytes.length, BigInt(`0x${bytes.toString('hex')}`))
  if (scale <= 0) return String(unscaled * 10n ** BigInt(-scale))
  const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, '0')
  return `${unscaled < 0n ? '-' : ''}${digits.slice(0, -scale)}.${digits.slice(-scale)}`
}

function decimalIn(value: Datum): { readonly unscaled: bigint; readonly scale: number } | null {
  const text = isNumber(value) ? exactNumber(value).text : value
  if (typeof text !== 'string' || text.length > DECIMAL_DIGITS_MAX) return null
  const [, whole, fraction = '', exponent = '0'] = /^(-?\d+)(?:\.(\d+))?(?:e([+-]?\d{1,3}))?$/i.exec(text) ?? []
  return whole === undefined ? null : { unscaled: BigInt(whole + fraction), scale: fraction.length - Number(exponent) }
}

/** The shortest big-endian form. */
function twosComplement(value: bigint): Buffer {
  const size = ((value < 0n ? ~value : value).toString(2).length >> 3) + 1
  const hex = BigInt.asUintN(8 * size, value).toString(16)
  return Buffer.from(hex.padStart(2 * size, '0'), 'hex')
}

const UUID: LogicalType = {
  expected: 'a UUID',
  print: (bytes) => `"${(bytes as Buffer).toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')}"`,
  parse: (value) =>
    typeof value === 'string' && /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(value)
      ? Buffer.from(value.replaceAll('-', ''), 'hex').toString('latin1')
      : null,
}

const DURATION: LogicalType = {
  expected: 'a duration such as {"months":0,"days":1,"milliseconds":0}',
  print: (bytes) =>
    `{${DURATION_PARTS.map((name, index) => `"${name}":${(bytes as Buffer).readUInt32LE(4 * index)}`).join(',')}}`,
  parse(value) {
    if (!isObject(value)) return null
    const bytes = Buffer.alloc(12)
    for (const [index, name] of DURATION_PARTS.entries()) {
      const part = memberOf(value, name)
      const count = isNumber(part) ? exactNumber(part).value : -1
      if (count !== count >>> 0) return null
      bytes.writeUInt32LE(count, 4 * index)
    }
    return keysOf(value).length === DURATION_PARTS.length ? bytes.toString('latin1') : null
  },
}

/** Dates and times are also accepted as the underlying number. */
function temporal(expected: string, print: (value: bigint) => string | null, parse: (text: string) => bigint | null) {
  return {
    expected,
    print: (value) => {
      const text = print(value as bigint)
      return text === null ? null : `"${text}"`
    },
    parse: (value) => {
      if (isNumber(value)) return value
      const number = typeof value === 'string' ? parse(value) : null
      return number === null ? null : new JsonNumber(String(number))
    },
  } satisfies LogicalType
}

const DATE = temporal(
  'a date such as "2026-12-31"',
  (days) => dateTimeText(days * DAY_SECONDS, 0)?.slice(0, 10) ?? null,
  (text) => {
    const seconds = dateTimeIn(`${text}T00:00`, 0, false)
    return seconds === null ? null : seconds / DAY_SECONDS
  },
)

function timeOfDay(digits: number): LogicalType {
  const day = DAY_SECONDS * 10n ** BigInt(digits)
  return temporal(
    `a time such as "12:00:00.${'0'.repeat(digits)}"`,
    (value) => (value < 0n || value >= day ? null : dateTimeText(value, digits)!.slice(11)),
    (text) => dateTimeIn(`1970-01-01T${text}`, digits, false),
  )
}

function timestamp(digits: number, zone: 'Z' | ''): LogicalType {
  return temporal(
    `a timestamp such as "2026-12-31T12:00:00.${'0'.repeat(digits)}${zone}"`,
    (value) => dateTimeText(value, digits)?.concat(zone) ?? null,
    (text) => dateTimeIn(text, digits, zone === 'Z'),
  )
}

/** `value` counts units of 10^-digits seconds since the epoch. */
function dateTimeText(value: bigint, digits: number): string | null {
  const unit = 10n ** BigInt(digits)
  const fraction = ((value % unit) + unit) % unit
  const seconds = (value - fraction) / unit
  if (seconds < EPOCH_SECONDS_MIN || seconds > EPOCH_SECONDS_MAX) return null
  return `${new Date(Number(seconds) * 1_000).toISOString().slice(0, 20)}${String(fraction).padStart(digits, '0')}`
}

function dateTimeIn(text: string, digits: number, hasZone: boolean): bigint | null {
  const [, date, time, second = ':00', fraction = '', zone] = DATE_TIME.exec(text) ?? []
  if (date === undefined || (zone !== undefined) !== hasZone || /[^0]/.test(fraction.slice(digits))) return null
  const local = `${date}T${time}${second}`
  // Date.parse turns 30 February into a day in March.
  if (new Date(`${local}Z`).toJSON()?.startsWith(local) !== true) return null
  const seconds = BigInt(Date.parse(local + (zone ?? 'Z')) / 1_000)
  return seconds * 10n ** BigInt(digits) + BigInt(fraction.slice(0, digits).padEnd(digits, '0'))
}
