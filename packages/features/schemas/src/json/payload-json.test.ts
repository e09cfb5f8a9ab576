import { attempt, reject } from '../rejection.ts'
import { isCompactJson } from './compact-json.ts'
import { printJson } from './json-value.ts'
import { parseJson } from './parse-json.ts'
import { encodePayload, parsePayload, reprintPayload } from './payload-json.ts'

const NESTING_MAX = 3
const NUMBERS = ['0', '-0', '-7', '1.0', '12.5', '12.50', '1e2', '1e+21', '1e400', '9007199254740993', '01', '1.', '-']
const TEXTS = [
  ...NUMBERS.flatMap((number) => [number, `{"a":"\\\\","b":[${number}]}`]),
  '{"b":1,"1":2}',
  '{"b":1,"\\u0031" :2}',
  '{"a":1,"b":{"a":2},"a":3}',
  '{"__proto__":{"a":1},"toJSON":1}',
  '["\\u001f\\ud800\\"[[[[",true,null]',
  '"\ud800"',
  '"\n"',
  '[[[]]]',
  '[[[[]]]]',
  '{"a":[[[]]],"a":1}',
  ' [1, 2]\n',
  '[1,]',
  '[1}',
  '{"a":1,}',
  '{"a"}',
  '"a',
  '1 1',
  '',
]

test.each(TEXTS)('the fast paths read %j as the exact parser does', (text) => {
  const exact = attempt(() => printJson(parseJson(text, { nestingMax: NESTING_MAX })))
  expect(attempt(() => printJson(parsePayload(text, NESTING_MAX)))).toEqual(exact)
  expect(attempt(() => reprintPayload(text, NESTING_MAX).text)).toEqual(exact)
  expect(isCompactJson(text, NESTING_MAX)).toBe(exact.ok && exact.value === text && !text.includes('\\'))
})

test('JSON.parse reads an ordinary record', () => {
  const record = { id: '12345678901234567890', price: 12.5, ratio: 0.1 + 0.2, items: [{ qty: -1 }] }
  expect(parsePayload(JSON.stringify(record), NESTING_MAX)).toEqual(record)
})

test('an encoder gets short fractions from JSON.parse, but its errors quote the literal', () => {
  const seen = (text: string): string => String(encodePayload(text, 1, (value) => Buffer.from(printJson(value))))
  const exact = ['12.0', '-0.0', '1.50e1', '0.12345678901234567890']
  expect(['12.50', '-0.010', ...exact].map(seen)).toEqual(['12.5', '-0.01', ...exact])
  expect(() => encodePayload('12.50', 1, (value) => reject(printJson(value)))).toThrow('12.50')
})
