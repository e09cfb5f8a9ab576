import { parseDate } from '@kavka/kernel'

const DATE_TIME = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(\.\d{1,3})?(Z|[-+]\d\d(?::?\d\d)?)?$/

/**
 * Parses a time such as `2026-01-31T23:59:59.999+01:00` into milliseconds since the epoch. The default zone is UTC.
 * Throws if invalid.
 */
export function parseDateTime(text: string): number {
  if (!text.includes('T'))
    throw new Error(
      "java.text.ParseException: Error parsing timestamp. It does not contain a 'T' according to ISO8601 format",
    )
  const match = DATE_TIME.exec(text)
  const [, time, fraction = '', zone = 'Z'] = match ?? []
  const parsed =
    match === null ? Number.NaN : parseDate(`${time}${fraction}${/^[-+]\d\d$/.test(zone) ? `${zone}:00` : zone}`)
  if (Number.isNaN(parsed)) throw new Error(`java.text.ParseException: Unparseable date: "${text}"`)
  return parsed
}
