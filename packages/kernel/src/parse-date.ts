const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec']
const NUMERIC_DATES = [
  /(?<year>\d{4})[-/.](?<month>\d\d?)[-/.](?<day>\d\d?)/,
  /(?<month>\d\d?)[-/.](?<day>\d\d?)[-/.](?<year>\d{4})/,
]

/** Like `Date.parse`, but returns NaN for a day that does not exist. `Date.parse` reads 30 February as 2 March. */
export function parseDate(text: string): number {
  const date = calendarDateIn(text)
  const exists = date === null || new Date(Date.UTC(date.year, date.month - 1, date.day)).getUTCDate() === date.day
  return exists ? Date.parse(text) : Number.NaN
}

function calendarDateIn(text: string): { readonly year: number; readonly month: number; readonly day: number } | null {
  const numeric = NUMERIC_DATES.map((form) => form.exec(text)?.groups).find(Boolean)
  if (numeric !== undefined)
    return { year: Number(numeric['year']), month: Number(numeric['month']), day: Number(numeric['day']) }
  const month = MONTHS.findIndex((name) => text.toLowerCase().includes(name)) + 1
  const year = /\b\d{4}\b/.exec(text)
  const day = /(?<![\d:+])\d\d?(?![\d:])/.exec(text)
  return month === 0 || year === null || day === null ? null : { year: Number(year[0]), month, day: Number(day[0]) }
}
