/** The REST Proxy on three processes with SASL and ACLs. The tests share the cluster, and the last one kills nodes. */
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs'
import { Consumer, KafkaClient, partitionOfKey, Producer } from '@kavka/client'
import { freePorts } from '@kavka/testkit'
import { eventually } from '../../support/process/eventually.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

interface Reply<Body> {
  readonly status: number
  readonly text: string
  readonly body: Body
}
interface Row {
  readonly value: number
  readonly partition: number
  readonly offset: number
  readonly receipt: string
  readonly delivery_count: number
}
interface CallOptions {
  readonly user?: string
  readonly headers?: Readonly<Record<string, string>>
}

const JSON_RECORDS = { 'content-type': 'application/vnd.kafka.json.v2+json' }
let cluster: ProcessCluster
let admin: KafkaClient
let urls: readonly string[]

beforeAll(async () => {
  cluster = await ProcessCluster.create({
    properties: {
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,USERS:SASL_PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN',
      'listener.name.users.plain.sasl.jaas.config':
        'org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="alice-password" user_bob="bob-password" user_eve="eve-password";',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:alice;User:bob;User:ANONYMOUS',
      'auto.create.topics.enable': 'false',
      'transaction.state.log.num.partitions': '1',
      'share.coordinator.state.topic.num.partitions': '1',
      'kavka.console.enable': 'true',
      'kavka.rest.proxy.enable': 'true',
    },
  })
  const ports = await freePorts(4)
  for (const [index, { propertiesFile }] of cluster.nodes.entries()) {
    const text = readFileSync(propertiesFile, 'utf8')
    writeFileSync(propertiesFile, text.replace(/^listeners=.*/m, `$&,USERS://127.0.0.1:${ports[index]}`))
  }
  appendFileSync(cluster.node(3).propertiesFile, `kavka.rest.proxy.port=${ports[3]}\n`)
  urls = [cluster.httpAddress(1), cluster.httpAddress(2), `http://127.0.0.1:${ports[3]}`]
  await cluster.startAll()
  admin = new KafkaClient({ 'bootstrap.servers': cluster.bootstrap })
  const names = ['keys', 'stream', 'shared', 'aborted', 'jobs', 'quota', 'failover', 'large', 'recreated']
  const topics = names.map((name) => ({ name, numPartitions: 3, replicationFactor: 3 }))
  const configs = [{ name: 'cleanup.policy', value: 'compact' }]
  const compacted = { name: 'compacted', numPartitions: 1, replicationFactor: 3, configs }
  await admin.toController('CreateTopics', { topics: [...topics, compacted], timeoutMs: 30_000 })
}, 60_000)

afterAll(async () => {
  admin.close()
  await cluster.dispose()
})

function open(
  node: number,
  method: string,
  path: string,
  body?: unknown,
  options: CallOptions = {},
): Promise<Response> {
  const { user = 'alice', headers } = options
  return fetch(`${urls[node - 1]}${path}`, {
    method,
    headers: { authorization: `Basic ${btoa(`${user}:${user}-password`)}`, ...headers },
    body: body === undefined ? null : typeof body === 'string' ? body : JSON.stringify(body),
  })
}

async function call<Body = unknown>(...request: Parameters<typeof open>): Promise<Reply<Body>> {
  const response = await open(...request)
  const text = await response.text()
  return { status: response.status, text, body: (text === '' ? null : JSON.parse(text)) as Body }
}

async function produce(node: number, topic: string, values: readonly number[]): Promise<void> {
  const records = values.map((value) => ({ value, partition: value % 3 }))
  expect(await call(node, 'POST', `/topics/${topic}`, { records }, { headers: JSON_RECORDS })).toMatchObject({
    status: 200,
  })
}

async function subscribe(group: string, topic: string, settings: object = {}): Promise<string> {
  const body = { name: 'one', format: 'json', 'auto.offset.reset': 'earliest', ...settings }
  expect(await call(1, 'POST', `/consumers/${group}`, body)).toMatchObject({ status: 200 })
  const path = `/consumers/${group}/instances/one`
  expect(await call(2, 'POST', `${path}/subscription`, { topics: [topic] })).toMatchObject({ status: 204 })
  return path
}

