import type { ConsumerRecord } from '@kavka/client'
import { jsonLineOf } from '@kavka/records'
import { InvalidInput, recordParser } from './record-input.ts'
import type { InputOptions } from './record-input.ts'

const parse = (line: string | Buffer, options: InputOptions = { inputFormat: 'json' }) =>
  recordParser('copy', options, () => 2)(Buffer.from(line))

test.each([null, Buffer.alloc(0), Buffer.from([0xff, 0, 10]), Buffer.from('\uFEFF{"base64":"AA=="}\r\n')])(
  'JSON output is read back exactly: %j',
  (bytes) => {
    const fields = { partition: 1, timestamp: 5, key: bytes, value: bytes, headers: [{ key: 'h', value: bytes }] }
    const line = Buffer.from(jsonLineOf({ ...fields, topic: 'source', offset: 9 } as unknown as ConsumerRecord))
    expect(parse(line)).toEqual({ ...fields, topic: 'copy' })
  },
)

test.each([
  ['text', 'invalid JSON'],
  ['[]', 'expected a JSON object'],
  ['{"key":"a"}', '"value" must be'],
  ['{"value":{"a":1}}', '"value" must be'],
  ['{"value":{"base64":"!"}}', 'not valid padded base64'],
  ['{"value":"","Key":"a"}', 'unknown field "Key"'],
  ['{"value":"","headers":[1]}', 'a header must'],
  ['{"value":"","timestamp":"x"}', '"timestamp" must be'],
  ['{"value":"","partition":2}', 'no partition 2'],
])('rejects %s', (line, message) => {
  expect(parse(line)).toBeInstanceOf(InvalidInput)
  expect((parse(line) as InvalidInput).message).toContain(message)
})

test('options override the partition of the input', () => {
  const line = '{"value":"","partition":7}'
  expect(parse(line, { inputFormat: 'json', repartition: true })).not.toHaveProperty('partition')
  expect(parse(line, { inputFormat: 'json', partition: 0 })).toHaveProperty('partition', 0)
})
