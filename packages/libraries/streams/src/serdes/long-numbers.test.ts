import { parseExactly } from './long-numbers.ts'

test.each(['0.10000000000000001', '19.989999999999998', '-1.1000000000000001e-05'])(
  'the double %s, written with 17 digits, is a primitive number',
  (text) => expect(parseExactly(text)).toBe(Number(text)),
)

test.each(['0.10000000000000002000001', '0.10000000000000003001', '1234567890123456.7', '9007199254740993'])(
  '%s keeps its digits',
  (text) => expect(JSON.stringify(parseExactly(text))).toBe(text),
)