async function poll(node: number, path: string): Promise<readonly number[]> {
  const reply = await call<Row[]>(node, 'GET', `${path}/records?timeout=100`)
  expect(reply).toMatchObject({ status: 200 })
  return reply.body.map(({ value }) => value)
}

/** Polls through the given nodes in rotation until `count` records have arrived. */
async function drain(nodes: readonly number[], path: string, count: number): Promise<readonly number[]> {
  const values: number[] = []
  for (let round = 0; values.length < count; round++) values.push(...(await poll(nodes[round % nodes.length]!, path)))
  return sorted(values)
}

const sorted = (values: readonly number[]): number[] => values.toSorted((one, other) => one - other)
const range = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, index) => from + index)

test('a key selects the partition of the Java client, and 64-bit numbers stay exact', async () => {
  const body =
    '{"records": [{"key": {"b": 1, "2": 2}, "value": {"id": 9223372036854775807}, "headers": [{"name": "h", "value": "AQ=="}]}]}'
  const partition = partitionOfKey(Buffer.from('{"b":1,"2":2}'), 3)
  expect((await call(1, 'POST', '/topics/keys', body, { headers: JSON_RECORDS })).body).toMatchObject({
    offsets: [{ partition, offset: 0, error_code: null }],
  })
  const { text } = await call(3, 'GET', `/topics/keys/partitions/${partition}/records?offset=0&format=json`)
  expect(text).toContain('"key":{"b":1,"2":2},"value":{"id":9223372036854775807}')
  expect(text).toContain('"headers":[{"key":"h","value":"AQ=="}]')
})

test('bad requests get the error codes of Confluent, and ACLs apply', async () => {
  const codeOf = async (...request: Parameters<typeof open>): Promise<unknown> =>
    (await call<{ error_code: number }>(...request)).body.error_code
  const one = { records: [{ value: 1 }] }
  const headers = JSON_RECORDS
  const binary = { headers: { 'content-type': 'application/vnd.kafka.binary.v2+json' } }
  expect(await codeOf(1, 'POST', '/topics/nothing', one, { headers })).toBe(40401)
  expect(await codeOf(1, 'POST', '/topics/keys/partitions/3', one, { headers })).toBe(40402)
  expect(await codeOf(1, 'POST', '/topics/keys', one)).toBe(415)
  expect(await codeOf(1, 'POST', '/topics/keys', { records: [{ valeu: 1 }] }, { headers })).toBe(422)
  expect(await codeOf(1, 'POST', '/topics/keys', { records: [{ value: 'not base64' }] }, binary)).toBe(42203)
  expect(await codeOf(1, 'POST', '/topics/keys', { records: [{ value: 'x'.repeat(2e6) }] }, { headers })).toBe(413)
  expect(await codeOf(1, 'POST', '/topics/keys', one, { headers, user: 'nobody' })).toBe(40101)
  const eve = { headers, user: 'eve' }
  expect(await codeOf(1, 'POST', '/topics/keys', one, eve)).toBe(40301)
  expect(await codeOf(1, 'POST', '/consumers/g', {}, eve)).toBe(40301)
  expect(await codeOf(1, 'POST', '/share-groups/g/jobs', { topics: ['keys'] }, eve)).toBe(40301)
  for (const path of ['', '/events', '/partitions/0/offsets', '/partitions/0/records?offset=0'])
    expect(await codeOf(1, 'GET', `/topics/keys${path}`, undefined, eve)).toBe(40301)
  expect((await call(1, 'GET', '/topics', undefined, eve)).body).toEqual([])
})

