/** Settings with units, such as `retention.ms=7d` and `retention.bytes=1GiB`. Brokers accept only plain numbers. */
import { failure, success } from '../result.ts'
import type { Result } from '../result.ts'
import { parseBytes, parseDuration, UNIT_MS } from '../units.ts'

const KEY_UNIT_MS: Readonly<Record<string, number>> = {
  ms: 1,
  seconds: UNIT_MS.s,
  minutes: UNIT_MS.m,
  hours: UNIT_MS.h,
}
const DURATION_KEY = /\.(ms|seconds|minutes|hours)$/
const SIZE_KEY = /[._]bytes?([._]|$)|(^|\.)(buffer|batch|request)\.(size|memory)$|\.throttled\.rate$/

/** Converts a value with a unit to the unit that its key names. Other values are left for the broker to check. */
export function expandUnit(key: string, value: string): Result<string, string> {
  if (!/^\d.*[a-z]$/i.test(value)) return success(value)
  const unit = DURATION_KEY.exec(key)?.[1]
  if (unit === undefined && !SIZE_KEY.test(key)) return success(value)
  const parsed = unit === undefined ? checkedSize(value, key) : checkedDuration(value, key)
  if (!parsed.ok) return parsed
  const count = parsed.value / (unit === undefined ? 1 : KEY_UNIT_MS[unit]!)
  if (Number.isInteger(count)) return success(String(count))
  return failure(`${key} must be a whole number of ${unit}, not '${value}'`)
}

/** `what` names the option or setting in the error. */
export function checkedDuration(text: string, what: string): Result<number, string> {
  const ms = parseDuration(text)
  if (ms !== null) return safeInteger(ms, text, what)
  return failure(`invalid duration '${text}' for ${what}: expected a number with ms, s, m, h, d or w, such as 7d`)
}

export function checkedSize(text: string, what: string): Result<number, string> {
  const bytes = parseBytes(text)
  if (bytes !== null) return safeInteger(bytes, text, what)
  return failure(`invalid size '${text}' for ${what}: expected a number with B, KiB, MiB, GiB, TiB, kB, MB, GB or TB`)
}

function safeInteger(number: number, text: string, what: string): Result<number, string> {
  return number > Number.MAX_SAFE_INTEGER ? failure(`'${text}' is too large for ${what}`) : success(number)
}
