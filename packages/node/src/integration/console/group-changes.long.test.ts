/** Changes of groups and transactions through the HTTP API, and their lists during an outage. */
import { commitOffsets, fetchCommitted, KafkaClient, listGroups, offsetsAt, OffsetTime, Producer } from '@kavka/client'
import type * as Api from '@kavka/console'
import { listFromCoordinators } from '@kavka/operations'
import { buildBatch, GROUP_METADATA_TOPIC } from '@kavka/protocol'
import { ConsoleClient, eventually } from '../../testing/console-client.ts'
import { TestNodes } from '../../testing/test-nodes.ts'

const nodes = new TestNodes({
  'kavka.console.enable': 'true',
  'kavka.console.allow.anonymous': 'true',
  'controlled.shutdown.enable': 'false',
  'transaction.partition.verification.enable': 'false',
  'offsets.topic.num.partitions': '3',
  'offsets.topic.replication.factor': '1',
  'transaction.state.log.num.partitions': '3',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
})
jest.setTimeout(30_000)

const api = new ConsoleClient(nodes)
const properties = (more = {}) => ({ 'bootstrap.servers': `127.0.0.1:${nodes.nodes.get(1)!.port}`, ...more })
const create = (name: string, partitions = 1) => api.send('POST', '/topics', { name, partitions, replicationFactor: 3 })
const refusal = (status: number, text: string) => ({
  status,
  body: { error: { message: expect.stringContaining(text) } },
})
const VALUE = Buffer.from('a')
let kafka: KafkaClient
let producer: Producer
let payer: Producer

beforeAll(async () => {
  await nodes.startAll(3)
  kafka = new KafkaClient(properties())
  producer = new Producer(properties())
  payer = new Producer(properties({ 'transactional.id': 'payer' }))
  await payer.initTransactions()
}, 60_000)
afterAll(async () => {
  kafka.close()
  for (const one of [producer, payer]) one.abort()
  await nodes.clear()
}, 30_000)

test('a replay does not skip, and a confirmed plan keeps its offsets while records arrive', async () => {
  await create('orders', 2)
  const send = (partition: number) => producer.send({ topic: 'orders', partition, value: VALUE })
  await Promise.all(Array.from({ length: 20 }, (_, index) => send(index % 2)))
  await commitOffsets(
    kafka,
    'billing',
    [10, 2].map((offset, partition) => ({ topic: 'orders', partition, offset })),
  )
  const path = '/groups/billing/reset-offsets'
  expect(await api.call('POST', path, { to: '-3' })).toMatchObject(refusal(400, 'skip 5 unread records'))
  expect(await api.call('POST', path, { to: '11' })).toMatchObject(refusal(400, 'past the end'))
  const body = { to: '-3', rewindOnly: true }
  const { id, pinned } = await api.send<Api.Plan>('POST', `${path}/dry-run`, body)
  await send(0)
  const confirmed = [`${path}?plan=${id}`, { ...body, ...(pinned as object) }] as const
  expect(await api.send('POST', ...confirmed)).toMatchObject({ partitions: [{ after: 7, lagAfter: 4 }, { after: 2 }] })
  expect(await api.call('POST', ...confirmed)).toMatchObject(refusal(409, 'has changed'))
  expect((await api.call('POST', '/groups/none/reset-offsets', { to: 'end', topics: ['orders'] })).status).toBe(404)
})

test('a replay may pass a transaction marker', async () => {
  await create('ledger')
  payer.beginTransaction()
  await payer.send({ topic: 'ledger', value: VALUE, timestamp: 1_000 })
  await payer.commitTransaction()
  const partition = { topic: 'ledger', partition: 0 }
  await eventually(async () => expect(await offsetsAt(kafka, [partition], OffsetTime.LATEST)).toEqual([2]))
  await commitOffsets(kafka, 'audit', [{ ...partition, offset: 1 }])
  await api.send('POST', '/groups/audit/reset-offsets', { to: '@2100-01-01T00:00Z' })
  expect(await fetchCommitted(kafka, 'audit', null)).toMatchObject([{ offset: 2 }])
})

