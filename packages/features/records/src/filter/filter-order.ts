/** Orders the text of a field against the operand of a filter: as numbers, as times, or as text. */

/** Negative if the text comes before the operand. Null if they cannot be compared. */
type Comparator = (text: string) => number | null

/** The value is `digits` / 10^`scale`. */
interface Decimal {
  readonly digits: bigint
  readonly scale: number
}

const NUMBER = /^(-?\d{1,80})(?:\.(\d{1,80}))?(?:e([+-]?\d{1,3}))?$/i
const DATE = /^\d{4}-\d\d-\d\d$/
const DATE_TIME = /^(\d{4}-\d\d-\d\d[T ]\d\d:\d\d(?::\d\d)?)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)?$/
const DAY_MS = 86_400_000

export function comparatorOf(operand: string, isQuoted: boolean): Comparator {
  const asText: Comparator = (text) => orderOf(text, operand)
  if (isQuoted) return asText
  const number = numberIn(operand)
  if (number !== null) {
    const approximate = Number(operand)
    // Rounding keeps the order of numbers, so only equal doubles need the slower exact comparison.
    return (text) =>
      NUMBER.test(text)
        ? orderOf(Number(text), approximate) || compare(numberIn(text), number)
        : compare(epochUnitsIn(text), number)
  }
  const time = timeIn(operand)
  if (time === null) return asText
  const zone = DATE_TIME.exec(operand)![3]
  return (text) => compare(timeIn(text, zone), time) ?? asText(text)
}

function orderOf<Value extends string | number | bigint>(left: Value, right: Value): number {
  return left < right ? -1 : Number(left > right)
}

function compare(left: Decimal | null, right: Decimal): number | null {
  if (left === null) return null
  const scale = Math.max(left.scale, right.scale)
  return orderOf(left.digits * 10n ** BigInt(scale - left.scale), right.digits * 10n ** BigInt(scale - right.scale))
}

function numberIn(text: string): Decimal | null {
  const [, whole, fraction = '', exponent = '0'] = NUMBER.exec(text) ?? []
  return whole === undefined ? null : { digits: BigInt(whole + fraction), scale: fraction.length - Number(exponent) }
}

/** Seconds since the epoch. A time without an offset has `defaultZone`. */
function timeIn(text: string, defaultZone = 'Z'): Decimal | null {
  const [, local, fraction = '', zone = defaultZone] = DATE_TIME.exec(text) ?? []
  const ms = local === undefined ? Number.NaN : Date.parse(local.replace(' ', 'T') + zone)
  if (Number.isNaN(ms)) return null
  return { digits: BigInt(ms / 1_000) * 10n ** BigInt(fraction.length) + BigInt(fraction), scale: fraction.length }
}

/** The number that Avro stores for a date or timestamp. The digits after the seconds reveal the unit. */
function epochUnitsIn(text: string): Decimal | null {
  const days = DATE.test(text) ? Date.parse(text) / DAY_MS : Number.NaN
  const digits = Number.isNaN(days) ? timeIn(text)?.digits : BigInt(days)
  return digits === undefined ? null : { digits, scale: 0 }
}
