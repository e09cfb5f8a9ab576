import { parseDate } from './parse-date.ts'

test.each(['2026-02-30', '2026-02-29T10:00Z', '2026/4/31 10:00', '2/30/2026', 'Feb 30 2026', '31 June 2026 10:00'])(
  '%s does not exist',
  (text) => expect(parseDate(text)).toBeNaN(),
)

test.each(['2028-02-29', '2026-01-31T23:59:59.999-08:00', '2026-03', '12/31/2026', 'Sat, 28 Feb 2026 23:30:31 GMT'])(
  '%s is valid',
  (text) => expect(parseDate(text)).toBe(new Date(text).getTime()),
)
