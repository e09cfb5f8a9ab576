/** The REST Proxy on one in-memory node. `rest-proxy.long.test.ts` covers ACLs, forwarding and failover. */
import { once } from 'node:events'
import { connect } from 'node:net'
import type { Cluster, TopicOptions } from '@kavka/kavka/testing'
import { startWatchedCluster as startCluster } from './watched-cluster.ts'

interface Reply {
  readonly status: number
  readonly body: unknown
}

const TEST_MS_MAX = 60_000
const typeOf = (format: string) => ({ 'content-type': `application/vnd.kafka.${format}.v2+json` })
const avro = (name: string): string =>
  JSON.stringify({ type: 'record', name, fields: [{ name: 'item', type: 'string' }] })

let cluster: Cluster
let clusterId: string
let topics = 0

jest.setTimeout(TEST_MS_MAX)

beforeAll(async () => {
  cluster = await startCluster()
  clusterId = ((await call('GET /v3/clusters')).body as { data: { cluster_id: string }[] }).data[0]!.cluster_id
})

afterAll(() => cluster.stop())

async function call(line: string, body?: unknown, headers: Record<string, string> = {}): Promise<Reply> {
  const [method = '', path] = line.split(' ')
  const sent = body === undefined ? null : typeof body === 'string' ? body : JSON.stringify(body)
  const response = await fetch(`${cluster.restProxyUrl}${path}`, { method, headers, body: sent })
  const text = await response.text()
  return { status: response.status, body: text === '' ? null : JSON.parse(text) }
}

async function newTopic(options: TopicOptions = {}): Promise<string> {
  const name = `topic${++topics}`
  await cluster.createTopic(name, options)
  return name
}

async function register(subject: string, schema: string, schemaType = 'AVRO'): Promise<number> {
  const headers = { 'content-type': 'application/json' }
  return ((await call(`POST /subjects/${subject}/versions`, { schema, schemaType }, headers)).body as { id: number }).id
}

const v3 = (topic: string, record: unknown): Promise<Reply> =>
  call(`POST /v3/clusters/${clusterId}/topics/${topic}/records`, record)

/** An instance that reads a new topic with three records, whose timestamps are 100 s apart. */
async function newInstance(): Promise<{ path: string; topic: string; firstMs: number }> {
  const topic = await newTopic()
  const firstMs = cluster.clock.now() - 300_000
  await cluster.produce(topic, ...[0, 1, 2].map((value) => ({ value, timestamp: firstMs + 100_000 * value })))
  const settings = { name: 'one', format: 'json', 'auto.offset.reset': 'earliest', 'auto.commit.enable': 'False' }
  await call(`POST /consumers/${topic}`, settings)
  const path = `/consumers/${topic}/instances/one`
  expect(await call(`POST ${path}/assignments`, { partitions: [{ topic, partition: '0' }] })).toMatchObject({
    status: 204,
  })
  return { path, topic, firstMs }
}

const offsetsIn = ({ body }: Reply): unknown =>
  Array.isArray(body) ? (body as { offset: number }[]).map(({ offset }) => offset) : body

