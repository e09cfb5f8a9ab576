/**
 * Formats and parses sizes and durations for commands, logs, reports and the web console. The browser loads this file
 * as `@kavka/kernel/units`, so it must not import anything.
 */

const BINARY_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB']
const DECIMAL_UNITS = ['B', 'kB', 'MB', 'GB', 'TB', 'PB']
const SIZE = /^(\d+(?:\.\d+)?) ?([a-z]+)$/i

export const UNIT_MS = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000, w: 604_800_000 } as const
const DURATION = /^(?:\d+(?:\.\d+)?(?:ms|[smhdw]))+$/
const DURATION_PART = /([\d.]+)([a-z]+)/g

const ISO_DURATION = /^([-+]?)P(?:([-+]?\d+)D)?(?:T(?:([-+]?\d+)H)?(?:([-+]?\d+)M)?(?:([-+]?\d+)(?:[.,](\d*))?S)?)?$/i
const JAVA_FRACTION_DIGITS_MAX = 9
/** A sign, a decimal comma, a lowercase letter, or a decimal point without a fraction. */
const JAVA_ONLY_SYNTAX = /[-+,a-z]|\.S/

/** Formats a size in binary units: `512 B`, `1.5 KiB`, `20 GiB`. */
export function formatBytes(bytes: number): string {
  if (bytes < 1024) return `${Math.round(bytes)} B`
  const power = BINARY_UNITS.findLastIndex((_, index) => bytes >= 1024 ** index)
  return `${Number((bytes / 1024 ** power).toFixed(1))} ${BINARY_UNITS[power]}`
}

/** Parses `1.5GiB` or `10 MB`, in any letter case, to whole bytes. Returns null if the text is invalid. */
export function parseBytes(text: string): number | null {
  const [, number, unit = ''] = SIZE.exec(text) ?? []
  const isUnit = (name: string): boolean => name.toLowerCase() === unit.toLowerCase()
  const [base, units] = BINARY_UNITS.some(isUnit) ? [1024, BINARY_UNITS] : [1000, DECIMAL_UNITS]
  const power = units.findIndex(isUnit)
  return power < 0 ? null : Math.round(Number(number) * base ** power)
}

/** Rounds a duration to one unit: `250 ms`, `1.5 s`, `90 s`, `5 min`, `48 h`, `7 days`. */
export function formatDuration(durationMs: number): string {
  const ms = Math.round(durationMs)
  if (ms <= 0) return '0 s'
  if (ms < UNIT_MS.s) return `${ms} ms`
  if (ms < 10 * UNIT_MS.s) return `${Number((ms / UNIT_MS.s).toFixed(1))} s`
  if (ms < 2 * UNIT_MS.m) return `${Math.round(ms / UNIT_MS.s)} s`
  if (ms < 2 * UNIT_MS.h) return `${Math.round(ms / UNIT_MS.m)} min`
  if (ms < 3 * UNIT_MS.d) return `${Math.round(ms / UNIT_MS.h)} h`
  return `${Math.round(ms / UNIT_MS.d)} days`
}

/** Formats a measured duration with a fixed unit and precision, so that table rows can be compared: `0.3 s`. */
export function formatAsSeconds(durationMs: number): string {
  return `${(durationMs / UNIT_MS.s).toFixed(1)} s`
}

/** Parses `500ms`, `1.5h` or `1h30m` to whole milliseconds. Returns null if the text is invalid. */
export function parseDuration(text: string): number | null {
  if (!DURATION.test(text)) return null
  let ms = 0
  for (const [, number, unit] of text.matchAll(DURATION_PART))
    ms += Number(number) * UNIT_MS[unit as keyof typeof UNIT_MS]
  return Math.round(ms)
}

/**
 * Parses an ISO 8601 duration such as `P1DT2H3M4.5S` to whole milliseconds. Returns null if the text is invalid.
 *
 * The `java` syntax is that of `Duration.parse`, which Kafka's clients and tools use. Settings that are stored in the
 * metadata use the `plain` syntax, because nodes of earlier releases cannot read the other one.
 */
export function parseIsoDuration(text: string, syntax: 'java' | 'plain' = 'java'): number | null {
  const match = ISO_DURATION.exec(text)
  // At least one part must follow P and T.
  if (match === null || /[PT]$/i.test(text)) return null
  const [, sign, days = '0', hours = '0', minutes = '0', seconds = '0', fraction = ''] = match
  if (syntax === 'java' && fraction.length > JAVA_FRACTION_DIGITS_MAX) return null
  if (syntax === 'plain' && JAVA_ONLY_SYNTAX.test(text)) return null
  const fractionMs = Number(`0.${fraction}`) * UNIT_MS.s * (seconds.startsWith('-') ? -1 : 1)
  const wholeSeconds = ((Number(days) * 24 + Number(hours)) * 60 + Number(minutes)) * 60 + Number(seconds)
  return (sign === '-' ? -1 : 1) * Math.round(wholeSeconds * UNIT_MS.s + fractionMs)
}
