import { parseFilter } from './filter-syntax.ts'
import { predicateOf } from './filter.ts'

const record = {
  partition: 2,
  offset: 40,
  timestamp: Date.UTC(2026, 0, 2),
  key: Buffer.alloc(0),
  value: Buffer.from('{"order":{"no":"A-1042","id":9007199254740993},"items":[{"qty":10}],"note":null,"paid":true}'),
  headers: [
    { key: 'trace-id', value: Buffer.from('7') },
    { key: 'empty', value: null },
  ],
}

function matches(text: string, value: Buffer | null = record.value): boolean | string {
  const filter = parseFilter(text, 'Asia/Tokyo')
  return filter.ok ? predicateOf(filter.value)({ ...record, value }) : filter.error
}

test.each([
  ['', true],
  ['A-1042', true],
  ['A-1042 refund', false],
  [String.raw`"\"qty\":10"`, true],
  ['value.order.id = 9007199254740993', true],
  ['value.order.id = 9007199254740992', false],
  ['value.items[0].qty > 9', true],
  ['value.items[0].qty > "9"', false],
  ['value.paid=true and value.note = null', true],
  ['value.missing = null', false],
  ['value.missing != 1', true],
  ['value.constructor contains ""', false],
  ['key = ""', true],
  ['key = null', false],
  ['header.trace-id = 7 AND header.empty = null', true],
  ['offset >= 40 or partition = 0 and offset = 0', true],
  ['not (offset = 40 or offset = 41)', false],
  ['timestamp > 2026-01-01T00:00Z', true],
  ['timestamp = 2026-01-02T09:00', true],
  ['timestamp >= 2026-01-02 9:00 and timestamp < "2026-01-02 09:00:00.001"', true],
  ['timestamp > 2026-01-02 08:59 A-1042', true],
  ['timestamp = 2026-01-02 00:00Z and timestamp = 2026-01-02 01:00+0100', true],
  ['timestamp = 2026-01-02 and timestamp = 2026-01 and timestamp > 2026-01-02', true],
  ['timestamp = 2026-01-02 08:59', false],
  ['timestamp != 2026-01-02', false],
])('%s is %s', (text, expected) => {
  expect(matches(text)).toBe(expected)
})

test.each([
  ['key =', 'column 6: expected a value'],
  ["key = 'a'", 'column 7: use double quotes'],
  ['(a', 'column 3: expected )'],
  ['a)', 'column 2: unexpected )'],
  ['a "b', 'column 3: the closing quote is missing'],
  ['size > 1', 'column 1: unknown field size'],
  ['offset > x', 'column 10: offset requires a number'],
  ['timestamp > 2026-02-30', 'column 13: compare timestamp with a valid time'],
  ['timestamp > 2026-02-03 25:00', 'column 13: compare timestamp with a valid time'],
  ['('.repeat(1_000), 'more than 100'],
])('an invalid filter is rejected: %#', (text, message) => {
  expect(matches(text)).toContain(message)
})

test.each([
  ['value.amount > 100', '{"amount":123.45}', true],
  ['value.amount = 123.4', '{"amount":123.40}', true],
  ['value.amount > 1234567890.123456788', '{"amount":1234567890.123456789}', true],
  ['value.at > 2026-12-31T12:00Z', '{"at":"2026-12-31T12:00:00.000001Z"}', true],
  ['value.at = 2026-12-31T13:00+01:00', '{"at":"2026-12-31T12:00:00.000Z"}', true],
  ['value.at = 2026-12-31 21:00', '{"at":"2026-12-31T12:00:00.000Z"}', true],
  ['value.at = 2026-12-31T21:00', '{"at":"2026-12-31 21:00:00"}', true],
  ['value contains 2026-12-31 21:00', 'at 2026-12-31 21:00:07', true],
  ['value.at >= 2026-12-31', '{"at":"2026-12-31T00:00:00.000Z"}', true],
  ['value.at = 1001 and value.day = 1', '{"at":"1970-01-01T00:00:01.001Z","day":"1970-01-02"}', true],
  ['value = 42 and value > 41 and value = 0x0000002a', '\0\0\0*', true],
  ['value = 13362', '42', false],
  ['value.a = x', String.raw`{"a":"\u0078"}`, true],
  ['value.a = "100" and value.a contains 00', '{"a":1e2}', true],
  ['value.a = "[true]"', '{"a":[ true ]}', true],
  ['value.a != x', '{"a":"y"}', true],
])('%s on %j is %s', (text, value, expected) => {
  expect(matches(text, Buffer.from(value))).toBe(expected)
})

test('tombstones, binary values and deeply nested JSON do not fail a search', () => {
  const deep = Buffer.from(`${'['.repeat(50_000)}1234567890123456789${']'.repeat(50_000)}`)
  for (const value of [null, Buffer.from([0xff, 0]), deep]) expect(matches('value[0] = 1', value)).toBe(false)
})