describe('producing', () => {
  test.each<[string, unknown, object]>([
    ['binary', 'AP8=', {}],
    ['json', { a: [1, null] }, {}],
    ['text', 'Köln 😀', {}],
    ['avro', { item: 'pear' }, { value_schema: avro('Order') }],
    ['protobuf', { item: 'pear' }, { value_schema: 'syntax = "proto3"; message Order { string item = 1; }' }],
    ['jsonschema', { item: 'pear' }, { value_schema: '{"type": "object"}' }],
  ])('a %s value and a tombstone are read back', async (format, value, schema) => {
    const topic = await newTopic()
    await call(`POST /topics/${topic}`, { ...schema, records: [{ value }, { value: null }] }, typeOf(format))
    const read = await call(
      `GET /topics/${topic}/partitions/0/records?offset=0&format=${format}&timeout=-1&max_bytes=-1`,
    )
    expect(read.body).toMatchObject([{ value }, { value: null }])
  })

  test('v3 without a type uses the latest schema, and JSON only where there is no subject', async () => {
    const topic = await newTopic()
    const id = await register(`${topic}-value`, avro('Order'))
    expect((await v3(topic, { key: { data: 'k' }, value: { data: { item: 'pear' } } })).body).toMatchObject({
      key: { type: 'JSON' },
      value: { type: 'AVRO', subject: `${topic}-value`, schema_id: id, schema_version: 1 },
    })
    expect(await v3(topic, { value: { data: { item: 1 } } })).toMatchObject({ status: 422 })
    const stored = (await cluster.records(topic)).map((record) => [...record.valueBytes()!])
    expect(stored).toEqual([[0, 0, 0, 0, id, 8, ...Buffer.from('pear')]])
    await call(`DELETE /subjects/${topic}-value`)
    expect(await v3(topic, { value: { data: { item: 1 } } })).toMatchObject({ status: 422 })
  })

  test.each(['key', 'value'])('a schema ID of another subject is rejected for the %s', async (part) => {
    const topic = await newTopic()
    const [own, foreign] = [await register(`${topic}-${part}`, avro('Order')), await register('User', avro('User'))]
    const data = { item: 'pear' }
    const v2 = (id: unknown) =>
      call(`POST /topics/${topic}`, { [`${part}_schema_id`]: id, records: [{ [part]: data }] }, typeOf('avro'))
    const message = `Schema ${foreign} is not registered under subject ${topic}-${part}`
    expect((await v2(foreign)).body).toEqual({ error_code: 42205, message })
    expect((await v3(topic, { [part]: { schema_id: foreign, data } })).body).toEqual({ error_code: 422, message })
    expect(await v3(topic, { [part]: { schema_id: own, subject: 'User', data } })).toMatchObject({ status: 422 })
    expect(await cluster.records(topic)).toEqual([])
    expect(await v2(String(own))).toMatchObject({ status: 200 })
    for (const selection of [{ subject: 'User' }, { subject_name_strategy: 'RECORD_NAME' }])
      expect((await v3(topic, { [part]: { schema_id: foreign, ...selection, data } })).body).toMatchObject({
        [part]: { subject: 'User', schema_version: 1 },
      })
  })

  test("a schema ID follows the subject name strategy of the topic's validation", async () => {
    const topic = await newTopic({
      config: {
        'confluent.value.schema.validation': true,
        'confluent.value.subject.name.strategy': 'RecordNameStrategy',
      },
    })
    const body = { value_schema_id: await register('User', avro('User')), records: [{ value: { item: 'pear' } }] }
    expect(await call(`POST /topics/${topic}`, body, typeOf('avro'))).toMatchObject({ status: 200 })
  })

  test('fields accept quoted numbers and a byte order mark, and data stays as it is', async () => {
    const topic = await newTopic({ partitions: 2 })
    const timestamp = cluster.clock.now() - 5
    const records = [{ value: '7', partition: '1', timestamp: String(timestamp) }]
    await call(`POST /topics/${topic}`, `\uFEFF${JSON.stringify({ records })}`, typeOf('json'))
    const record = { value: { type: 'JSON', data: '7' }, partition_id: '1', timestamp: String(timestamp) }
    await v3(topic, `\uFEFF${JSON.stringify(record)}`)
    const expected = { partition: 1, timestamp, value: '"7"' }
    expect(await cluster.records(topic)).toMatchObject([expected, expected])
  })

  test.each<[string, object, number]>([
    ['an empty partition', { value: 'a', partition: '' }, 422],
    ['a fraction', { value: 'a', partition: '0.5' }, 422],
    ['a boolean as a partition', { value: 'a', partition: 'true' }, 422],
    ['a misspelled field', { vaule: 'a' }, 422],
    ['half of a surrogate pair', { value: '\uD83D' }, 42203],
    ['half of a surrogate pair in a header', { value: 'a', headers: [{ name: '\uD83D' }] }, 42203],
  ])('%s is rejected', async (_name, record, code) => {
    const { body } = await call('POST /topics/rejected', { records: [record] }, typeOf('text'))
    expect(body).toMatchObject({ error_code: code })
  })

  test('records without a key change partitions after 16 KiB', async () => {
    const topic = await newTopic({ partitions: 3 })
    const partitions: number[] = []
    for (let count = 0; count < 4; count++) {
      const { body } = await call(`POST /topics/${topic}`, { records: [{ value: 'x'.repeat(10_000) }] }, typeOf('text'))
      partitions.push((body as { offsets: { partition: number }[] }).offsets[0]!.partition)
    }
    expect(partitions.map((partition) => partition === partitions[0])).toEqual([true, true, false, false])
  })
})

