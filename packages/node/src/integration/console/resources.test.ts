/** The console's resources on three nodes. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { AcknowledgeType, commitOffsets, Consumer, KafkaClient, Producer, ShareConsumer } from '@kavka/client'
import { brokerReport } from '@kavka/operations'
import type * as Api from '@kavka/console'
import { ConsoleClient, eventually } from '../../testing/console-client.ts'
import { TestNodes } from '../../testing/test-nodes.ts'

const bucket = mkdtempSync(join(tmpdir(), 'kavka-bucket-'))
const nodes = new TestNodes({
  'kavka.bucket.url': bucket,
  'remote.log.manager.task.interval.ms': '20',
  'kavka.console.enable': 'true',
  'kavka.console.allow.anonymous': 'true',
  'controlled.shutdown.enable': 'false',
  'transaction.state.log.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
})
// Every test sends dozens of requests to three nodes that sync to disk; none asserts how long that takes.
jest.setTimeout(30_000)

const api = new ConsoleClient(nodes)
const closers: (() => void)[] = []
const MINUTE_AGO = Date.now() - 60_000
const EARLIEST_LOCAL = -4
let kafka: KafkaClient

const properties = (more = {}) => ({ 'bootstrap.servers': `127.0.0.1:${nodes.nodes.get(1)!.port}`, ...more })
const create = (name: string, partitions = 1) => api.send('POST', '/topics', { name, partitions, replicationFactor: 3 })
const matches = (path: string, expected: object) =>
  eventually(async () => expect(await api.get(path)).toMatchObject(expected))
const idsOf = ({ records }: Pick<Api.RecordPage, 'records'>) => records.map(({ key }) => Number(key!.data))

function opened<Client extends { abort(): void }>(client: Client): Client {
  closers.push(() => client.abort())
  return client
}

beforeAll(async () => {
  await nodes.startAll(3)
  kafka = new KafkaClient(properties())
  await create('orders', 3)
  const producer = opened(new Producer(properties()))
  const record = (id: number) => ({
    topic: 'orders',
    partition: id % 3,
    timestamp: MINUTE_AGO + id,
    key: Buffer.from(String(id)),
    value: Buffer.from(`{"order":"A-${id}","id":${9_007_199_254_740_000n + BigInt(id)},"pad":"${'x'.repeat(900)}"}`),
  })
  await Promise.all(Array.from({ length: 1_500 }, (_, id) => producer.send(record(id))))
}, 60_000)
afterAll(async () => {
  for (const close of closers) close()
  kafka.close()
  await nodes.clear()
  rmSync(bucket, { recursive: true, force: true })
}, 30_000)

test('topics are listed, described, changed and deleted', async () => {
  await matches('/topics/orders', {
    records: 1_500,
    lastRecordMs: MINUTE_AGO + 1_499,
    partitionDetails: [{ endOffset: 500 }, {}, {}],
  })
  const { topics } = await api.get<Api.TopicList>('/topics')
  expect(topics.find(({ name }) => name === 'orders')!.sizeBytes).toBeGreaterThan(1_350_000)
  expect((await api.get<Api.TopicProducers>('/topics/orders/producers')).producers).toHaveLength(3)
  await create('scratch')
  await api.send('POST', '/topics/scratch/records', { value: 'a' })
  await api.send('POST', '/topics/scratch/partitions', { add: 1 })
  await api.send('PATCH', '/topics/scratch/configs', { configs: { 'retention.ms': '5000000' } })
  const changed = expect.objectContaining({ name: 'retention.ms', value: '5000000', source: 'topic' })
  await matches('/topics/scratch/configs', { configs: expect.arrayContaining([changed]) })
  await api.send('POST', '/topics/scratch/delete-records', { before: 'end' })
  await matches('/topics/scratch', { partitions: 2, records: 0 })
  await api.send('DELETE', '/topics/scratch')
  await eventually(async () => expect((await api.call('GET', '/topics/scratch')).status).toBe(404))
})

test('applies exactly the plan that a dry run showed, and only to the same topic', async () => {
  const path = '/topics/planned/delete-records'
  await create('planned')
  await api.send('POST', '/topics/planned/records', { value: 'shown' })
  expect(await api.call('POST', path, { before: '5000' })).toMatchObject({ status: 400 })
  const plan = await api.send<Api.Plan>('POST', `${path}/dry-run`, { before: 'end' })
  expect(plan).toMatchObject({ isDestructive: true, effects: [{ kind: 'erases', count: 1 }], refusals: [] })
  await api.send('POST', '/topics/planned/records', { value: 'later' })
  expect(await api.call('POST', `${path}?plan=${plan.id}`, { before: 'end' })).toMatchObject({ status: 409 })
  await api.send('POST', `${path}?plan=${plan.id}`, plan.pinned as object)
  await matches('/topics/planned', { records: 1 })

  await api.send('DELETE', '/topics/planned')
  await create('planned')
  await api.send('POST', '/topics/planned/records', { value: 'of another topic' })
  expect(await api.call('POST', `${path}?plan=${plan.id}`, plan.pinned as object)).toMatchObject({ status: 409 })
  await api.send('DELETE', '/topics/planned')
})

test.each(['newest', 'start'])('pages from %s return every record once, in time order', async (from) => {
  const ids: number[] = []
  for (let cursor: string | null = ''; cursor !== null;) {
    const page: Api.RecordPage = await api.get(
      `/topics/orders/records?from=${from}&limit=700${cursor && `&cursor=${cursor}`}`,
    )
    ids.push(...idsOf(page))
    cursor = page.cursor
  }
  expect(from === 'start' ? ids : ids.toReversed()).toEqual(Array.from({ length: 1_500 }, (_, id) => id))
})

test('a search finds an exact 64-bit number and reports its progress', async () => {
  const path = `/topics/orders/records/search?filter=${encodeURIComponent('value.id = 9007199254740993')}`
  const events = await Array.fromAsync(api.events<Api.RecordEvent>(path))
  expect(events.flatMap((event) => (event.type === 'records' ? idsOf(event) : []))).toEqual([993])
  expect(events.at(-1)).toMatchObject({ type: 'done', scannedRecords: 1_500, fraction: 1, cursor: null })
  expect(idsOf(await api.get(`/topics/orders/records?from=@${MINUTE_AGO + 10}&limit=2`))).toEqual([10, 11])
  for (const query of ['filter=(a', 'from=soon', 'cursor=!', 'limit=0'])
    expect((await api.call('GET', `/topics/orders/records?${query}`)).status).toBe(400)
})

test('a tail shows new records; null differs from empty, and formulas stay text in CSV', async () => {
  await create('notes')
  for await (const event of api.events<Api.RecordEvent>('/topics/notes/records/tail')) {
    if (event.type === 'records') break
    await api.send('POST', '/topics/notes/records', { key: '', value: null })
  }
  await api.send('POST', '/topics/notes/records', { key: '=1+1', value: { encoding: 'base64', data: 'AP8=' } })
  expect(await api.get('/topics/notes/partitions/0/records/0')).toMatchObject({ key: { data: '' }, value: null })
  const csv = await (await api.fetch('GET', '/topics/notes/records/export?format=csv&from=start')).text()
  expect(csv).toContain(`,"",utf8,,null,`)
  expect(csv).toContain(`,"'=1+1",utf8,"AP8=",base64,`)
  expect((await api.call('GET', '/topics/notes/partitions/0/records/9')).status).toBe(404)
  expect((await api.call('POST', '/topics/missing/records', { value: 'a' })).status).toBe(404)
})

test('a group without members is diagnosed, exported as metrics and reset', async () => {
  await commitOffsets(
    kafka,
    'billing',
    [0, 1, 2].map((partition) => ({ topic: 'orders', partition, offset: 100 })),
  )
  const group = await api.get<Api.GroupDetail>('/groups/billing')
  expect(group).toMatchObject({ lag: 1_200, diagnosis: { cause: 'no-members' } })
  expect(group.lagSeconds).toBeGreaterThan(59)
  const metricsUrl = `http://127.0.0.1:${nodes.nodes.get(group.coordinator)!.node.httpPort}/metrics`
  await eventually(async () =>
    expect(await (await fetch(metricsUrl)).text()).toContain(
      'kavka_consumergroup_lag_cause{consumergroup="billing",cause="no-members"} 1',
    ),
  )
  await matches('/topics/orders/groups', { groups: [{ id: 'billing', lag: 1_200 }] })
  const plan = await api.send<Api.ResetPlan>('POST', '/groups/billing/reset-offsets/preview', { to: '-10' })
  expect(plan.partitions[0]).toMatchObject({ before: 100, after: 490, lagAfter: 10 })
  expect(await api.get('/groups/billing')).toMatchObject({ lag: 1_200 })
  await api.send('POST', '/groups/billing/reset-offsets', { to: 'end' })
  expect(await api.get('/groups/billing')).toMatchObject({ lag: 0, lagSeconds: 0, diagnosis: null })
  await api.send('DELETE', '/groups/billing')
  expect((await api.call('GET', '/groups/billing')).status).toBe(404)
})

test('an open transaction is named as the cause of lag', async () => {
  await create('payments')
  const producer = opened(new Producer(properties({ 'transactional.id': 'payer' })))
  await producer.initTransactions()
  producer.beginTransaction()
  await producer.send({ topic: 'payments', value: Buffer.from('a'), timestamp: MINUTE_AGO })
  await commitOffsets(kafka, 'ledger', [{ topic: 'payments', partition: 0, offset: 0 }])
  const consumer = opened(new Consumer(properties({ 'group.id': 'ledger', 'isolation.level': 'read_committed' })))
  consumer.subscribe(['payments'])
  while (consumer.assignment.length === 0) await consumer.poll(50)
  await matches('/groups/ledger', {
    diagnosis: { cause: 'open-transaction' },
    members: [{}],
    rebalances: [{ reason: 'member-joined' }],
  })
  await matches('/transactions', { transactions: [{ transactionalId: 'payer', state: 'Ongoing' }] })
  expect((await api.call('POST', '/groups/ledger/reset-offsets', { to: 'end' })).status).toBe(409)
  await producer.abortTransaction()
}, 20_000)

test('a quota is named as the cause of lag', async () => {
  const entity = [{ type: 'client-id', name: 'reporter' }]
  await api.send('PATCH', '/quotas', { entity, values: { consumer_byte_rate: 5_000 } })
  await matches('/quotas', { quotas: [{ entity, values: { consumer_byte_rate: 5_000 } }] })
  await commitOffsets(
    kafka,
    'reports',
    [0, 1, 2].map((partition) => ({ topic: 'orders', partition, offset: 0 })),
  )
  const consumer = opened(
    new Consumer(properties({ 'group.id': 'reports', 'client.id': 'reporter', 'enable.auto.commit': 'false' })),
  )
  consumer.subscribe(['orders'])
  await eventually(async () => {
    await consumer.poll(50)
    expect(await api.get('/groups/reports')).toMatchObject({ diagnosis: { cause: 'quota' } })
  })
  await matches('/clients', { clients: expect.arrayContaining([expect.objectContaining({ clientId: 'reporter' })]) })
}, 20_000)

test('a share group shows its records in flight, and its dead-letter queue is redriven once', async () => {
  await Promise.all([
    create('jobs'),
    api.send('POST', '/topics', {
      name: 'dlq.jobs',
      replicationFactor: 3,
      configs: { 'errors.deadletterqueue.group.enable': 'true' },
    }),
  ])
  const configs = { 'share.auto.offset.reset': 'earliest', 'errors.deadletterqueue.topic.name': 'dlq.jobs' }
  await api.send('PATCH', '/groups/workers/configs', { configs })
  await api.send('POST', '/topics/jobs/records', { value: 'job' })
  const consumer = opened(
    new ShareConsumer(properties({ 'group.id': 'workers', 'share.acknowledgement.mode': 'explicit' }), ['jobs']),
  )
  let records = await consumer.poll(100)
  while (records.length === 0) records = await consumer.poll(100)
  await matches('/groups/workers', {
    type: 'share',
    deadLetterTopic: 'dlq.jobs',
    partitions: [{ inFlight: 1, lag: 1 }],
  })
  consumer.acknowledge(records[0]!, AcknowledgeType.REJECT)
  await consumer.commit()
  await matches('/topics/dlq.jobs', { records: 1 })
  expect(await api.send('POST', '/topics/dlq.jobs/redrive', {})).toMatchObject({ sent: 1 })
  // The commit marker can arrive after the redrive's response.
  await matches('/topics/jobs/records', { records: [{ value: { data: 'job' } }, { offset: 0 }] })
  expect(await api.send('POST', '/topics/dlq.jobs/redrive', {})).toMatchObject({ sent: 0 })
}, 20_000)

test('brokers, the quorum and reassignments are served; node controls are not', async () => {
  await matches('/brokers', { brokers: [1, 2, 3].map((id) => ({ id, state: 'up', logDirs: [{}] })) })
  await matches('/quorum', { replicas: [{ id: 1 }, { id: 2 }, { id: 3 }] })
  expect((await api.get<Api.ConfigList>('/brokers/2/configs')).configs).toContainEqual(
    expect.objectContaining({ name: 'node.id', value: '2' }),
  )
  const { partitionDetails } = await api.get<Api.TopicDetail>('/topics/notes')
  const replicas = partitionDetails[0]!.replicas.toReversed()
  const fewer = { topic: 'notes', partition: 0, replicas: replicas.slice(0, 1) }
  const plan = await api.send<Api.Plan>('POST', '/reassignments/dry-run', fewer)
  expect(plan.isDestructive).toBe(true)
  await api.send('POST', '/reassignments', { topic: 'notes', partition: 0, replicas })
  await matches('/topics/notes', { partitionDetails: [{ replicas }] })
  expect((await api.call('POST', `/reassignments?plan=${plan.id}`, fewer)).status).toBe(409)
  await matches('/reassignments', { reassignments: [] })
  await api.send('POST', '/leader-elections')
  await matches('/topics/notes', { partitionDetails: [{ leader: replicas[0] }] })
  expect(await api.get('/acls')).toEqual({ enabled: false, acls: [] })
  expect((await api.call('POST', '/nodes/2/kill')).status).toBe(404)
})

test("the topic's limit decides whether a record is too large", async () => {
  await api.send('POST', '/topics', {
    name: 'large',
    replicationFactor: 3,
    configs: { 'max.message.bytes': '1300000' },
  })
  await api.send('POST', '/topics/large/records', { value: 'x'.repeat(1_200_000) })
  expect(await api.call('POST', '/topics/large/records', { value: 'x'.repeat(1_400_000) })).toMatchObject({
    status: 413,
    body: { error: { code: 'MESSAGE_TOO_LARGE', message: expect.stringContaining('max.message.bytes') } },
  })
})

test('a search and a share group read records that only the bucket has', async () => {
  const configs = { 'remote.storage.enable': 'true', 'local.retention.ms': '1' }
  await api.send('POST', '/topics', { name: 'history', partitions: 1, replicationFactor: 3, configs })
  for (const id of [0, 1, 2]) await api.send('POST', '/topics/history/records', { key: `${id}`, value: `{"id":${id}}` })
  const topics = [{ name: 'history', partitions: [{ partitionIndex: 0, timestamp: EARLIEST_LOCAL }] }]
  await eventually(async () => {
    const listed = await kafka.toLeader({ topic: 'history', partition: 0 }, 'ListOffsets', { replicaId: -1, topics })
    expect(listed.topics[0]!.partitions[0]!.offset).toBe(3)
  })
  const found: number[] = []
  for await (const event of api.events<Api.RecordEvent>('/topics/history/records/search?filter=value.id%3D1'))
    if (event.type === 'records') found.push(...idsOf(event))
  expect(found).toEqual([1])
  await api.send('PATCH', '/groups/historians/configs', { configs: { 'share.auto.offset.reset': 'earliest' } })
  const consumer = opened(new ShareConsumer(properties({ 'group.id': 'historians' }), ['history']))
  const offsets: number[] = []
  while (offsets.length < 3) offsets.push(...(await consumer.poll(100)).map(({ offset }) => offset))
  expect(offsets).toEqual([0, 1, 2])
})

test("the schema registry's topic is internal", async () => {
  await create('_schemas')
  await matches('/topics/_schemas', { internal: true })
  expect(await api.call('POST', '/topics/_schemas/records', { value: 'a' })).toMatchObject({ status: 400 })
  expect(await api.call('POST', '/topics/_schemas/delete-records', { before: 'end' })).toMatchObject({ status: 400 })
})

test("the console's searches do not count as client traffic, on any broker", async () => {
  await create('searched', 3)
  for (const partition of [0, 1, 2]) await api.send('POST', '/topics/searched/records', { partition, value: 'a' })
  expect(await api.get('/topics/searched/records')).toMatchObject({ matched: 3 })
  for (const broker of [1, 2, 3])
    expect(await brokerReport(kafka, broker, 'traffic', null)).toContainEqual(['searched', 1, expect.any(Number), 0])
})

test('the overview and the timeline show which broker died and what it cost', async () => {
  await matches('/overview', { status: 'healthy', canControlNodes: false })
  await eventually(async () => {
    await api.send('POST', '/topics/notes/records', { value: 'a' })
    expect((await api.get<Api.Timeline>('/timeline')).samples.at(-1)!.recordsInPerSec).toBeGreaterThan(0)
  })
  await nodes.stop(3)
  await matches('/overview', { status: 'degraded', summary: expect.stringContaining('Broker 3 is down') })
  await matches('/timeline', { outages: [{ nodeId: 3, endMs: expect.any(Number) }] })
  const { events } = await api.get<Api.Timeline>('/timeline')
  expect(events.filter(({ nodeId }) => nodeId === 3).map(({ kind }) => kind)).toEqual(
    expect.arrayContaining(['node-down', 'isr-shrink']),
  )
  await matches('/topics/orders', { records: 1_500, underReplicatedPartitions: 3 })
}, 30_000)

test('browsing a topic with an offline partition names that partition', async () => {
  await nodes.start(3)
  await eventually(() => api.send('POST', '/topics', { name: 'single', partitions: 3, replicationFactor: 1 }))
  await nodes.stop(3)
  await eventually(async () => {
    const response = await api.fetch('GET', '/topics/single/records')
    expect([response.status, await response.text()]).toEqual([
      503,
      expect.stringMatching(/No leader for single-\d; start/),
    ])
  })
}, 30_000)