test('a v3 stream reports each record before the next one is sent', async () => {
  const { body } = await call<{ data: { cluster_id: string }[] }>(1, 'GET', '/v3/clusters')
  const upload = new TransformStream<Uint8Array>()
  const writer = upload.writable.getWriter()
  void writer.write(Buffer.from('{"partition_id": 1, "value": {"type": "STRING", "data": "}"}}{"value"'))
  const response = await fetch(`${urls[1]}/v3/clusters/${body.data[0]!.cluster_id}/topics/stream/records`, {
    method: 'POST',
    headers: { authorization: `Basic ${btoa('alice:alice-password')}` },
    body: upload.readable,
    duplex: 'half',
  })
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader()
  const next = async (): Promise<unknown> => JSON.parse((await reader.read()).value!)
  expect(await next()).toMatchObject({
    error_code: 200,
    partition_id: 1,
    offset: 0,
    value: { type: 'STRING', size: 1 },
  })
  void writer.write(Buffer.from(': {"type": "BINARY", "data": 1}}\n'))
  expect(await next()).toEqual({ error_code: 422, message: 'value.data: expected a base64 string' })
  void writer.write(Buffer.from('{"value": '))
  void writer.close()
  expect(await next()).toMatchObject({ error_code: 400 })
})

test('an instance delivers on its first poll, belongs to its creator, and shares a group with a native consumer', async () => {
  await produce(1, 'shared', range(0, 9))
  const path = await subscribe('mixed', 'shared')
  const first = await poll(3, path)
  expect(first).not.toEqual([])
  expect(sorted([...first, ...(await drain([1, 2, 3], path, 9 - first.length))])).toEqual(range(0, 9))
  expect((await call(1, 'GET', `${path}/records`, undefined, { user: 'bob' })).body).toMatchObject({
    error_code: 40403,
  })
  expect((await call(3, 'POST', '/consumers/mixed', { name: 'one' })).body).toMatchObject({ error_code: 40902 })
  expect(await call(1, 'POST', `${path}/offsets`)).toMatchObject({ status: 200 })

  const native = new Consumer({
    'bootstrap.servers': cluster.bootstrap,
    'group.id': 'mixed',
    'auto.offset.reset': 'earliest',
  })
  try {
    const natively: number[] = []
    const pollNatively = async (): Promise<number> =>
      natively.push(...(await native.poll(50)).map(({ value }) => Number(String(value))))
    native.subscribe(['shared'])
    // The instance receives no request during this rebalance.
    while (native.assignment.length === 0) await pollNatively()
    await produce(2, 'shared', range(9, 18))
    const share = 3 * native.assignment.length
    while (natively.length < share) await pollNatively()
    expect(sorted([...natively, ...(await drain([2, 3], path, 9 - share))])).toEqual(range(9, 18))
    expect(await call(3, 'DELETE', path)).toMatchObject({ status: 204 })
    const { groups } = await admin.toCoordinator({ type: 'group', key: 'mixed' }, 'DescribeGroups', {
      groups: ['mixed'],
    })
    expect(groups[0]!.members).toHaveLength(1)
    expect(await call(1, 'GET', `${path}/records`)).toMatchObject({ status: 404 })
  } finally {
    native.abort()
  }
}, 30_000)

test('an invalid record of a v3 stream does not fail or reorder the others', async () => {
  const { body } = await call<{ data: { cluster_id: string }[] }>(1, 'GET', '/v3/clusters')
  // A compacted topic rejects a record without a key.
  const objects = range(0, 7).map((data) => JSON.stringify(data % 3 === 2 ? {} : { key: { type: 'JSON', data } }))
  const path = `/v3/clusters/${body.data[0]!.cluster_id}/topics/compacted/records`
  const lines = (await (await open(1, 'POST', path, objects.join(''))).text()).trim().split('\n')
  const reports = lines.map((line) => JSON.parse(line) as { error_code: number; offset?: number })
  expect(reports.map((report) => report.offset ?? report.error_code)).toEqual([0, 1, 400, 2, 3, 400, 4])
})

