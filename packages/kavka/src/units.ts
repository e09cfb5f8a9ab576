/** Durations and sizes on the command line, such as `7d` and `1GiB`. An invalid value is a usage error. */
import { formatBytes, parseBytes, parseDuration as parseDurationOrNull, UNIT_MS } from '@kavka/kernel'
import { UsageError } from './usage-error.ts'

const DURATION_KEY = /\.(ms|seconds|minutes|hours)$/
const KEY_UNIT_MS: Readonly<Record<string, number>> = {
  ms: 1,
  seconds: UNIT_MS.s,
  minutes: UNIT_MS.m,
  hours: UNIT_MS.h,
}
const SIZE_KEY = /[._]bytes?([._]|$)|(^|\.)(buffer|batch|request)\.(size|memory)$|\.throttled\.rate$/

/** Parses `500ms`, `1.5h` or `1h30m` to milliseconds. `what` names the option or setting in error messages. */
export function parseDuration(text: string, what: string): number {
  const ms = parseDurationOrNull(text)
  if (ms === null)
    throw new UsageError(
      `kavka: invalid duration '${text}' for ${what}: expected a number with ms, s, m, h, d or w, such as 7d`,
    )
  return safeInteger(ms, text, what)
}

/** Parses the value of `--timeout` to milliseconds. A number without a unit means seconds. */
export function parseTimeout(text: string): number {
  const timeoutMs = parseDuration(/^\d+$/.test(text) ? `${text}s` : text, '--timeout')
  if (timeoutMs < 1) throw new UsageError(`kavka: --timeout must be greater than 0, not '${text}'`)
  return timeoutMs
}

export function parseSize(text: string, what: string): number {
  const bytes = parseBytes(text)
  if (bytes === null)
    throw new UsageError(
      `kavka: invalid size '${text}' for ${what}: expected a number with B, KiB, MiB, GiB, TiB, kB, MB, GB or TB`,
    )
  return safeInteger(bytes, text, what)
}

function safeInteger(number: number, text: string, what: string): number {
  if (number > Number.MAX_SAFE_INTEGER) throw new UsageError(`kavka: '${text}' is too large for ${what}`)
  return number
}

/** Converts values with units to the unit that their key names. The broker checks other values. */
export function expandUnits(settings: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(settings).map(([key, value]) => [key, expand(key, value)]))
}

function expand(key: string, value: string): string {
  if (!/^\d.*[a-z]$/i.test(value)) return value
  const unit = DURATION_KEY.exec(key)?.[1]
  if (unit === undefined) return SIZE_KEY.test(key) ? String(parseSize(value, key)) : value
  const count = parseDuration(value, key) / KEY_UNIT_MS[unit]!
  if (!Number.isInteger(count)) throw new UsageError(`kavka: ${key} must be a whole number of ${unit}, not '${value}'`)
  return String(count)
}

/** The result has no space, so that it stays one field of a table row. */
export function formatSize(bytes: number | null): string | null {
  return bytes === null ? null : formatBytes(bytes).replace(' ', '')
}
