import { assert } from '@kavka/kernel'
import { parseSchema } from '../parse-schema.ts'

const READABLE = { logicalTypes: 'readable' } as const
const decimal = { type: 'bytes', logicalType: 'decimal', precision: 10, scale: 2 }
const fixed = (size: number, logicalType: string) => ({ type: 'fixed', name: 'F', size, logicalType })
const long = (logicalType: string) => ({ type: 'long', logicalType })

function schemaOf(type: unknown) {
  const parsed = parseSchema('AVRO', JSON.stringify(type))
  assert(parsed.ok, 'the schema is valid')
  return parsed.value
}

function encoded(type: unknown, json: string): string {
  const result = schemaOf(type).encode(json, READABLE)
  return result.ok ? Buffer.from(result.value).toString('hex') : result.error
}

test.each([
  [['null', decimal], '02043039', '123.45'],
  [['null', decimal], '0202fb', '-0.05'],
  [['null', decimal], '02040080', '1.28'],
  [decimal, '3039', '123.45'],
  [{ ...fixed(9, 'decimal'), precision: 20, scale: 0 }, 'ff0000000000000000', '-18446744073709551616'],
  [{ ...fixed(3, 'decimal'), precision: 6, scale: 1 }, 'ffffff', '-0.1'],
  [{ type: 'bytes', logicalType: 'big-decimal' }, '04303906', '12.345'],
  [fixed(16, 'uuid'), '000102030405060708090a0b0c0d0e0f', '"00010203-0405-0607-0809-0a0b0c0d0e0f"'],
  [fixed(12, 'duration'), '010000000200000003000000', '{"months":1,"days":2,"milliseconds":3}'],
  [{ type: 'int', logicalType: 'date' }, '01', '"1969-12-31"'],
  [{ type: 'int', logicalType: 'time-millis' }, 'd20f', '"00:00:01.001"'],
  [long('time-micros'), '02', '"00:00:00.000001"'],
  [long('timestamp-millis'), '01', '"1969-12-31T23:59:59.999Z"'],
  [long('timestamp-nanos'), 'feffffffffffffffff01', '"2262-04-11T23:47:16.854775807Z"'],
  [long('local-timestamp-micros'), '02', '"1970-01-01T00:00:00.000001"'],
  [long('timestamp-millis'), 'feffffffffffffffff01', '9223372036854775807'],
  [long('date'), '02', '1'],
  [{ ...decimal, scale: 11 }, '3039', '"09"'],
])('%j reads %s as %s and writes it back', (type, hex, json) => {
  expect(schemaOf(type).decode(Buffer.from(hex, 'hex'), READABLE)).toEqual({ ok: true, value: json })
  expect(encoded(type, json)).toBe(hex)
})

test("Avro's JSON encoding stays the default, and applies to field defaults", () => {
  const payment = { type: 'record', name: 'P', fields: [{ name: 'amount', type: decimal, default: '09' }] }
  expect(encoded(payment, '{}')).toBe('043039')
  expect(schemaOf(payment).decode(Buffer.from('043039', 'hex'))).toEqual({ ok: true, value: '{"amount":"09"}' })
})

test('accepts other spellings of a value', () => {
  for (const json of ['"123.45"', '123.450', '1.2345e2']) expect(encoded(decimal, json)).toBe('3039')
  expect(encoded(long('timestamp-millis'), '"1970-01-01T01:00+01:00"')).toBe('00')
})

test.each([
  [decimal, '123.456', 'at most 8 digits before the point and 2 after it'],
  [['null', decimal], '123456789', 'at most 8 digits'],
  [{ type: 'int', logicalType: 'date' }, '"2026-02-30"', 'a date such as'],
  [long('timestamp-millis'), '"2026-01-01T00:00:00"', 'a timestamp such as'],
  [long('timestamp-millis'), '"2026-01-01T00:00:00.0001Z"', 'a timestamp such as'],
])('%j rejects %s instead of changing it', (type, json, reason) => {
  expect(encoded(type, json)).toContain(reason)
})
