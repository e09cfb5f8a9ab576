import { isUtf8 } from 'node:buffer'
import { inspect } from 'node:util'

import { binaryOf, binaryOfText, bytesOf, int32, int64, isAscii, readInt64 } from '../state/binary-string.ts'
import type { Serde } from '../types/serde.ts'
import { withDecoder, withEncoder } from './binary-forms.ts'
import { lostValueIn } from './exact-json.ts'
import { isInteger, LongNumber, parseExactly } from './long-numbers.ts'

const TWO_TO_32 = 2 ** 32

const string: Serde<string> = {
  serialize: withEncoder((value) => {
    if (typeof value !== 'string') throw wrongValue('string', 'a string', value)
    const binary = binaryOfText(value)
    // Only ASCII text keeps its length.
    if (binary.length === value.length || value.isWellFormed()) return binary
    throw wrongValue('string', 'text without a lone surrogate (see toWellFormed())', value)
  }),
  deserialize: withDecoder(
    (binary) => textOfBinary('string', binary),
    (bytes) => textOf('string', bytes),
  ),
}

const long: Serde<number> = {
  serialize: withEncoder((value) => {
    if (!Number.isSafeInteger(value)) throw wrongValue('long', 'an integer number of at most 53 bits', value)
    return int64(value)
  }),
  deserialize: withDecoder((binary) => {
    const value = binary.length === 8 ? readInt64(binary, 0) : NaN
    return Number.isSafeInteger(value) ? value : longOf(bytesOf(binary))
  }, longOf),
}

function longOf(bytes: Buffer): number {
  const value = sized('long', 8, bytes).readInt32BE(0) * TWO_TO_32 + bytes.readUInt32BE(4)
  if (Number.isSafeInteger(value)) return value
  throw new RangeError(`Serdes.long cannot represent ${bytes.readBigInt64BE()} as a number; use Serdes.bigint`)
}

const bigint: Serde<bigint> = {
  serialize(value) {
    if (typeof value !== 'bigint' || BigInt.asIntN(64, value) !== value) {
      throw wrongValue('bigint', 'a signed 64-bit bigint', value)
    }
    const bytes = Buffer.allocUnsafe(8)
    bytes.writeBigInt64BE(value)
    return bytes
  },
  deserialize: (bytes) => sized('bigint', 8, bytes).readBigInt64BE(),
}

const integer: Serde<number> = {
  serialize: withEncoder((value) => {
    if (typeof value !== 'number' || (value | 0) !== value)
      throw wrongValue('integer', 'a signed 32-bit integer', value)
    return int32(value)
  }),
  deserialize: (bytes) => sized('integer', 4, bytes).readInt32BE(),
}

const double: Serde<number> = {
  serialize(value) {
    if (typeof value !== 'number' && !((value as unknown) instanceof LongNumber))
      throw wrongValue('double', 'a number', value)
    const bytes = Buffer.allocUnsafe(8)
    bytes.writeDoubleBE(value)
    return bytes
  },
  deserialize: (bytes) => sized('double', 8, bytes).readDoubleBE(),
}

/** Both directions copy, so that a callback that changes its buffer cannot change stored or unsent bytes. */
const buffer: Serde<Buffer> = {
  serialize: withEncoder((value: Buffer | ArrayBufferView) => {
    if (Buffer.isBuffer(value)) return binaryOf(value)
    if (!ArrayBuffer.isView(value)) throw wrongValue('bytes', 'a Buffer', value)
    return binaryOf(Buffer.from(value.buffer, value.byteOffset, value.byteLength))
  }),
  deserialize: withDecoder(bytesOf, (bytes) => Buffer.from(bytes)),
}

const serializeJson = withEncoder((value: unknown) => {
  const text: string | undefined = JSON.stringify(value)
  if (text === undefined) throw wrongValue('json', 'a value that JSON can represent', value)
  const lost = lostValueIn(value, text)
  if (lost === null) return binaryOfText(text)
  const where = lost.path.length === 0 ? '' : ` in property ${lost.path.join('.')}`
  throw wrongValue('json', lost.expected + where, lost.value)
})

function json(roundsLargeIntegers: boolean | undefined): Serde<unknown> {
  const parse = (text: string, topic: string): unknown => {
    try {
      if (roundsLargeIntegers === true) return JSON.parse(text)
      return parseExactly(text, roundsLargeIntegers === false ? (source) => rejectInteger(source, topic) : undefined)
    } catch (cause) {
      if (!(cause instanceof RoundedIntegerError)) throw syntaxError(text, cause)
      throw cause
    }
  }
  return {
    serialize: serializeJson,
    deserialize: withDecoder(
      (binary, topic) => parse(textOfBinary('json', binary), topic),
      (bytes, topic) => parse(textOf('json', bytes), topic),
    ),
  }
}

class RoundedIntegerError extends RangeError {}

function rejectInteger(source: string, topic: string): LongNumber {
  if (!isInteger(source)) return LongNumber.of(source)
  throw new RoundedIntegerError(
    `Serdes.json cannot represent ${source} of topic ${topic} as a number; remove roundLargeIntegers to keep its digits`,
  )
}

/** A merged stream inherits a serde only if both sides have the same object. */
const JSON_SERDES = new Map([undefined, false, true].map((rounds) => [rounds, json(rounds)]))

function syntaxError(text: string, cause: unknown): SyntaxError {
  const hint = text[0] === '\0' ? "; it starts like the schema registry's wire format, so use a registry serde" : ''
  return new SyntaxError(`Serdes.json cannot parse the data: ${(cause as Error).message}${hint}`, { cause })
}

/** Strings and numbers have the formats of Java's serdes: UTF-8, and big-endian. */
export const Serdes = {
  string,
  /** Java's `Long` as a number. A value beyond 53 bits is an error. */
  long,
  /** Java's `Long` as a bigint. */
  bigint,
  integer,
  double,
  bytes: buffer,
  /**
   * `T` is not checked at run time. Keys are equal only if their properties are in the same order. A number that
   * JavaScript would round is a `Number` object that keeps its digits. With `roundLargeIntegers`, such an integer is
   * rounded (true) or fails its record (false).
   */
  json: <T = unknown>(options?: { readonly roundLargeIntegers?: boolean }): Serde<T> =>
    (JSON_SERDES.get(options?.roundLargeIntegers) ?? JSON_SERDES.get(undefined)) as Serde<T>,
} as const

function wrongValue(serde: string, expected: string, value: unknown): TypeError {
  const shown = inspect(value, { depth: 0, maxArrayLength: 5, maxStringLength: 60, breakLength: Infinity })
  return new TypeError(`Serdes.${serde} needs ${expected}, but got ${shown}`)
}

function sized(serde: string, size: number, bytes: Buffer): Buffer {
  if (bytes.length === size) return bytes
  throw new RangeError(
    `Serdes.${serde} needs ${size} bytes, but the data has ${bytes.length}; check the topic's format`,
  )
}

function textOfBinary(serde: string, binary: string): string {
  return isAscii(binary) ? binary : textOf(serde, bytesOf(binary))
}

/** Replacing invalid bytes would silently merge different keys. */
function textOf(serde: string, bytes: Buffer): string {
  const text = bytes.toString()
  if (!text.includes('\ufffd') || isUtf8(bytes)) return text
  throw new TypeError(`Serdes.${serde} needs UTF-8 text, but the data is binary; check the topic's format`)
}
