/** Exact arithmetic on JSON numbers, so that bounds hold for 64-bit integers and `multipleOf: 0.01` works. */
import { type Datum, printJson, printJsonInSteps, type Json, type JsonNumber } from '../json/json-value.ts'
import type { Steps } from '../steps.ts'

/** The value is `sign × digits × 10^exponent`. `digits` has no leading or trailing zeros, and is empty for zero. */
interface Decimal {
  readonly sign: number
  readonly digits: string
  readonly exponent: number
}

/** The digits as written, without leading zeros. */
function unscaled({ text }: JsonNumber): Decimal {
  const [mantissa = '', power = '0'] = text.split(/[eE]/)
  const [whole = '', fraction = ''] = mantissa.split('.')
  const digits = `${whole}${fraction}`.replace(/^-?0*/, '')
  const exponent = Math.max(-1e15, Math.min(1e15, Number(power))) - fraction.length
  return { sign: digits === '' ? 0 : text.startsWith('-') ? -1 : 1, digits, exponent }
}

function decimalOf(number: JsonNumber): Decimal {
  const { sign, digits, exponent } = unscaled(number)
  let end = digits.length
  while (digits[end - 1] === '0') end--
  return { sign, digits: digits.slice(0, end), exponent: sign === 0 ? 0 : exponent + digits.length - end }
}

/** Negative if `left` is smaller, zero if both are equal. */
export function compareNumbers(left: JsonNumber, right: JsonNumber): number {
  if (left.text === right.text) return 0
  if (left.value !== right.value) return left.value < right.value ? -1 : 1
  const [a, b] = [decimalOf(left), decimalOf(right)]
  if (a.sign !== b.sign) return a.sign - b.sign
  const magnitude = a.digits.length + a.exponent - (b.digits.length + b.exponent)
  return a.sign * (magnitude || (a.digits === b.digits ? 0 : a.digits < b.digits ? -1 : 1))
}

export function isWhole(number: JsonNumber): boolean {
  return number.isIntegerLiteral || decimalOf(number).exponent >= 0
}

/** `divisor` is greater than zero. */
export function isMultiple(number: JsonNumber, divisor: JsonNumber): boolean {
  const [a, b] = [decimalOf(number), decimalOf(divisor)]
  if (a.sign === 0) return true
  if (a.exponent < b.exponent) return false
  // Each digit of the divisor holds fewer than four factors of 2 or 5, so a larger shift changes nothing.
  const shift = Math.min(a.exponent - b.exponent, 4 * b.digits.length)
  return (BigInt(a.digits) * 10n ** BigInt(shift)) % BigInt(b.digits) === 0n
}

/** A text that two values share exactly if JSON Schema considers them equal. */
export function equalityKey(value: Datum): string {
  return printJson(value, { sortKeys: true, number: numberKey })
}

export function equalityKeyInSteps(value: Json): Steps<string> {
  return printJsonInSteps(value, { sortKeys: true, number: numberKey })
}

function numberKey(number: JsonNumber): string {
  const { sign, digits, exponent } = decimalOf(number)
  return `${sign < 0 ? '-' : ''}${digits}e${exponent}`
}

/** Java's `BigDecimal.toString`, which Confluent's canonical text uses. */
export function javaDecimal(number: JsonNumber): string {
  const { sign, digits: written, exponent } = unscaled(number)
  const digits = written || '0'
  const minus = sign < 0 ? '-' : ''
  const adjusted = digits.length - 1 + exponent
  if (exponent === 0) return `${minus}${digits}`
  if (exponent < 0 && adjusted >= -6) {
    const padded = digits.padStart(1 - exponent, '0')
    return `${minus}${padded.slice(0, exponent)}.${padded.slice(exponent)}`
  }
  return `${minus}${digits[0]}${digits.length > 1 ? `.${digits.slice(1)}` : ''}E${adjusted > 0 ? '+' : ''}${adjusted}`
}
