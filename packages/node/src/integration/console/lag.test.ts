/** Lag and records around missing commits and transactions. */
import { commitOffsets, Consumer, deleteRecords, KafkaClient, Producer } from '@kavka/client'
import { ConsoleClient, eventually } from '../../testing/console-client.ts'
import { TestNodes } from '../../testing/test-nodes.ts'

const nodes = new TestNodes({
  'kavka.console.enable': 'true',
  'kavka.console.allow.anonymous': 'true',
  'transaction.state.log.num.partitions': '1',
})
const api = new ConsoleClient(nodes)
const closers: (() => void)[] = []
const MINUTE_AGO = Date.now() - 60_000
let kafka: KafkaClient

const properties = (more = {}) => ({ 'bootstrap.servers': `127.0.0.1:${nodes.nodes.get(1)!.port}`, ...more })
const create = (name: string) => api.send('POST', '/topics', { name, partitions: 1 })
const matches = (path: string, expected: object) =>
  eventually(async () => expect(await api.get(path)).toMatchObject(expected))

function opened<Client extends { abort(): void }>(client: Client): Client {
  closers.push(() => client.abort())
  return client
}

beforeAll(async () => {
  await nodes.startAll(1)
  kafka = new KafkaClient(properties())
}, 60_000)
afterAll(() => {
  for (const close of closers) close()
  kafka.close()
  return nodes.clear()
}, 30_000)

test('a subscribed partition without a commit is reported, and its new records count as lag', async () => {
  await create('clicks')
  await api.send('POST', '/topics/clicks/records', { value: 'old' })
  const consumer = opened(new Consumer(properties({ 'group.id': 'fresh', 'enable.auto.commit': 'false' })))
  consumer.subscribe(['clicks'])
  while (consumer.assignment.length === 0) await consumer.poll(50)
  await matches('/groups/fresh', { lag: 0, uncommittedPartitions: 1, diagnosis: null })
  await opened(new Producer(properties())).send({ topic: 'clicks', value: Buffer.from('new'), timestamp: MINUTE_AGO })
  await matches('/groups/fresh', {
    lag: 1,
    partitions: [{ committedOffset: null, endOffset: 2 }],
    uncommittedPartitions: 1,
    diagnosis: null,
  })
}, 20_000)

test('trailing transaction markers cause no lag and no diagnosis', async () => {
  await create('marked')
  const producers = [0, 1, 2, 3, 4, 5].map((id) => opened(new Producer(properties({ 'transactional.id': `m${id}` }))))
  await Promise.all(
    producers.map(async (producer) => {
      await producer.initTransactions()
      producer.beginTransaction()
      await producer.send({ topic: 'marked', value: Buffer.from('a') })
    }),
  )
  await Promise.all(producers.map((producer) => producer.commitTransaction()))
  await commitOffsets(kafka, 'done', [{ topic: 'marked', partition: 0, offset: 6 }])
  await matches('/groups/done', { lag: 0, lagSeconds: 0, diagnosis: null, partitions: [{ endOffset: 12 }] })
}, 20_000)

test('aborted and deleted records are not lag', async () => {
  await create('mixed')
  const producer = opened(new Producer(properties({ 'transactional.id': 'mixer' })))
  await producer.initTransactions()
  // Each transaction takes three offsets.
  for (const isKept of [true, false, true, false]) {
    producer.beginTransaction()
    for (const value of ['a', 'b']) await producer.send({ topic: 'mixed', value: Buffer.from(value) })
    await (isKept ? producer.commitTransaction() : producer.abortTransaction())
  }
  for (const [offset, lag] of [
    [0, 4],
    [1, 3],
    [4, 2],
    [8, 0],
  ] as const) {
    await commitOffsets(kafka, `at-${offset}`, [{ topic: 'mixed', partition: 0, offset }])
    await matches(`/groups/at-${offset}`, { lag, partitions: [{ endOffset: 12 }] })
  }
  await matches('/groups/at-8', { lagSeconds: 0, diagnosis: null })
  await deleteRecords(kafka, [{ topic: 'mixed', partition: 0, beforeOffset: 7 }])
  await matches('/groups/at-0', { lag: 1 })
}, 20_000)

test('an open transaction is named as the cause of lag before the first commit', async () => {
  await create('payments')
  const producer = opened(new Producer(properties({ 'transactional.id': 'payer' })))
  await producer.initTransactions()
  producer.beginTransaction()
  await producer.send({ topic: 'payments', value: Buffer.from('a'), timestamp: MINUTE_AGO })
  const consumer = opened(
    new Consumer(
      properties({ 'group.id': 'ledger', 'enable.auto.commit': 'false', 'isolation.level': 'read_committed' }),
    ),
  )
  consumer.subscribe(['payments'])
  while (consumer.assignment.length === 0) await consumer.poll(50)
  await matches('/groups/ledger', {
    diagnosis: { cause: 'open-transaction', transactionalId: 'payer' },
    members: [{}],
    rebalances: [{ reason: 'member-joined' }],
  })
  await producer.abortTransaction()
}, 20_000)

test('a group without members stays diagnosed as such after an offset reset', async () => {
  await create('idle')
  for (const value of ['a', 'b', 'c']) await api.send('POST', '/topics/idle/records', { value })
  await commitOffsets(kafka, 'stopped', [{ topic: 'idle', partition: 0, offset: 1 }])
  for (const to of ['2', 'start']) {
    await matches('/groups/stopped', { diagnosis: { cause: 'no-members' } })
    await api.send('POST', '/groups/stopped/reset-offsets', { to })
    expect(await api.get('/groups/stopped')).toMatchObject({ diagnosis: { cause: 'no-members' } })
  }
  expect(await api.get('/topics/idle/groups')).toMatchObject({ groups: [{ lag: 3 }], incomplete: false })
})
