/** The records routes on secured, linked and tiered topics, and on topics with transactions. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createTopics, KafkaClient, offsetsAt, OffsetTime, Producer } from '@kavka/client'
import type { ClientProperties } from '@kavka/client'
import type * as Api from '@kavka/console'
import { alterLink } from '@kavka/operations'
import { ConsoleClient, eventually } from '../../testing/console-client.ts'
import { cleanUp, cleanups, LINK_NAME, start } from '../../testing/linked-nodes.ts'

jest.setTimeout(30_000)

const VALUES = Array.from({ length: 12 }, (_, index) => `order-${index}.`)
const START_MS = Date.now() - 60_000
const ADMIN = {
  'security.protocol': 'SASL_PLAINTEXT',
  'sasl.mechanism': 'PLAIN',
  'sasl.jaas.config': 'PlainLoginModule required username="admin" password="admin-password";',
}
let properties: ClientProperties
let kafka: KafkaClient
let admin: ConsoleClient
let paul: ConsoleClient

beforeAll(async () => {
  const bucket = mkdtempSync(join(tmpdir(), 'kavka-bucket-'))
  cleanups.push(() => rmSync(bucket, { recursive: true, force: true }))
  const { nodes, address } = await start({
    'kavka.console.enable': 'true',
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'kavka.cluster.secret': 'the nodes know it, and nobody else',
    'sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.plaintext.plain.sasl.jaas.config':
      'PlainLoginModule required user_admin="admin-password" user_paul="paul-password";',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:admin',
    'transaction.state.log.num.partitions': '1',
    'kavka.bucket.url': bucket,
    'remote.log.manager.task.interval.ms': '20',
    'log.retention.check.interval.ms': '20',
    'log.segment.delete.delay.ms': '0',
  })
  properties = { ...address, ...ADMIN }
  kafka = new KafkaClient(properties)
  cleanups.push(() => kafka.close())
  admin = new ConsoleClient(nodes, 'admin:admin-password')
  paul = new ConsoleClient(nodes, 'paul:paul-password')
}, 60_000)
afterAll(cleanUp, 30_000)

function producerOf(settings: ClientProperties): Producer {
  const producer = new Producer(settings)
  cleanups.push(() => producer.abort())
  return producer
}

async function fill(producer: Producer, topic: string): Promise<void> {
  for (const [index, value] of VALUES.entries())
    await producer.send({ topic, partition: index % 2, timestamp: START_MS + index, value: Buffer.from(value) })
}

const valuesOf = ({ records }: Pick<Api.RecordPage, 'records'>) => records.map(({ value }) => value!.data)

async function pages(user: ConsoleClient, path: string): Promise<string[]> {
  const values: string[] = []
  for (let cursor: string | null = ''; cursor !== null;) {
    const page: Api.RecordPage = await user.get(`${path}&limit=5${cursor && `&cursor=${cursor}`}`)
    values.push(...valuesOf(page))
    cursor = page.cursor
  }
  return values
}

async function exported(user: ConsoleClient, topic: string, query: string): Promise<string[]> {
  const text = await (await user.fetch('GET', `/topics/${topic}/records/export?${query}`)).text()
  return text.match(/order-\d+\.|paid|void|undecided/g) ?? []
}

/** Calls `write` once the tail is open, and returns the records of its first event. */
async function followed(
  user: ConsoleClient,
  path: string,
  write: () => Promise<unknown>,
): Promise<Api.BrowsedRecord[]> {
  let isOpen = false
  for await (const event of user.events<Api.RecordEvent>(path)) {
    if (event.type === 'records') return event.records
    if (!isOpen) await write()
    isOpen = true
  }
  throw new Error('The tail ended without a record')
}

/** The topic contains `VALUES`. `append` writes the value `new`. */
async function expectReadable(user: ConsoleClient, topic: string, append: () => Promise<unknown>): Promise<void> {
  const path = `/topics/${topic}/records`
  expect(await pages(user, `${path}?from=start`)).toEqual(VALUES)
  expect(await pages(user, `${path}?from=newest`)).toEqual(VALUES.toReversed())
  expect(await pages(user, `${path}?from=@${START_MS + 3}&until=@${START_MS + 10}`)).toEqual(VALUES.slice(3, 10))
  const events = await Array.fromAsync(user.events<Api.RecordEvent>(`${path}/search?filter=order-7.`))
  expect(events.flatMap((event) => (event.type === 'records' ? valuesOf(event) : []))).toEqual(['order-7.'])
  expect(await user.get(`/topics/${topic}/partitions/1/records/0`)).toMatchObject({ value: { data: 'order-1.' } })
  for (const format of ['csv', 'jsonl'])
    expect((await exported(user, topic, `format=${format}&from=start`)).toSorted()).toEqual(VALUES.toSorted())
  expect(await exported(user, topic, 'from=start&ranges=1:1-2')).toEqual(['order-3.', 'order-5.'])
  expect(valuesOf({ records: await followed(user, `${path}/tail`, append) })).toEqual(['new'])
}

