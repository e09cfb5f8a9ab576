/** The REST API on one node. */
import { KafkaClient } from '@kavka/client'
import { purgeTopic } from '@kavka/operations'
import { eventually } from '../../testing/console-client.ts'
import { ANONYMOUS_REGISTRY, avro, RegistryClient } from '../../testing/registry-client.ts'
import { TestNodes } from '../../testing/test-nodes.ts'

const nodes = new TestNodes({
  ...ANONYMOUS_REGISTRY,
  'kavka.schema.registry.port': '0',
  'log.flush.interval.messages': '1000000',
})
const registry = new RegistryClient(nodes)
const NOTE = { name: 'note', type: 'string', default: '' }

function fails(code: number, request: string, body?: object): Promise<void> {
  return expect(registry.send(request, body)).rejects.toThrow(new RegExp(`^${code}: `))
}

beforeAll(() => nodes.startAll(1), 60_000)
afterAll(() => nodes.clear(), 30_000)

test('reads and invalid writes create no topic', async () => {
  expect(await registry.send('GET /subjects')).toEqual([])
  expect(await registry.send('GET /config')).toEqual({ compatibilityLevel: 'BACKWARD' })
  expect(await registry.send('POST /compatibility/subjects/a/versions/latest', avro('A'))).toEqual({
    is_compatible: true,
  })
  await fails(42201, 'POST /subjects/a/versions', { schema: '{"type":"nothing"}' })
  const kafka = new KafkaClient({ 'bootstrap.servers': `127.0.0.1:${nodes.nodes.get(1)!.port}` })
  const { topics } = await kafka.refresh('all').finally(() => kafka.close())
  expect(topics).toEqual([])
})

test('a schema is found by ID, guid, version and text', async () => {
  const subject = 'a b/ü'
  const path = `/subjects/${encodeURIComponent(subject)}`
  const { id, guid } = await registry.send<{ id: number; guid: string }>(`POST ${path}/versions/`, {
    schema: '{ "type": "int" }',
    schemaType: null,
    references: [],
    unknown: 1,
  })
  const version = { subject, version: 1, id, guid, schemaType: 'AVRO', schema: '"int"' }
  expect(await registry.send(`GET ${path}/versions/latest`)).toMatchObject(version)
  expect(await registry.send(`POST ${path}`, { schema: '"int"' })).toMatchObject(version)
  expect(await registry.send(`GET /schemas/ids/${id}?fetchMaxId=true`)).toMatchObject({ schema: '"int"', maxId: id })
  expect(await registry.send(`GET /schemas/guids/${guid}/ids`)).toEqual([{ context: '.', id }])
  expect(await registry.send(`GET ${path}/versions/1/schema`)).toBe('int')
  expect(await registry.register('same', { schema: '"int"' })).toBe(id)
  expect(await registry.send(`GET /schemas/ids/${id}/subjects?offset=1`)).toEqual(['same'])
  expect(await registry.send('GET /schemas?subjectPrefix=sa')).toMatchObject([{ subject: 'same', id }])
})

test.each<[number, string, object?]>([
  [40401, 'GET /subjects/none/versions'],
  [40401, 'POST /subjects/none', avro('A')],
  [40402, 'GET /subjects/same/versions/2'],
  [40403, 'GET /schemas/ids/999'],
  [40403, 'POST /subjects/same', avro('A')],
  [40405, 'DELETE /subjects/same?permanent=true'],
  [40407, 'DELETE /subjects/same/versions/1?permanent=true'],
  [40408, 'GET /config/same'],
  [40409, 'GET /mode/same'],
  [42201, 'POST /subjects/a/versions', { schema: '"int"', schemaType: 'XML' }],
  [42201, 'POST /subjects/a/versions', {}],
  [42201, 'POST /subjects/a/versions', { schema: '"B"', references: [{ name: 'B', subject: 'b', version: 1 }] }],
  [42202, 'GET /subjects/same/versions/0'],
  [42203, 'PUT /config', { compatibility: 'SIDEWAYS' }],
  [42204, 'PUT /mode', { mode: 'WRITEONLY' }],
  [42205, 'PUT /mode', { mode: 'IMPORT' }],
  [42205, 'POST /subjects/a/versions', { ...avro('A'), id: 77 }],
  [42208, 'POST /subjects/%00/versions', avro('A')],
  [42209, 'POST /subjects/a/versions', { schema: JSON.stringify({ type: 'int', doc: 'x'.repeat(1_000_000) }) }],
  [42210, 'POST /subjects/a/versions', { ...avro('A'), ruleSet: { domainRules: [{ name: 'r', mode: 'UPGRADE' }] } }],
  [404, 'GET /associations/unknown'],
])('%i: %s', (...[code, request, body]) => fails(code, request, body))