async function assign(group: string, topic: string): Promise<string> {
  await call(1, 'POST', `/consumers/${group}`, { name: 'one', format: 'json', 'auto.offset.reset': 'earliest' })
  const path = `/consumers/${group}/instances/one`
  const partitions = [{ topic, partition: 0 }]
  expect(await call(1, 'POST', `${path}/assignments`, { partitions })).toMatchObject({ status: 204 })
  return path
}

test('nodes forward large requests and responses of an instance', async () => {
  const path = await assign('large', 'large')
  const value = 'x'.repeat(300_000)
  for (const node of [1, 2]) {
    await call(1, 'POST', '/topics/large/partitions/0', { records: [{ value }] }, { headers: JSON_RECORDS })
    expect((await call(node, 'GET', `${path}/records?timeout=10000`)).body).toMatchObject([{ value }])
    const offsets = range(0, 5_000).map(() => ({ topic: 'large', partition: 0, offset: node }))
    expect(await call(node, 'POST', `${path}/positions`, { offsets })).toMatchObject({ status: 204 })
  }
  await call(1, 'DELETE', path)
}, 30_000)

test('an instance reads a recreated topic from its start', async () => {
  const path = await assign('recreated', 'recreated')
  await produce(1, 'recreated', [0, 3])
  expect(await drain([1], path, 2)).toEqual([0, 3])
  const name = 'recreated'
  await admin.toController('DeleteTopics', { topics: [{ name }], timeoutMs: 30_000 })
  await admin.toController('CreateTopics', {
    topics: [{ name, numPartitions: 1, replicationFactor: 3 }],
    timeoutMs: 30_000,
  })
  const producer = new Producer({ 'bootstrap.servers': cluster.bootstrap })
  await Promise.all(['6', '7', '8'].map((value) => producer.send({ topic: name, value: Buffer.from(value) })))
  await producer.close()
  expect(await drain([1], path, 1)).toEqual([6, 7, 8])
  await call(1, 'DELETE', path)
}, 30_000)

test('not even a super user can write the state of instances', async () => {
  await call(1, 'DELETE', await assign('forged', 'keys'))
  const forged = { records: [{ key: ['bob', 'forged', 'one'], value: null }] }
  for (const node of [1, 2]) {
    const reply = await call(node, 'POST', '/topics/__rest_proxy_consumers', forged, { headers: JSON_RECORDS })
    expect(reply.text).toContain('Only brokers can write to the topic __rest_proxy_consumers')
  }
})

test('server-sent events hide aborted transactions and resume on another node', async () => {
  const producer = new Producer({ 'bootstrap.servers': cluster.bootstrap, 'transactional.id': 'aborting' })
  await producer.initTransactions()
  producer.beginTransaction()
  await producer.send({ topic: 'aborted', partition: 0, value: Buffer.from('99') })
  await producer.abortTransaction()
  await producer.close()
  const read = async (node: number, count: number, headers = {}): Promise<{ id: string; values: number[] }> => {
    const response = await open(node, 'GET', '/topics/aborted/events?from=earliest', undefined, { headers })
    let text = ''
    for await (const chunk of response.body!.pipeThrough(new TextDecoderStream())) {
      const events = [...(text += chunk).matchAll(/^id: (.*)\ndata: (.*)\n\n/gm)].slice(0, count)
      if (events.length === count)
        return { id: events.at(-1)![1]!, values: events.map((event) => (JSON.parse(event[2]!) as Row).value) }
    }
    throw new Error(`The stream ended: ${text}`)
  }
  await produce(1, 'aborted', range(0, 9))
  const first = await read(1, 4)
  const rest = await read(3, 5, { 'last-event-id': first.id })
  expect(sorted([...first.values, ...rest.values])).toEqual(range(0, 9))
}, 30_000)

