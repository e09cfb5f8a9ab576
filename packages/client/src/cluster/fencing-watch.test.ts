import { systemScheduler } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import { buildBatch, ZERO_UUID } from '@kavka/protocol'
import { Consumer } from '../consumer/consumer.ts'
import { Producer } from '../producer/producer.ts'
import { metadataOf, MockBroker } from '../testing/mock-broker.ts'

const SPEED = 20
/** Runs faster than the wall clock. The timeouts outlast the test. */
const scheduler: Scheduler = {
  ...systemScheduler,
  monotonicMs: () => systemScheduler.monotonicMs() * SPEED,
  after: (delayMs, callback) => systemScheduler.after(delayMs <= 1_000 ? delayMs / SPEED : 3_600_000, callback),
}
const partition = { topic: 't', partition: 0 }
const record = { ...partition, key: null, value: Buffer.from('v') }
const written = { responses: [{ topicId: ZERO_UUID, partitionResponses: [{ index: 0, baseOffset: 7 }] }] }

let frozen: MockBroker
let healthy: MockBroker
/** The first one leads the partition. */
let live: MockBroker[]
let checks: number
let client: Producer | Consumer

const Metadata = (): object =>
  metadataOf(
    live.map(({ port }) => ({ nodeId: port, port })),
    [{ name: 't', leaders: [live[0]!.port] }],
  )

/** The cluster fences the broker only after the client's second check. */
function freeze(): 'silence' {
  const silence = () => 'silence' as const
  frozen.handlers = { ApiVersions: silence, Metadata: silence, Produce: silence, Fetch: silence }
  const counted = (): object => {
    if (++checks > 2) live = [healthy]
    return Metadata()
  }
  healthy.handlers = { ...healthy.handlers, Metadata: counted }
  return 'silence'
}

beforeEach(async () => {
  checks = 0
  const shared = { Metadata, InitProducerId: () => ({ producerId: 1 }) }
  const records = buildBatch([{ ...record, timestamp: 1 }])
  frozen = await MockBroker.start({ ...shared, Produce: freeze, Fetch: freeze })
  healthy = await MockBroker.start({
    ...shared,
    Produce: (): object => written,
    Fetch: (): object => ({ responses: [{ topicId: ZERO_UUID, partitions: [{ partitionIndex: 0, records }] }] }),
  })
  live = [frozen, healthy]
})
afterEach(async () => {
  client.abort()
  await Promise.all([frozen.stop(), healthy.stop()])
})

test('a send moves to the new leader when the frozen one is fenced, and not before', async () => {
  const producer = (client = new Producer({ 'bootstrap.servers': frozen.address }, { scheduler }))
  expect(await producer.send(record)).toMatchObject({ offset: 7 })
  expect(frozen.asked.filter((name) => name === 'Produce')).toHaveLength(1)
})

test.each([500, 60_000])('a fetch with a wait of %i ms moves too', async (waitMs) => {
  const properties = { 'bootstrap.servers': frozen.address, 'fetch.max.wait.ms': waitMs }
  const consumer = (client = new Consumer(properties, { scheduler }))
  consumer.assign([partition])
  consumer.seek(partition, 0)
  expect(await consumer.poll(3_600_000)).not.toEqual([])
})

test('a producer without retries keeps waiting for its response', async () => {
  const producer = (client = new Producer({ 'bootstrap.servers': frozen.address, retries: 0 }, { scheduler }))
  producer.send(record).catch(() => {})
  while (!frozen.asked.includes('Produce')) await producer.client.pause(100)
  for (let second = 0; second < 3; second++) await producer.client.pause(1_000)
  expect(checks).toBe(0)
})
