import { browsed, bytesOf, csvLine } from './record-formats.ts'

const recordOf = (text: string) => ({
  topic: 'ledger',
  partition: 0,
  offset: 0,
  timestamp: 0,
  key: null,
  value: Buffer.from(text),
  headers: [],
})

test.each([
  '=1+1',
  '+1',
  '-1+1',
  '-',
  '-007',
  '-1234567890123456',
  '@SUM(A1)',
  '\tx',
  ' =1',
  "'quoted",
  '9007199254740993',
  '007',
])('%j stays text in CSV', (text) => {
  expect(csvLine(recordOf(text))).toContain(`,"'${text}",utf8,`)
})

test.each(['-1', '-30.50', '-0.5', '-123456789012345'])('%s stays a number in CSV', (text) => {
  expect(csvLine(recordOf(text))).toContain(`,"${text}",utf8,`)
})

test('a preview ends between characters', () => {
  expect(browsed(recordOf('a€'), 3).value).toEqual({ encoding: 'utf8', data: 'a', sizeBytes: 4, truncated: true })
})

test('invalid Base64 is rejected', () => {
  expect(() => bytesOf({ encoding: 'base64', data: 'not base64!' })).toThrow('Base64')
})
