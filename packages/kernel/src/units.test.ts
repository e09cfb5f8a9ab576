import { formatAsSeconds, formatBytes, formatDuration, parseBytes, parseDuration, parseIsoDuration } from './units.ts'

test.each([
  [0, '0 B'],
  [1023, '1023 B'],
  [1536, '1.5 KiB'],
  [2 ** 30, '1 GiB'],
  [2 ** 60, '1024 PiB'],
])('formats %d bytes as %s, and parses that text', (bytes, text) => {
  expect(formatBytes(bytes)).toBe(text)
  expect(parseBytes(text)).toBe(bytes)
})

test.each([
  ['2MB', 2_000_000],
  ['1 kib', 1024],
  ['0.1KiB', 102],
  ['1G', null],
  ['1', null],
  ['-1B', null],
])('parses the size %s as %p bytes', (text, bytes) => {
  expect(parseBytes(text)).toBe(bytes)
})

test.each([
  [-5, '0 s'],
  [250, '250 ms'],
  [999.6, '1 s'],
  [1_540, '1.5 s'],
  [90_400, '90 s'],
  [120_000, '2 min'],
  [7_200_000, '2 h'],
  [172_800_000, '48 h'],
  [259_200_000, '3 days'],
])('formats %d ms as %s', (ms, text) => {
  expect(formatDuration(ms)).toBe(text)
})

test('formats measurements in seconds with one decimal', () => {
  expect([0, 340, 600_000].map(formatAsSeconds)).toEqual(['0.0 s', '0.3 s', '600.0 s'])
})

test.each([
  ['500ms', 500],
  ['1.5h', 5_400_000],
  ['1w1m1ms', 604_860_001],
  ['', null],
  ['5', null],
  ['1M', null],
  ['7days', null],
])('parses the duration %p as %p ms', (text, ms) => {
  expect(parseDuration(text)).toBe(ms)
})

test.each([
  ['P1D', 86_400_000, 86_400_000],
  ['PT1H30M', 5_400_000, 5_400_000],
  ['P1DT0.5S', 86_400_500, 86_400_500],
  ['-PT1M', -60_000, null],
  ['PT-1.5S', -1_500, null],
  ['pt1s', 1_000, null],
  ['PT1,5S', 1_500, null],
  ['PT1.S', 1_000, null],
  ['PT0.5000000000S', null, 500],
  ['P', null, null],
  ['PT', null, null],
  ['P1DT', null, null],
  ['1h', null, null],
  ['P1W', null, null],
])("parses %s as %p ms in Java's syntax and as %p ms in the plain syntax", (text, javaMs, plainMs) => {
  expect(parseIsoDuration(text)).toBe(javaMs)
  expect(parseIsoDuration(text, 'plain')).toBe(plainMs)
})
