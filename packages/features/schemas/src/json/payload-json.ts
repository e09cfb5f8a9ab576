/** Parses and prints the JSON of payloads, with `JSON.parse` and `JSON.stringify` wherever they lose nothing. */
import { SCHEMA_LIMITS } from '../limits.ts'
import { Rejection } from '../rejection.ts'
import { type Datum, printJson, upperCaseEscapes } from './json-value.ts'
import { parseJson } from './parse-json.ts'

const QUOTE = 0x22
const BACKSLASH = 0x5c
const MINUS = 0x2d
const POINT = 0x2e
const ZERO = 0x30
/** A double holds 15 digits exactly. */
const EXACT_DIGITS = 15
/** Excludes `12.0`, which would become an integer, and so select another branch of an Avro union. */
const FRACTION = /^-?\d+\.0*[1-9]\d*$/

/** Throws a `Rejection` that gives the line and column. */
export function parsePayload(text: string, nestingMax: number): Datum {
  const value = parseNatively(text, nestingMax)
  return value === undefined ? parseJson(text, { nestingMax }) : value
}

/**
 * For an encoder to which `12.50` and `12.5` are the same number. After a rejection it runs again on the exact text,
 * because its message quotes the literal.
 */
export function encodePayload(text: string, nestingMax: number, encode: (value: Datum) => Buffer): Buffer {
  const value = parseNatively(text, nestingMax, true)
  try {
    if (value !== undefined) return encode(value)
  } catch (error) {
    if (!(error instanceof Rejection)) throw error
  }
  return encode(parseJson(text, { nestingMax }))
}

/** The value, and its text without white space and duplicate keys. */
export function reprintPayload(text: string, nestingMax: number): { readonly value: Datum; readonly text: string } {
  const value = parseNatively(text, nestingMax)
  if (value !== undefined) return { value, text: upperCaseEscapes(JSON.stringify(value)) }
  const exact = parseJson(text, { nestingMax })
  return { value: exact, text: printJson(exact) }
}

/** Undefined if `parseJson` must read the text, which includes all invalid text. */
function parseNatively(text: string, nestingMax: number, dropsZeros = false): Datum | undefined {
  // Each value but the first takes at least two characters.
  if (text.length >= 2 * SCHEMA_LIMITS.jsonValues || !survivesParsing(text, nestingMax, dropsZeros)) return undefined
  try {
    return JSON.parse(text) as Datum
  } catch {
    return undefined
  }
}

/** Whether valid JSON is within the nesting limit, and `JSON.parse` keeps its numbers and the order of its keys. */
function survivesParsing(text: string, nestingMax: number, dropsZeros: boolean): boolean {
  let depth = 0
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at)
    if (code === QUOTE) {
      const first = text.charCodeAt(at + 1)
      at = closingQuote(text, at)
      // An object lists the keys that are array indexes first.
      if ((isDigit(first) || first === BACKSLASH) && isKeyEnd(text, at)) return false
    } else if (isDigit(code) || code === MINUS) {
      const start = at
      while (isDigit(text.charCodeAt(at + 1))) at++
      const next = text.charCodeAt(at + 1)
      const isInteger = next !== POINT && (next | 0x20) !== 0x65
      if (isInteger && at - start < EXACT_DIGITS && (code !== MINUS || text.charCodeAt(start + 1) !== ZERO)) continue
      while (isInNumber(text.charCodeAt(at + 1))) at++
      const literal = text.slice(start, at + 1)
      if (dropsZeros && literal.length <= EXACT_DIGITS && FRACTION.test(literal)) continue
      if (String(Number(literal)) !== literal) return false
    } else if ((code | 0x20) === 0x7b) {
      if (++depth > nestingMax) return false
    } else if ((code | 0x20) === 0x7d) depth--
  }
  return true
}

function isDigit(code: number): boolean {
  return code >= ZERO && code <= ZERO + 9
}

function isInNumber(code: number): boolean {
  return isDigit(code) || code === POINT || code === MINUS || code === 0x2b || (code | 0x20) === 0x65
}

function isKeyEnd(text: string, quote: number): boolean {
  let at = quote + 1
  while (text.charCodeAt(at) <= 0x20) at++
  return text[at] === ':'
}

/** The end of the text if the string is not closed. */
function closingQuote(text: string, opening: number): number {
  for (let at = text.indexOf('"', opening + 1); at >= 0; at = text.indexOf('"', at + 1)) {
    let before = at - 1
    while (text.charCodeAt(before) === BACKSLASH) before--
    if ((at - before) % 2 === 1) return at
  }
  return text.length
}