test('each group of a shared DLQ is redriven once, after an offset that covers all groups', async () => {
  await Promise.all(['dlq', 'mailer', 'charger'].map((name) => create(name)))
  for (const group of ['mailer', 'charger', 'mailer', 'charger', 'mailer', 'mailer']) {
    const origin = Object.entries({ topic: group, partition: '0', offset: '0', group })
    const headers = origin.map(([name, value]) => ({ key: `__dlq.errors.${name}`, value: Buffer.from(value) }))
    await producer.send({ topic: 'dlq', value: VALUE, headers })
  }
  await commitOffsets(kafka, 'redrive.dlq', [{ topic: 'dlq', partition: 0, offset: 1 }])
  const path = '/topics/dlq/redrive'
  const sent = async (body: object) => (await api.send<Api.Redriven>('POST', path, body)).sent
  expect(await api.call('POST', path, {})).toMatchObject(refusal(400, 'charger (2 to send), mailer (3 to send)'))
  expect(await api.send('POST', `${path}/dry-run`, { group: 'mailer' })).toMatchObject({
    effects: [
      { kind: 'repeats', count: 3 },
      { kind: 'affects', count: 2 },
    ],
  })
  expect(await sent({ group: 'mailer', limit: 1 })).toBe(1)
  expect(await sent({ group: 'mailer' })).toBe(2)
  expect(await api.call('POST', path, {})).toMatchObject(refusal(400, 'several groups'))
  expect(await sent({ allGroups: true })).toBe(2)
  expect(await sent({ group: 'charger' })).toBe(0)
  expect(await sent({ group: 'charger', again: true })).toBe(2)
  expect(await sent({})).toBe(0)
})

test('a later transaction of the same producer is not terminated', async () => {
  await create('payments')
  const begin = async () => {
    payer.beginTransaction()
    await payer.send({ topic: 'payments', value: VALUE })
    const { transactions } = await api.get<Api.TransactionList>('/transactions')
    const { transactionalId, producerId, producerEpoch, startedAtMs } = transactions.find(
      ({ state }) => state === 'Ongoing',
    )!
    return { transactionalId, producerId, producerEpoch, startedAtMs }
  }
  const [path, first, unnamed] = ['/transactions/terminate', await begin(), { transactionalId: 'payer' }]
  const { id } = await api.send<Api.Plan>('POST', `${path}/dry-run`, unnamed)
  await payer.commitTransaction()
  const second = await begin()
  expect(await api.call('POST', path, first)).toMatchObject(refusal(400, 'a later one'))
  expect(await api.call('POST', `${path}?plan=${id}`, unnamed)).toMatchObject({ status: 409 })
  await api.send('POST', path, second)
  await expect(payer.commitTransaction()).rejects.toThrow()
})

test('a hanging transaction is aborted, which releases the last stable offset', async () => {
  await create('invoices')
  const partition = { topic: 'invoices', partition: 0 }
  const batch = { producerId: 77_000, producerEpoch: 3, baseSequence: 0, transactional: true }
  const records = buildBatch([{ timestamp: Date.now() - 60_000, key: null, value: VALUE }], batch)
  const topicData = [{ name: 'invoices', partitionData: [{ index: 0, records }] }]
  await kafka.toLeader(
    partition,
    'Produce',
    { transactionalId: 'gone', acks: -1, timeoutMs: 10_000, topicData },
    { versionMax: 11 },
  )
  const stable = () => offsetsAt(kafka, [partition], OffsetTime.LATEST, { isolationLevel: 'read_committed' })
  const hanging = async () => (await api.get<Api.HangingTransactions>('/transactions/hanging')).transactions
  const chosen = { ...partition, startOffset: 0, producerId: '77000', producerEpoch: 3 }
  await eventually(async () => expect(await hanging()).toMatchObject([chosen]))
  const path = '/transactions/hanging/abort'
  for (const other of [{ producerEpoch: 2 }, { producerId: '1' }, { startOffset: 1 }])
    expect(await api.call('POST', path, { ...chosen, ...other })).toMatchObject({ status: 400 })
  const { id } = await api.send<Api.Plan>('POST', `${path}/dry-run`, chosen)
  expect(await stable()).toEqual([0])
  await api.send('POST', `${path}?plan=${id}`, chosen)
  await eventually(async () => expect(await stable()).toEqual([2]))
  expect(await hanging()).toEqual([])
})

test('the lists name a stopped coordinator, and the lag of a topic is unknown', async () => {
  const paths = ['/groups', '/transactions', '/topics/orders/groups']
  for (const path of paths) expect(await api.get(path)).toMatchObject({ incomplete: false, unavailableBrokers: [] })
  await nodes.stop(3)
  for (const path of paths)
    await eventually(async () =>
      expect(await api.get(path)).toMatchObject({ incomplete: true, unavailableBrokers: [3] }),
    )
  expect(await api.get('/topics/orders')).toMatchObject({ lag: null, isLagUnknown: true })
  const list = await listFromCoordinators(kafka, GROUP_METADATA_TOPIC, (options) => listGroups(kafka, options))
  expect(list.unavailableBrokers).toEqual([3])
})
