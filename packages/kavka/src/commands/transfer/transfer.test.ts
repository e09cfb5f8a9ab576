/** Exports, imports and copies between two clusters whose registries number their schemas differently. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { text as textOf } from 'node:stream/consumers'
import * as fc from 'fast-check'
import { KafkaClient, Producer } from '@kavka/client'
import type { ProducerRecord } from '@kavka/client'
import { writeFramed, writeGuidHeader } from '@kavka/schemas'
import { runEmbedded } from '../../embedded-commands.ts'
import { RegisteredSchemas } from '../../registry/registered-schemas.ts'
import { endpointsOf } from '../../registry/registry-access.ts'
import { RegistryClient } from '../../registry/registry-client.ts'
import type { SchemaBody, Version } from '../../registry/registry-client.ts'
import { startCluster } from '../../testing.ts'
import type { Cluster } from '../../testing.ts'
import { translatedJson } from './json-input.ts'
import { selectTopic } from './select-topic.ts'

interface Side {
  readonly cluster: Cluster
  readonly client: KafkaClient
  readonly producer: Producer
  readonly registry: RegistryClient
}
type NewRecord = Omit<ProducerRecord, 'topic'>

jest.setTimeout(60_000)
const directory = mkdtempSync(join(tmpdir(), 'kavka-transfer-'))
let source: Side
let target: Side

async function startSide(seed: number): Promise<Side> {
  const cluster = await startCluster({ seed, console: true })
  const properties = { 'bootstrap.servers': cluster.bootstrap.join() }
  const registry = new RegistryClient(await endpointsOf(cluster.schemaRegistryUrl, {}))
  const client = new KafkaClient(properties)
  await client.refresh([])
  return { cluster, client, producer: new Producer(properties), registry }
}

const topicCommand = ({ cluster, client }: Side, ...words: string[]) =>
  runEmbedded(
    ['topic', ...words, '--brokers', cluster.bootstrap.join(), '--registry', cluster.schemaRegistryUrl],
    client,
  )
const importInto = (topic: string, file: string, ...more: string[]) =>
  topicCommand(target, 'import', topic, file, '--yes', ...more)
const copy = (from: string, to: string, ...more: string[]) =>
  topicCommand(
    source,
    'copy',
    from,
    to,
    '--yes',
    '--to-brokers',
    target.cluster.bootstrap.join(),
    '--to-registry',
    target.cluster.schemaRegistryUrl,
    ...more,
  )
const download = async (topic: string, query = '') =>
  (await fetch(new URL(`/api/v1/topics/${topic}/records/export?${query}`, source.cluster.consoleUrl))).text()
const register = ({ registry }: Side, subject: string, body: SchemaBody) =>
  registry.call<Version & { guid: string }>('POST', `/subjects/${subject}/versions`, body)
const avro = (name: string, fields: Record<string, unknown>) => ({
  schema: JSON.stringify({
    type: 'record',
    name,
    fields: Object.entries(fields).map(([key, type]) => ({ name: key, type })),
  }),
})
const write = (topic: string, records: readonly NewRecord[]) =>
  Promise.all(records.map((record) => source.producer.send({ topic, ...record })))
const valuesOf = async (topic: string) => (await target.cluster.records(topic)).map(({ value }) => value)
const linesOf = (...records: object[]) => records.map((record) => `${JSON.stringify(record)}\n`).join('')

function fileOf(name: string, text: string): string {
  writeFileSync(join(directory, name), text)
  return join(directory, name)
}

async function recordsOf({ client, cluster }: Side, topic: string) {
  const selected = await selectTopic(client, topic, {
    offset: 'start',
    until: 'end',
    registry: cluster.schemaRegistryUrl,
  })
  const records = (await Array.fromAsync(selected.scan(selected.ranges).chunks())).flat()
  return records
    .map(({ partition, timestamp, key, value, headers }) => ({ partition, timestamp, key, value, headers }))
    .toSorted((a, b) => a.partition - b.partition)
}

beforeAll(async () => {
  ;[source, target] = await Promise.all([startSide(1), startSide(2)])
  for (const name of ['Stock', 'Other']) await register(target, name, avro(name, { item: 'long', count: 'long' }))
})
afterAll(async () => {
  for (const { cluster, client, producer } of [source, target]) {
    producer.abort()
    client.close()
    await cluster.stop()
  }
  rmSync(directory, { recursive: true })
})

/** Each has a field of a referenced type. `n` makes it unique. */
const SCHEMAS: Readonly<Record<string, (n: number) => readonly [string, SchemaBody, SchemaBody]>> = {
  AVRO: (n) => [
    `Inner${n}`,
    avro(`Inner${n}`, { n: 'long' }),
    avro(`Outer${n}`, { text: 'string', inner: `Inner${n}` }),
  ],
  PROTOBUF: (n) => [
    `inner${n}.proto`,
    { schemaType: 'PROTOBUF', schema: `syntax = "proto3"; message Inner${n} { int64 n = 1; }` },
    {
      schemaType: 'PROTOBUF',
      schema: `syntax = "proto3"; import "inner${n}.proto"; message Outer${n} { string text = 1; Inner${n} inner = 2; }`,
    },
  ],
  JSON: (n) => [
    `inner${n}.json`,
    { schemaType: 'JSON', schema: `{"title":"Inner${n}","type":"object"}` },
    { schemaType: 'JSON', schema: `{"type":"object","properties":{"inner":{"$ref":"inner${n}.json"}}}` },
  ],
}

