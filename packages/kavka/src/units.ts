/** Durations and sizes on the command line, such as `7d` and `1GiB`. An invalid value is a usage error. */
import { checkedDuration, checkedSize, expandUnit, formatBytes } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { UsageError } from './usage-error.ts'

/** Parses `500ms`, `1.5h` or `1h30m` to milliseconds. `what` names the option or setting in error messages. */
export function parseDuration(text: string, what: string): number {
  return valueOf(checkedDuration(text, what))
}

/** Parses the value of `--timeout` to milliseconds. A number without a unit means seconds. */
export function parseTimeout(text: string): number {
  const timeoutMs = parseDuration(/^\d+$/.test(text) ? `${text}s` : text, '--timeout')
  if (timeoutMs < 1) throw new UsageError(`kavka: --timeout must be greater than 0, not '${text}'`)
  return timeoutMs
}

export function parseSize(text: string, what: string): number {
  return valueOf(checkedSize(text, what))
}

/** Converts values with units to the unit that their key names. The broker checks other values. */
export function expandUnits(settings: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(settings).map(([key, value]) => [key, valueOf(expandUnit(key, value))]))
}

function valueOf<Value>(result: Result<Value, string>): Value {
  if (!result.ok) throw new UsageError(`kavka: ${result.error}`)
  return result.value
}

/** The result has no space, so that it stays one field of a table row. */
export function formatSize(bytes: number | null): string | null {
  return bytes === null ? null : formatBytes(bytes).replace(' ', '')
}