test('a worker takes jobs through one node and acknowledges them through another', async () => {
  await produce(1, 'jobs', range(0, 6))
  const take = async (node: number, count: number, timeout = 10_000): Promise<Row[]> => {
    const reply = await call<{ jobs: Row[] }>(node, 'POST', '/share-groups/workers/jobs', {
      topics: ['jobs'],
      max_records: count,
      timeout,
    })
    expect(reply).toMatchObject({ status: 200 })
    return reply.body.jobs
  }
  const acknowledge = async (node: number, body: object, user = 'alice'): Promise<number> =>
    (await call(node, 'POST', '/share-groups/workers/acknowledgements', body, { user })).status
  const [first, ...others] = await take(1, 1)
  expect(others).toEqual([])
  const receipts = [first!.receipt]
  expect(await acknowledge(2, { accept: receipts }, 'bob')).toBe(409)
  expect(await acknowledge(2, { renew: receipts })).toBe(200)
  expect(await acknowledge(3, { release: receipts })).toBe(200)
  expect(await acknowledge(3, { accept: receipts })).toBe(409)
  const done: Row[] = []
  for (let round = 0; done.length < 6; round++) {
    const jobs = await take((round % 3) + 1, 2)
    expect(await acknowledge(((round + 1) % 3) + 1, { accept: jobs.map(({ receipt }) => receipt) })).toBe(200)
    done.push(...jobs)
  }
  expect(sorted(done.map(({ value }) => value))).toEqual(range(0, 6))
  expect(done.filter((job) => job.delivery_count > 1)).toMatchObject([{ value: first!.value, delivery_count: 2 }])
  expect(await take(1, 5, 0)).toEqual([])
}, 30_000)

test('a user over the produce quota is rejected with Retry-After', async () => {
  const entity = [{ entityType: 'user', entityName: 'bob' }]
  const ops = [{ key: 'producer_byte_rate', value: 1_000, remove: false }]
  await admin.toAnyBroker('AlterClientQuotas', { entries: [{ entity, ops }] })
  const records = [{ value: 'x'.repeat(100_000) }]
  const rejected = await eventually(
    async () => {
      const response = await open(1, 'POST', '/topics/quota', { records }, { user: 'bob', headers: JSON_RECORDS })
      await response.text()
      return response.status === 429 ? response : null
    },
    { what: 'the quota applies' },
  )
  expect(Number(rejected.headers.get('retry-after'))).toBeGreaterThan(1)
  await produce(1, 'quota', [1])
}, 30_000)

test('an instance survives the restart and the death of its node', async () => {
  const holder = async (nodes: readonly number[]): Promise<number> => {
    for (const node of nodes) {
      const metrics = await (await fetch(`${cluster.httpAddress(node)}/metrics`)).text()
      if (metrics.includes('kavka_rest_proxy_consumers{api="consumer"} 1')) return node
    }
    throw new Error('No node runs the instance')
  }
  const without = (node: number): number[] => [1, 2, 3].filter((one) => one !== node)
  // Nothing is ever committed, so only the stored positions can prevent a gap.
  const path = await subscribe('survivors', 'failover', {
    'auto.offset.reset': 'latest',
    'auto.commit.enable': 'false',
  })
  await produce(1, 'failover', range(0, 6))
  expect(await drain([1, 2, 3], path, 6)).toEqual(range(0, 6))

  const stopped = await holder([1, 2, 3])
  await cluster.node(stopped).signal('SIGTERM')
  await produce(without(stopped)[0]!, 'failover', range(6, 12))
  expect(await drain(without(stopped), path, 6)).toEqual(range(6, 12))
  cluster.node(stopped).launch()
  await cluster.node(stopped).serving()
  await eventually(
    async () =>
      (await admin.refresh('all')).topics.every(({ partitions }) =>
        partitions.every(({ isrNodes }) => isrNodes.length === 3),
      ),
    { what: 'the restarted node is in every ISR' },
  )

  expect(await poll(stopped, path)).toEqual([])
  await produce(stopped, 'failover', [12])
  expect(await drain([stopped], path, 1)).toEqual([12])
  const killed = await holder([1, 2, 3])
  await cluster.node(killed).signal('SIGKILL')
  await produce(without(killed)[0]!, 'failover', range(13, 18))
  // No later request has confirmed the last response, so its record is delivered again.
  expect(await drain(without(killed), path, 6)).toEqual(range(12, 18))
}, 60_000)