const text = fc.string({ unit: 'binary' })
const bytes = fc.oneof(
  fc.constant(null),
  text.map((one) => Buffer.from(one)),
  fc.uint8Array({ maxLength: 30 }).map((one) => Buffer.from(one)),
  // These integers start like the first schema IDs.
  fc.integer({ min: 2 ** 24, max: 2 ** 27 }).map((one) => Buffer.from(one.toString(16).padStart(16, '0'), 'hex')),
)
const drafts = fc.array(
  fc.record({
    partition: fc.nat(2),
    ageMs: fc.nat(1_000_000),
    key: bytes,
    value: fc.oneof(
      bytes.filter((one) => one?.[0] !== 0),
      fc.record({ text, n: fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n), isInHeader: fc.boolean() }),
    ),
    headers: fc.array(fc.record({ key: text, value: bytes }, { noNullPrototype: true }), { maxLength: 3 }),
  }),
  { minLength: 20, maxLength: 40 },
)

const WAYS: Readonly<Record<string, (from: string, to: string) => Promise<unknown>>> = {
  export: async (from, to) => {
    await topicCommand(source, 'export', from, join(directory, to))
    await importInto(to, join(directory, to), '--create')
  },
  copy: (from, to) => copy(from, to, '--create'),
  console: async (from, to) => importInto(to, fileOf(to, await download(from)), '--create'),
  decoded: async (from, to) => importInto(to, fileOf(to, await download(from, 'decode=true')), '--create'),
  produce: async (from, to) => {
    const input = Readable.from([Buffer.from(await download(from, 'decode=true'))])
    const lines = await textOf(translatedJson(target.client, to, { registry: target.cluster.schemaRegistryUrl }, input))
    await importInto(to, fileOf(to, lines), '--create', '--keep-schema-ids')
  },
}

test.each(Object.keys(SCHEMAS))('random records keep their bytes: %s', async (type) => {
  const n = Object.keys(SCHEMAS).indexOf(type)
  const [records] = await fc.sample(drafts, { seed: n + 1, numRuns: 1 })
  const [name, inner, outer] = SCHEMAS[type]!(n)
  const topic = `random${n}`
  // The referenced schema gets another version in the target.
  await source.registry.call('PUT', `/config/${name}`, { compatibility: 'NONE' })
  await register(source, name, avro(`Earlier${n}`, {}))
  const { version } = await register(source, name, inner)
  const body = { ...outer, references: [{ name, subject: name, version }] }
  const schema = await new RegisteredSchemas(source.registry).parse(body, topic)
  const nowMs = Date.now()
  const recordsWith = ({ id, guid }: { id: number; guid: string }) =>
    records!.map(({ ageMs, value, ...rest }) => {
      const record = { ...rest, timestamp: nowMs - ageMs }
      if (value === null || Buffer.isBuffer(value)) return { ...record, value }
      const payload = schema.encode(`{"text":${JSON.stringify(value.text)},"inner":{"n":${value.n}}}`)
      if (!payload.ok) throw new Error(payload.error)
      if (!value.isInHeader) return { ...record, value: writeFramed(id, schema.type, payload.value) }
      const headers = [...record.headers, writeGuidHeader('value', guid, schema.type)]
      return { ...record, headers, value: Buffer.from(payload.value) }
    })
  await source.cluster.createTopic(topic, { partitions: 3 })
  const registered = await register(source, `${topic}-value`, body)
  await write(topic, recordsWith(registered))
  for (const [way, transfer] of Object.entries(WAYS)) {
    const to = `${topic}.${way}`
    await transfer(topic, to)
    const found = (await target.registry.version(`${to}-value`, 'latest')) as Version & { guid: string }
    expect(found.guid).not.toBe(registered.guid)
    expect(await recordsOf(target, to)).toEqual(recordsWith(found).toSorted((a, b) => a.partition - b.partition))
  }
})

