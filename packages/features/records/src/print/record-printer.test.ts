import type { ConsumerRecord } from '@kavka/client'
import { RecordPrinter } from './record-printer.ts'

function formatterOf(template: string | null, nullText?: string): (record: ConsumerRecord) => Buffer {
  if (template === 'json') return (one) => RecordPrinter.ofJsonLines().print([one])
  const printer = RecordPrinter.ofTemplate(template, nullText)
  if (!printer.ok) throw new Error(printer.error)
  return (one) => printer.value.print([one])
}

const record: ConsumerRecord = {
  topic: 'orders',
  partition: 2,
  offset: 7,
  timestamp: 0,
  timestampType: 'CreateTime',
  leaderEpoch: 0,
  key: Buffer.from('alice'),
  value: Buffer.from('3 pears'),
  headers: [{ key: 'from', value: Buffer.from('shop') }],
}

test.each([
  [null, 'alice\t3 pears\n'],
  ['%t/%p@%o %d', 'orders/2@7 1970-01-01T00:00:00.000Z\n'],
  ['%k=%v;%h\\n', 'alice=3 pears;from=shop\n'],
  ['100%%\\t%v', '100%\t3 pears\n'],
  ['%v\\c', '3 pears'],
  ['%v\\\\n', '3 pears\\n\n'],
  [
    'json',
    '{"topic":"orders","partition":2,"offset":7,"timestamp":0,"key":"alice","value":"3 pears","headers":[{"key":"from","value":"shop"}]}\n',
  ],
])('%s', (format, text) => {
  expect(formatterOf(format)(record).toString()).toBe(text)
})

test('prints only the value without a key, and binary data as base64 in JSON', () => {
  expect(formatterOf(null)({ ...record, key: null }).toString()).toBe('3 pears\n')
  expect(formatterOf('json')({ ...record, value: Buffer.from([0xff, 0]) }).toString()).toContain(
    '"value":{"base64":"/wA="}',
  )
})

test('rejects an unknown placeholder and lists the valid ones', () => {
  expect(() => formatterOf('%x')).toThrow('unknown --format placeholder %x; valid placeholders: %t %p')
})

test('binary keys, values and header values are printed byte for byte', () => {
  const bytes = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte))
  const binary = { ...record, key: bytes, value: bytes, headers: [{ key: 'h', value: bytes }] }
  const text = bytes.toString('latin1')
  expect(formatterOf('%k|%v|%h')(binary).toString('latin1')).toBe(`${text}|${text}|h=${text}\n`)
  expect(formatterOf(null)(binary).toString('latin1')).toBe(`${text}\t${text}\n`)
})

test('the null text distinguishes null from empty', () => {
  const headers = [{ key: 'h', value: null }]
  const tombstone = { key: Buffer.alloc(0), value: null, headers } as unknown as Parameters<
    ReturnType<typeof formatterOf>
  >[0]
  expect(formatterOf('%k|%v|%h', '<null>')(tombstone).toString()).toBe('|<null>|h=<null>\n')
  expect(formatterOf(null, '<null>')(tombstone).toString()).toBe('\t<null>\n')
  expect(formatterOf(null)(tombstone).toString()).toBe('\t\n')
})

test('output that outgrows the buffer keeps all bytes and characters', () => {
  const printer = RecordPrinter.ofTemplate('%t€%v')
  const records = Array.from({ length: 50 }, (_, index) => ({ ...record, value: Buffer.alloc(9_000, 65 + index) }))
  const expected = records.map(({ value }) => `orders€${value.toString()}\n`).join('')
  expect(printer.ok && printer.value.print(records).toString()).toBe(expected)
})