test('a secured topic needs Read for every read, and Write to produce', async () => {
  await admin.send('POST', '/topics', { name: 'secured', partitions: 2 })
  await fill(producerOf(properties), 'secured')
  const resource = { resourceType: 'TOPIC', resourceName: 'secured', patternType: 'LITERAL' }
  const allow = (operation: string) =>
    admin.send('POST', '/acls', { principal: 'User:paul', host: '*', ...resource, operation, permission: 'ALLOW' })
  await allow('DESCRIBE')
  for (const path of ['records', 'records/search', 'records/tail', 'records/export', 'partitions/0/records/0'])
    for (const isolation of ['read_committed', 'read_uncommitted'])
      expect(await paul.call('GET', `/topics/secured/${path}?isolation=${isolation}`)).toMatchObject({ status: 403 })
  await allow('READ')
  await expectReadable(paul, 'secured', async () => {
    expect(await paul.call('POST', '/topics/secured/records', { value: 'denied' })).toMatchObject({ status: 403 })
    await allow('WRITE')
    await paul.send('POST', '/topics/secured/records', { value: 'new' })
  })
})

test('a linked topic is readable, and rejects a record with the reason', async () => {
  const source = await start()
  await createTopics(source.client, [{ name: 'linked', partitions: 2, replicationFactor: 1 }])
  const producer = producerOf(source.address)
  await fill(producer, 'linked')
  await alterLink(kafka, 'create', { name: LINK_NAME, properties: source.properties() })
  await eventually(async () => expect(valuesOf(await admin.get('/topics/linked/records'))).toHaveLength(VALUES.length))
  expect(await admin.call('POST', '/topics/linked/records', { value: 'rejected' })).toMatchObject({
    status: 403,
    body: { error: { message: expect.stringMatching(/link/) } },
  })
  await expectReadable(admin, 'linked', () => producer.send({ topic: 'linked', value: Buffer.from('new') }))
})

test('a tiered topic is readable when its records are only in the bucket', async () => {
  await admin.send('POST', '/topics', { name: 'tiered', partitions: 2, configs: { 'remote.storage.enable': 'true' } })
  await fill(producerOf(properties), 'tiered')
  await admin.send('PATCH', '/topics/tiered/configs', { configs: { 'local.retention.ms': '1' } })
  const partitions = [0, 1].map((partition) => ({ topic: 'tiered', partition }))
  await eventually(async () => expect(await offsetsAt(kafka, partitions, OffsetTime.EARLIEST_LOCAL)).toEqual([6, 6]))
  await expectReadable(admin, 'tiered', () => admin.send('POST', '/topics/tiered/records', { value: 'new' }))
})

test('a tombstone without a partition goes to each partition that holds its key', async () => {
  await admin.send('POST', '/topics', { name: 'customers', partitions: 4, configs: { 'cleanup.policy': 'compact' } })
  const producer = producerOf(properties)
  for (const partition of [1, 3])
    await producer.send({ topic: 'customers', partition, key: Buffer.from('alice'), value: Buffer.from('address') })
  const { positions } = await admin.send<Api.ProducedRecord>('POST', '/topics/customers/records', {
    key: 'alice',
    value: null,
  })
  expect(positions!.map(({ partition }) => partition).toSorted((a, b) => a - b)).toEqual([1, 3])
})

test('aborted and pending records are hidden by default, and marked on request', async () => {
  await admin.send('POST', '/topics', { name: 'payments', partitions: 1 })
  const producer = producerOf({ ...properties, 'transactional.id': 'till' })
  await producer.initTransactions()
  const begin = (value: string) => {
    producer.beginTransaction()
    return producer.send({ topic: 'payments', value: Buffer.from(value) })
  }
  const path = '/topics/payments/records'
  const first = await followed(admin, `${path}/tail`, async () => {
    await begin('void').then(() => producer.abortTransaction())
    await begin('paid').then(() => producer.commitTransaction())
  })
  expect(valuesOf({ records: first })).toEqual(['paid'])
  await begin('undecided')

  const heldBack = [{ partition: 0, lastStableOffset: 4, records: 1 }]
  expect(await admin.get(path)).toMatchObject({ records: [{ offset: 2 }], heldBack })
  expect(await exported(admin, 'payments', 'format=csv')).toEqual(['paid'])
  for await (const event of admin.events<Api.RecordEvent>(`${path}/tail`)) {
    expect(event).toMatchObject({ heldBack })
    break
  }
  const { records } = await admin.get<Api.RecordPage>(`${path}?isolation=read_uncommitted`)
  expect(records.map(({ transaction }) => transaction)).toEqual(['pending', undefined, 'aborted'])
  const aborted = '/topics/payments/partitions/0/records/0'
  expect(await admin.call('GET', aborted)).toMatchObject({
    status: 404,
    body: { error: { code: 'RECORD_NOT_COMMITTED' } },
  })
  expect(await admin.get(`${aborted}?isolation=read_uncommitted`)).toMatchObject({ transaction: 'aborted' })
})

test.each(['filter=a&timeZone=Mars', 'ranges=0:1-2,0:4-5', 'ranges=0', 'until=soon'])(
  '%s is rejected',
  async (query) => {
    expect(await admin.call('GET', `/topics/secured/records?${query}`)).toMatchObject({ status: 400 })
  },
)