test('records without their schema are encoded by field name or rejected', async () => {
  const { id } = await register(target, 'payments-value', avro('Payment', { cents: 'long' }))
  await target.cluster.createTopic('payments')
  for (const base64 of ['AAAAAAECyAE=', 'AAAAAAEC', 'AAAAA+gC'])
    await expect(importInto('payments', fileOf('raw', linesOf({ value: { base64 } })))).rejects.toThrow(
      '--keep-schema-ids',
    )
  const decoded = fileOf('decoded', linesOf({ value: { cents: 1 }, valueSchemaId: 1 }))
  await expect(importInto('unknown', decoded, '--create')).rejects.toThrow('under the subject unknown-value')
  await importInto('payments', decoded)
  await target.producer.send({ topic: 'payments', timestamp: Date.now(), value: Buffer.of(0, 0, 0, 0, 1, 2) })
  const stored = { topic: 'payments', partition: 0, timestamp: (await recordsOf(target, 'payments'))[1]!.timestamp }
  const { offset } = (await target.cluster.records('payments'))[1]!
  await importInto(
    'same-cluster',
    fileOf('own', linesOf({ ...stored, offset, value: { base64: 'AAAAAAEC' } })),
    '--create',
  )
  expect(await valuesOf('same-cluster')).toHaveLength(1)
  const values = (await recordsOf(target, 'payments')).map(({ value }) => [...value!])
  expect(values).toEqual([
    [0, 0, 0, 0, id, 2],
    [0, 0, 0, 0, 1, 2],
  ])
})

test('an edited value is encoded again, and an incompatible schema is rejected', async () => {
  const { id } = await register(source, 'prices-value', avro('Price', { cents: 'long' }))
  await source.cluster.createTopic('prices')
  await write('prices', [{ value: Buffer.of(0, 0, 0, 0, id, 2) }])
  const file = fileOf('prices', (await download('prices', 'decode=true')).replace('{"cents":1}', '{"cents":2}'))
  await importInto('prices', file, '--create')
  expect((await recordsOf(target, 'prices'))[0]!.value!.at(-1)).toBe(4)
  await register(target, 'clash-value', avro('Price', { cents: 'string' }))
  await expect(importInto('clash', file, '--create')).rejects.toThrow('incompatible with subject clash-value')
})

test.each([
  [{ 'max.message.bytes': 100 }, { value: 'x'.repeat(100) }, 'max.message.bytes=100'],
  [{ 'cleanup.policy': 'compact' }, {}, 'have no key'],
  [{ 'message.timestamp.type': 'LogAppendTime' }, { timestamp: Date.now() }, 'LogAppendTime'],
  [{}, { timestamp: Date.now() + 1e9 }, 'message.timestamp.after.max.ms'],
  [{}, { timestamp: 1 }, 'would delete records at once'],
  [{ 'retention.bytes': 10 }, {}, 'retention.bytes=10'],
  [{}, { partition: 1 }, 'no partition 1'],
])('a topic with %j rejects a record before the first write', async (config, record, message) => {
  const topic = `checked.${message.replaceAll(/\W/g, '')}`
  await target.cluster.createTopic(topic, { config })
  const file = fileOf(topic, linesOf({ key: 'k', value: 'good' }, { value: '', ...record }))
  await expect(importInto(topic, file)).rejects.toThrow(message)
  expect(await valuesOf(topic)).toEqual([])
})

test('an export has no row limit, ends with the newest record, and is rejected if it is cut', async () => {
  await source.cluster.createTopic('many')
  await write(
    'many',
    Array.from({ length: 10_001 }, (_, n) => ({ value: Buffer.from(String(n)) })),
  )
  const whole = await download('many')
  expect(whole).toMatch(/"10000"\}\n\{"end":\{"records":10001\}\}\n$/)
  expect((await download('many', 'limit=2')).match(/"value":"\d+"/g)).toEqual(['"value":"9999"', '"value":"10000"'])
  for (const cut of [
    whole.slice(0, 5_000),
    whole.slice(0, whole.lastIndexOf('{"end"')),
    whole.slice(whole.indexOf('\n') + 1),
  ])
    await expect(importInto('cut', fileOf('cut', cut), '--create')).rejects.toThrow('the export is incomplete')
  await expect(importInto('cut', fileOf('cut', '[\n{"value":""}]'), '--create')).rejects.toThrow('JSON array')
  await expect(importInto('cut', fileOf('cut', whole))).rejects.toThrow('does not exist')
  await topicCommand(
    source,
    'export',
    'many',
    join(directory, 'some'),
    '-o',
    '10',
    '-u',
    '20',
    '--filter',
    'value > 17',
  )
  expect(readFileSync(join(directory, 'some'), 'utf8')).toContain('{"end":{"records":2}}')
})

