/** Reads the dates and times of a filter. A time without an offset is in the reader's time zone. */

export interface FilterTime {
  readonly startMs: number
  /** The end of the month, day, minute, second or millisecond that the text names. Exclusive. */
  readonly endMs: number
  /** ISO 8601 with an offset. Null if the text has no time of day. */
  readonly iso: string | null
}

const TIME = /^(\d{4}-\d\d)(?:(-\d\d)(?:[T ](\d\d?:\d\d)(:\d\d(\.\d{1,9})?)?(Z|[+-]\d\d:?\d\d)?)?)?$/i

export function isTimeZone(name: string): boolean {
  return timeIn('2000-01', name) !== null
}

/** Null if the text is not a time that exists. The default zone is that of the process. */
export function timeIn(text: string, timeZone?: string): FilterTime | null {
  const [, month, day, minute, second = '', fraction, offset] = TIME.exec(text) ?? []
  if (month === undefined) return null
  const local = `${month}${day ?? '-01'}T${minute?.padStart(5, '0') ?? '00:00'}${second}`
  const zone = offset?.toUpperCase().replace('Z', 'UTC') ?? timeZone ?? Temporal.Now.timeZoneId()
  const unit = fraction ? 'milliseconds' : second ? 'seconds' : minute ? 'minutes' : day ? 'days' : 'months'
  try {
    const start = Temporal.PlainDateTime.from(local).toZonedDateTime(zone)
    const iso = minute === undefined ? null : start.toString({ timeZoneName: 'never' })
    return { startMs: start.epochMilliseconds, endMs: start.add({ [unit]: 1 }).epochMilliseconds, iso }
  } catch {
    // The day, the time of day or the zone does not exist.
    return null
  }
}