test('an incompatible schema is explained, and the level can be changed', async () => {
  await registry.register('orders-value', avro('Order'))
  const required = avro('Order', { name: 'total', type: 'long' })
  await expect(registry.register('orders-value', required)).rejects.toThrow(/^40901: .*total.*default.*BACKWARD/)
  expect(await registry.send('POST /compatibility/subjects/orders-value/versions?verbose=true', required)).toEqual({
    is_compatible: false,
    messages: [expect.stringContaining('total'), 'The compatibility level is BACKWARD.'],
  })
  expect(await registry.send('PUT /config/orders-value', { compatibility: 'forward' })).toEqual({
    compatibility: 'FORWARD',
  })
  await registry.register('orders-value', required)
  expect(await registry.send('DELETE /config/orders-value')).toEqual({ compatibilityLevel: 'FORWARD' })
  expect(await registry.send('GET /config/orders-value?defaultToGlobal=true')).toEqual({
    compatibilityLevel: 'BACKWARD',
  })
})

test('a change of meaning is rejected unless the level is NONE', async () => {
  const at = (logicalType: string): object => avro('Event', { name: 'at', type: { type: 'long', logicalType } })
  await registry.register('events', at('timestamp-millis'))
  const change = () => registry.fetch('POST /subjects/events/versions', at('timestamp-micros'))
  expect((await change()).status).toBe(409)
  await registry.send('PUT /config/events', { compatibility: 'NONE' })
  expect((await change()).status).toBe(200)
})

test('a change that can round values is accepted with a warning', async () => {
  await registry.register('counts', avro('Count', { name: 'n', type: 'long' }))
  const response = await registry.fetch('POST /subjects/counts/versions', avro('Count', { name: 'n', type: 'double' }))
  expect([response.status, response.headers.get('kavka-schema-warning')]).toEqual([
    200,
    expect.stringContaining('rounds'),
  ])
})

test('a referenced version stays until its referrers are gone', async () => {
  await registry.register('customer', avro('Customer'))
  const references = [{ name: 'Customer', subject: 'customer', version: 1 }]
  const id = await registry.register('sale', { ...avro('Sale', { name: 'by', type: 'Customer' }), references })
  expect(await registry.send('GET /subjects/customer/versions/1/referencedby')).toEqual([id])
  await fails(42206, 'DELETE /subjects/customer')
  expect(await registry.send('DELETE /subjects/sale')).toEqual([1])
  await fails(40404, 'DELETE /subjects/sale')
  expect(await registry.send('DELETE /subjects/customer/versions/latest')).toBe(1)
  await fails(42206, 'DELETE /subjects/customer?permanent=true')
  expect(await registry.send('GET /subjects?deletedOnly=true')).toEqual(['customer', 'sale'])
  expect(await registry.send(`GET /schemas/ids/${id}`)).toMatchObject({ references })
  await registry.send('DELETE /subjects/sale?permanent=true')
  await fails(40403, `GET /schemas/ids/${id}`)
  expect(await registry.register('sale', avro('Sale'))).toBe(id + 1)
})

test('a context has its own IDs and settings', async () => {
  expect(await registry.register(':.eu:orders-value', avro('Order', NOTE))).toBe(1)
  expect(await registry.send('GET /contexts/.eu/subjects')).toEqual([':.eu:orders-value'])
  expect(await registry.send('GET /contexts/.eu/schemas/ids/1')).toMatchObject(avro('Order', NOTE))
  expect(await registry.send('GET /schemas/ids/1?subject=:.eu:')).toMatchObject(avro('Order', NOTE))
  expect(await registry.send('GET /contexts')).toEqual(['.', '.eu'])
  await fails(42211, 'DELETE /contexts/.eu')
  await registry.send('PUT /contexts/.eu/mode', { mode: 'READONLY' })
  await fails(42205, 'DELETE /subjects/:.eu:orders-value')
  expect(await registry.register(':.eu:orders-value', avro('Order', NOTE))).toBe(1)
  expect(await registry.send('GET /mode')).toEqual({ mode: 'READWRITE' })
})

test('an alias stands for its subject', async () => {
  await registry.send('PUT /config/nickname', { alias: 'same' })
  expect(await registry.send('GET /subjects/nickname/versions/1')).toMatchObject({ subject: 'same' })
  expect(await registry.send('GET /schemas?subjectPrefix=nick&aliases=true')).toMatchObject([{ aliases: ['nickname'] }])
})

test('a Protobuf schema is found by its descriptor', async () => {
  const schema = 'syntax = "proto3"; package shop; message A { B b = 1; } message B { int32 n = 1; }'
  const id = await registry.register('proto', { schemaType: 'PROTOBUF', schema })
  const serialized = await registry.send<{ schema: string }>(`GET /schemas/ids/${id}?format=serialized`)
  expect(await registry.register('proto', { schemaType: 'PROTOBUF', schema: serialized.schema })).toBe(id)
})