test('an import continues a longer file, rejects a changed one, and starts over in a re-created topic', async () => {
  const run = (values: string, ...more: string[]) =>
    importInto('again', fileOf('again', linesOf(...values.split('').map((value) => ({ value })))), '--create', ...more)
  await run('ab')
  expect(await run('ab')).toMatchObject({ records: 0, isResumed: true })
  await run('x')
  target.cluster.answer('TxnOffsetCommit', { error: 'GROUP_AUTHORIZATION_FAILED' })
  await expect(run('abc')).rejects.toThrow('transactional ID kavka-import-again')
  await run('abc')
  await expect(run('acc')).rejects.toThrow('The file has changed')
  await run('x', '--again')
  expect((await valuesOf('again')).join('')).toBe('abxcx')
  await runEmbedded(['topic', 'delete', 'again', '--yes'], target.client)
  expect(await run('ab')).toMatchObject({ records: 2, isResumed: false })
})

test('a copy that fails resumes without duplicates, and a later one adds only new records', async () => {
  await source.cluster.createTopic('log')
  await source.cluster.produce('log', 'a', 'b')
  await copy('log', 'log', '--create')
  await source.cluster.produce('log', 'c')
  target.cluster.answer('Produce', { error: 'INVALID_RECORD', topic: 'log' })
  await expect(copy('log', 'log')).rejects.toThrow('again resumes')
  expect(await copy('log', 'log')).toMatchObject({ records: 1 })
  expect(await valuesOf('log')).toEqual(['a', 'b', 'c'])
})

test('a copy omits aborted records, and stops before an open transaction', async () => {
  await source.cluster.createTopic('paid')
  const producer = new Producer({ 'bootstrap.servers': source.cluster.bootstrap.join(), 'transactional.id': 'shop' })
  const warn = jest.spyOn(process.stderr, 'write').mockReturnValue(true)
  try {
    await producer.initTransactions()
    for (const value of ['aborted', 'committed', 'open']) {
      producer.beginTransaction()
      await producer.send({ topic: 'paid', value: Buffer.from(value) })
      if (value !== 'open') await (value === 'aborted' ? producer.abortTransaction() : producer.commitTransaction())
    }
    await copy('paid', 'paid', '--create')
    expect(await valuesOf('paid')).toEqual(['committed'])
    expect(warn).toHaveBeenCalledWith(expect.stringContaining('An open transaction holds back'))
    await topicCommand(source, 'export', 'paid', join(directory, 'paid'), '--read-uncommitted')
    for (const all of [
      readFileSync(join(directory, 'paid'), 'utf8'),
      await download('paid', 'isolation=read_uncommitted'),
    ]) {
      expect(all.match(/"value":.*/g)).toEqual([
        '"value":"aborted","transaction":"aborted"}',
        '"value":"committed"}',
        '"value":"open","transaction":"pending"}',
      ])
      await expect(importInto('paid', fileOf('uncommitted', all))).rejects.toThrow('the record is not committed')
    }
    await expect(copy('paid', 'paid', '--read-uncommitted')).rejects.toThrow('--read-uncommitted')
  } finally {
    warn.mockRestore()
    producer.abort()
  }
})

test.each([
  ['no partition', {}, []],
  ['--repartition', { partition: 0 }, ['--repartition']],
])('an imported tombstone with %s reaches every partition that has its key', async (_, place, more) => {
  const topic = `tombstones${more.length}`
  await target.cluster.createTopic(topic, { partitions: 3, config: { 'cleanup.policy': 'compact' } })
  for (const partition of [0, 1, 2])
    await target.producer.send({ topic, partition, key: Buffer.from('k'), value: Buffer.from('v') })
  await importInto(topic, fileOf(topic, linesOf({ key: 'k', value: null, ...place })), ...more)
  const tombstones = (await recordsOf(target, topic)).filter(({ value }) => value === null)
  expect(tombstones.map(({ partition }) => partition)).toEqual([0, 1, 2])
})

test('a read fails if its topic was created again', async () => {
  await source.cluster.createTopic('reborn')
  await source.cluster.produce('reborn', 'old')
  const selected = await selectTopic(source.client, 'reborn', { offset: 'start', until: 'end' })
  await runEmbedded(['topic', 'delete', 'reborn', '--yes'], source.client)
  await source.cluster.createTopic('reborn')
  await source.cluster.produce('reborn', 'new')
  await expect(Array.fromAsync(selected.scan(selected.ranges).chunks())).rejects.toThrow('created again')
})
