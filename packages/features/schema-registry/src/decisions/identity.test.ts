/** Which submissions share an ID, also on the records that release 0.3.0 wrote. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { complete } from '@kavka/schemas'
import type { LoggedRecord } from '../state/registry-state.ts'
import { MemoryRegistry } from '../testing/memory-registry.ts'
import type { Submission } from './command.ts'
import { lookUp } from './lookup.ts'

const released = JSON.parse(readFileSync(join(__dirname, 'testdata/release-0.3.0.json'), 'utf8')) as {
  records: LoggedRecord[]
  registrations: { submission: Submission; stored: { id: number } }[]
}
const submitted = (subject: string): Submission =>
  released.registrations.find(({ submission }) => submission.subject === subject)!.submission
const PROTOBUF = { schemaType: 'PROTOBUF' } as const

let registry: MemoryRegistry
beforeEach(() => void (registry = new MemoryRegistry()))

function messageAt(subject: string, version: number, indexes: number[]): string | null {
  const { state, parsed } = registry.contents
  const schema = complete(parsed.stored(state.version(subject, version)!))
  return schema.ok ? schema.value.recordName(indexes) : schema.error.message
}

test('the schemas of release 0.3.0 keep their IDs, text and guids, also under a new subject', () => {
  registry.log = [...released.records]
  registry.compact()
  for (const [index, { submission, stored }] of released.registrations.entries()) {
    expect(complete(lookUp(registry.contents, submission, false))).toMatchObject({ value: stored })
    expect(registry.run('register', submission)).toMatchObject({ value: { stored } })
    const elsewhere = registry.run('register', { ...submission, subject: `new-${index}` })
    expect(elsewhere).toMatchObject({ value: { stored: { ...stored, version: 1 } } })
  }
})

test("a new Protobuf schema has Confluent's guid", () => {
  const guid = '90efa96e-e17a-66b8-95f4-dd7e2011e11a'
  expect(registry.run('register', submitted('nested'))).toMatchObject({ value: { stored: { guid } } })
})

test.each([false, true])('a descriptor keeps its message indexes (normalize=%s)', (normalize) => {
  const ids = ['file', 'descriptor', 'descriptor', 'file'].map((name) =>
    registry.register('s', submitted(name).schema, { ...PROTOBUF, normalize }),
  )
  expect(ids).toEqual(['1/1', '2/2', '2/2', '1/1'])
  expect([messageAt('s', 1, [0, 1]), messageAt('s', 2, [0, 1])]).toEqual(['A.Refund', 'A.Paid'])
})

test("Java's serializer does not count map entries if it asks for normalization", () => {
  registry.run('register', submitted('descriptor'))
  const { schema } = registry.contents.state.version('descriptor', 1)!
  registry.register('requested', schema, { ...PROTOBUF, normalize: true })
  registry.run('setConfig', { subject: 'configured', config: { normalize: true } })
  registry.register('configured', schema, PROTOBUF)
  expect([messageAt('requested', 1, [0, 1]), messageAt('configured', 1, [0, 1])]).toEqual(['A.Refund', 'A.Paid'])
})

test('an Avro schema is found inlined, reordered, and with a type that is spelled out twice', () => {
  const address = { type: 'record', name: 'Address', fields: [] }
  const order = (bill: unknown, ship: unknown, properties: object): string =>
    JSON.stringify({
      type: 'record',
      name: 'Order',
      fields: [
        { name: 'bill', type: bill },
        { name: 'ship', type: ship },
      ],
      ...properties,
    })
  registry.register('address', JSON.stringify(address))
  const references = [{ name: 'Address', subject: 'address', version: 1 }]
  expect(registry.register('s', order('Address', 'Address', { a: 1, b: 2 }), { references })).toBe('2/1')
  expect(registry.register('s', order(address, address, { b: 2, a: 1 }))).toBe('2/1')
  expect(registry.register('s', order(address, { ...address, fields: [{ name: 'n', type: 'int' }] }, {}))).toBe(42201)
})

test.each<[Submission['schemaType'], string]>([
  ['PROTOBUF', 'syntax = "proto3"; message M { int32 a = 1; int32 b = 1; }'],
  ['PROTOBUF', 'syntax = "proto3"; message M { oneof o {} }'],
  ['AVRO', '{"type":"enum","name":"E","symbols":["A"],"default":"B"}'],
  ['JSON', JSON.stringify({ pattern: 'a{1000}'.repeat(300) })],
])('a %s schema that only Confluent accepts is imported and found (%#)', (schemaType, schema) => {
  expect(registry.register('s', schema, { schemaType })).toBe(42201)
  registry.run('setMode', { subject: 's', mode: 'IMPORT', force: false })
  expect(registry.register('s', `${schema}}`, { schemaType, id: 7 })).toBe(42201)
  expect(registry.register('s', schema, { schemaType, id: 7 })).toBe('7/1')
  registry.run('deleteMode', { subject: 's', recursive: false })
  expect(registry.register('s', schema, { schemaType })).toBe('7/1')
})