test('the contents survive a restart, and the metrics count them', async () => {
  const before = await registry.send('GET /schemas?deleted=true')
  await nodes.stop(1)
  const { node } = await nodes.start(1)
  expect(await registry.send('GET /schemas?deleted=true')).toEqual(before)
  const metrics = await (await fetch(`http://127.0.0.1:${node.httpPort}/metrics`)).text()
  expect(metrics).toContain('kavka_schema_registry_versions{type="PROTOBUF"} 1')
}, 30_000)

test.each([
  ['AVRO', avro('User').schema, 'User', 'User.id'],
  ['PROTOBUF', 'syntax = "proto3"; package p; message User { int32 id = 1; }', 'User', 'User.id'],
  ['JSON', '{"type":"object","properties":{"id":{"type":"integer"}}}', 'object', 'object.id'],
])('%s tags are added, found and removed', async (schemaType, schema, recordPath, fieldPath) => {
  const versions = `/subjects/tags-${schemaType}/versions`
  const record = { schemaEntity: { entityPath: recordPath, entityType: 'sr_record' }, tags: ['USER'] }
  const field = { schemaEntity: { entityPath: fieldPath, entityType: 'sr_field' }, tags: ['PII', 'KEY'] }
  const found = async (query: string): Promise<unknown> =>
    (await registry.send<{ schemaTags: unknown }>(`GET ${versions}/latest?${query}`)).schemaTags
  await registry.send(`POST ${versions}`, { schemaType, schema })
  expect(await registry.send(`POST ${versions}/1/tags`, { newVersion: '2', tagsToAdd: [record, field] })).toMatchObject(
    { version: 2, metadata: { properties: { 'confluent:version': '2' } } },
  )
  expect([await found('findTags=*'), await found('findTags=PII&findTags=X')]).toEqual([[record, field], [field]])
  await registry.send(`POST ${versions}/latest/tags`, { tagsToRemove: [record, { ...field, tags: ['KEY'] }] })
  expect(await found('findTags=*')).toEqual([{ ...field, tags: ['PII'] }])
  await registry.send(`POST ${versions}`, { schemaType, schema, propagateSchemaTags: true, schemaTagsToAdd: [record] })
  expect(await found('findTags=*')).toEqual([record, { ...field, tags: ['PII'] }])
  const missing = { ...field, schemaEntity: { ...field.schemaEntity, entityPath: `${fieldPath}x` } }
  await fails(42201, `POST ${versions}/1/tags`, { tagsToAdd: [missing] })
})

test('validateFields protects reserved names', async () => {
  const reserving = (names: string): object => ({ metadata: { properties: { 'confluent:reserved': names } } })
  await registry.send('PUT /config/reserved', { validateFields: 'true', compatibility: 'NONE' })
  await registry.register('reserved', { ...avro('R'), ...reserving('note, old') })
  await fails(40901, 'POST /subjects/reserved/versions', avro('R', NOTE))
  await fails(40901, 'POST /subjects/reserved/versions', { ...avro('R'), ...reserving('note') })
  await fails(42201, 'POST /subjects/reserved/versions', { schemaType: 'JSON', schema: '{"properties":{"$$a":{}}}' })
})

test('no ID is assigned again after the topic is deleted, restored or purged', async () => {
  const kafka = new KafkaClient({ 'bootstrap.servers': `127.0.0.1:${nodes.nodes.get(1)!.port}` })
  const deleteTopic = async () => {
    const request = { topics: [{ name: '_schemas' }], timeoutMs: 10_000 }
    const { responses } = await kafka.toController('DeleteTopics', request)
    await eventually(() => fails(50001, 'GET /subjects'))
    return responses[0]!.topicId
  }
  try {
    const id = await registry.register('kept', avro('Kept'))
    await registry.send(`GET /schemas/ids/${id}`)
    const topicId = await deleteTopic()
    await expect(registry.register('new', avro('New'))).rejects.toThrow(/^50001: .*kavka topic restore _schemas/)
    await fails(50001, `GET /schemas/ids/${id + 1}`)
    expect(await registry.register('kept', avro('Kept'))).toBe(id)

    await kafka.toController('RestoreTopic', { topicId, name: '_schemas', allowDataLoss: false })
    await eventually(async () => expect(await registry.register('new', avro('New'))).toBe(id + 1))

    await purgeTopic(kafka, await deleteTopic())
    await eventually(async () => expect(await registry.register('new', avro('New'))).toBe(1_001))
    expect(await registry.register(':.other:new', avro('New'))).toBe(1_001)
  } finally {
    kafka.close()
  }
}, 30_000)