describe('consuming', () => {
  test('an instance seeks by timestamps, and to the end for a time after the last record', async () => {
    const { path, topic, firstMs } = await newInstance()
    const seek = (timestamp: unknown, more = {}) =>
      call(`POST ${path}/positions`, { timestamps: [{ topic, partition: 0, timestamp }], ...more })
    expect(await seek(new Date(firstMs + 150_000).toISOString())).toMatchObject({ status: 204 })
    expect(offsetsIn(await call(`GET ${path}/records?timeout=-1&max_bytes=-1`))).toEqual([2])
    await seek(firstMs + 900_000, { offsets: [] })
    await cluster.produce(topic, { value: 3 })
    expect(offsetsIn(await call(`GET ${path}/records`))).toEqual([3])
    expect(await seek('yesterday')).toMatchObject({ status: 422 })
    expect(await call(`POST ${path}/positions`, { offset: [] })).toMatchObject({ status: 422 })
    await call(`POST ${path}/offsets`, { offsets: [{ topic, partition: '0', offset: '1' }] })
    expect((await cluster.group(topic)).offsets).toMatchObject([{ offset: 2 }])
  })

  test('HEAD has the status of GET, takes no records and leaves no stream open', async () => {
    const { path, topic } = await newInstance()
    for (const found of ['/', '/topics', '/subjects', '/v3/clusters', `/topics/${topic}/events`, `${path}/records`])
      expect([found, await call(`HEAD ${found}`)]).toEqual([found, { status: 200, body: null }])
    for (const missing of ['/topics/missing', '/subjects/missing/versions', `${path}x/records`])
      expect(await call(`HEAD ${missing}`)).toMatchObject({ status: 404 })
    expect(offsetsIn(await call(`GET ${path}/records`))).toEqual([0, 1, 2])
    expect(await (await fetch(`${cluster.restProxyUrl}/metrics`)).text()).toMatch(/^kavka_http_open_streams 0$/m)
  })

  test('a read outlasts its timeout while records exist, and only then', async () => {
    const { path, topic } = await newInstance()
    const delay = cluster.answer('Fetch', { topic, delayMs: 1_300, times: 2 })
    const reads = [`${path}/records?timeout=1`, `/topics/${topic}/partitions/0/records?offset=0&timeout=1`]
    const replies = await Promise.all(reads.map((read) => call(`GET ${read}`)))
    expect([delay.given, ...replies.map(offsetsIn)]).toEqual([2, [0, 1, 2], [0, 1, 2]])
    expect(offsetsIn(await call(`GET ${path}/records?timeout=1`))).toEqual([])
  })
})

test('every URL in a response has the host and the path prefix of the reverse proxy', async () => {
  const headers = { 'x-forwarded-proto': 'https', 'x-forwarded-host': 'example.com', 'x-forwarded-prefix': '/kafka/' }
  const base = 'https://example.com/kafka'
  expect((await call('POST /consumers/g', { name: 'a b' }, headers)).body).toEqual({
    instance_id: 'a b',
    base_uri: `${base}/consumers/g/instances/a%20b`,
  })
  expect((await call('GET /v3/clusters', undefined, headers)).body).toMatchObject({
    metadata: { self: `${base}/v3/clusters` },
    data: [{ metadata: { self: `${base}/v3/clusters/${clusterId}` } }],
  })
  expect((await call('GET /', undefined, headers)).body).toMatchObject({
    paths: expect.arrayContaining(['/kafka/metrics']) as unknown,
  })
})

describe('a lost response', () => {
  test('is delivered again after a reset of its connection', async () => {
    const { path } = await newInstance()
    const { hostname, port, host } = new URL(cluster.restProxyUrl)
    const socket = connect(Number(port), hostname)
    socket.write(`GET ${path}/records HTTP/1.1\r\nHost: ${host}\r\n\r\n`)
    await once(socket, 'data')
    await once(socket.resetAndDestroy(), 'close')
    await call(`GET ${path}/assignments`)
    expect(offsetsIn(await call(`GET ${path}/records`))).toEqual([0, 1, 2])
  })

  test('is delivered again until the client sends its cursor', async () => {
    const { path } = await newInstance()
    const poll = async (cursor: string) => {
      const response = await fetch(`${cluster.restProxyUrl}${path}/records?max_bytes=1&cursor=${cursor}`)
      return [offsetsIn({ status: 200, body: await response.json() }), response.headers.get('kavka-cursor')!] as const
    }
    const [[lost], [first, cursor]] = [await poll('0'), await poll('0')]
    expect([lost, first, (await poll(cursor))[0], (await poll(cursor))[0]]).toEqual([[0], [0], [1], [1]])
  })
})

test('jobs that exceed one page all arrive in one response, with their first delivery', async () => {
  const topic = await newTopic()
  const records = Array.from({ length: 5 }, () => ({ value: 'a'.repeat(700_000) }))
  for (const record of records) await cluster.produce(topic, record)
  const jobs: { receipt: string }[] = []
  while (jobs.length < records.length) {
    const { body } = await call(`POST /share-groups/${topic}/jobs`, { topics: [topic], format: 'text', max_records: 9 })
    jobs.push(...(body as { jobs: typeof jobs }).jobs)
  }
  expect(jobs).toMatchObject(records.map((_, offset) => ({ offset, delivery_count: 1 })))
  const accept = jobs.map(({ receipt }) => receipt)
  expect((await call(`POST /share-groups/${topic}/acknowledgements`, { accept })).body).toEqual({ failed: [] })
})
