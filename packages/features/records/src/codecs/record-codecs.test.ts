import type { ConsumerRecord } from '@kavka/client'
import { assert, failure, success } from '@kavka/kernel'
import { parseSchema, type Schema, type SchemaType } from '@kavka/schemas'
import { parseFilter, predicateOf } from '../filter/index.ts'
import { type DecodedRecord, RecordDecoder } from './record-decoder.ts'
import { RecordEncoder } from './record-encoder.ts'

const SCHEMAS: [SchemaType, string][] = [
  ['AVRO', '{"type":"record","name":"R","fields":[{"name":"a","type":"string"},{"name":"b","type":"int"}]}'],
  ['PROTOBUF', 'syntax = "proto3"; message R { string a = 1; int32 b = 2; }'],
  ['JSON', '{"properties":{"b":{"type":"integer"}}}'],
]

function schemaOf(type: SchemaType, text: string): Schema {
  const schema = parseSchema(type, text)
  assert(schema.ok, 'the schema is valid')
  return schema.value
}

function recordOf(value: Buffer | null, key: Buffer | null = null, topic = 'orders'): ConsumerRecord {
  return { topic, key, value, headers: [] } as Partial<ConsumerRecord> as ConsumerRecord
}

function encoded(encoder: RecordEncoder, json: string): Buffer {
  const bytes = encoder.encode(Buffer.from(json))
  assert(bytes.ok, 'the JSON matches the schema')
  return bytes.value
}

test.each(SCHEMAS)('%s records round-trip, and only the first one waits for its schema', async (type, text) => {
  const schema = schemaOf(type, text)
  const encoder = new RecordEncoder(7, schema)
  const texts = ['x', 'é"', 'y'.repeat(100_000), ''].map((a, b) => JSON.stringify({ a, b }))
  const records = texts.map((json) => recordOf(encoded(encoder, json)))
  expect(encoder.encode('{"a":"x","b":1.5}').ok).toBe(false)
  const decoder = new RecordDecoder((id) => Promise.resolve(success({ id, schema })))
  await decoder.decode(records[0]!)
  const views = records.map((record) => decoder.decode(record) as DecodedRecord)
  expect(views.map(({ decodedValue }) => decodedValue)).toEqual(
    texts.map((json) => ({ json, schemaId: 7, schemaType: type })),
  )
  const filter = parseFilter('value.a = x or value.b = 3')
  assert(filter.ok, 'the filter is valid')
  expect(views.map(predicateOf(filter.value))).toEqual([true, false, false, true])
})

test('Protobuf fields are written in the order of their numbers', () => {
  const encoder = new RecordEncoder(7, schemaOf(...SCHEMAS[1]!))
  expect(encoded(encoder, '{"b":1,"a":"x"}').toString('hex')).toBe('0000000007000a01781001')
})

test('an undecoded part has a cause, and each subject looks up an ID once', async () => {
  const schema = schemaOf(...SCHEMAS[0]!)
  const [asked, reported] = [[] as string[], [] as string[]]
  const decoder = new RecordDecoder(
    (id, subject) => {
      asked.push(`${subject} ${id}`)
      return Promise.resolve(id === 1 ? success({ id, schema }) : id === 2 ? failure('denied') : null)
    },
    { onUndecoded: (_record, part, { cause }) => reported.push(`${part} ${cause}`) },
  )
  const framed = (id: number): Buffer => Buffer.of(0, 0, 0, 0, id)
  const records = [recordOf(framed(1), framed(2)), recordOf(framed(3), Buffer.from('k')), recordOf(framed(3))]
  const views = await decoder.decodeAll([...records, recordOf(null, framed(2), 'other')])
  expect(reported).toEqual([
    'key unusable',
    'value mismatch',
    'value unregistered',
    'value unregistered',
    'key unusable',
  ])
  expect(asked).toEqual(['orders-key 2', 'orders-value 1', 'orders-value 3', 'other-key 2'])
  expect([views[1]!.decodedKey, views[3]!.decodedValue]).toMatchObject([{ cause: 'unframed' }, null])
})
