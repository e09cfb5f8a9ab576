/** Tests what `clock.advance` triggers, and when the results become visible in `cluster.records`. */
import { Kafka, logLevel } from 'kafkajs'
import { ShareConsumer } from '@kavka/client'
import type { ShareRecord } from '@kavka/client'
import { eventually } from '../../support/process/eventually.ts'
import { startWatchedCluster as startCluster } from './watched-cluster.ts'
import type { Cluster } from '@kavka/kavka/testing'

const TEST_MS_MAX = 60_000
let cluster: Cluster

afterEach(() => cluster.stop(), TEST_MS_MAX)

const valuesOf = async (topic: string): Promise<(string | null)[]> =>
  (await cluster.records(topic)).map(({ value }) => value)

function transactionalProducer() {
  const kafka = new Kafka({
    brokers: cluster.bootstrap,
    logLevel: logLevel.NOTHING,
    retry: { initialRetryTime: 10, retries: 20 },
  })
  return kafka.producer({
    transactionalId: 'shop',
    transactionTimeout: 60_000,
    retry: { initialRetryTime: 10, retries: 20 },
  })
}

test.each(['wall', 'manual'] as const)(
  'compaction shows after an advance (%s clock)',
  async (clock) => {
    cluster = await startCluster({ clock })
    await cluster.createTopic('prices', {
      config: { 'cleanup.policy': 'compact', 'segment.ms': 3_600_000, 'min.cleanable.dirty.ratio': 0.01 },
    })
    await cluster.produce('prices', { key: 'pear', value: '1' }, { key: 'plum', value: '2' })
    await cluster.produce('prices', { key: 'pear', value: '3' }, { key: 'plum', value: null })
    expect(await valuesOf('prices')).toEqual(['1', '2', '3', null])
    await cluster.clock.advance({ hours: 2 })
    // The first write after segment.ms rolls the segment, which the cleaner can then compact.
    await cluster.produce('prices', { key: 'fig', value: '4' })
    await cluster.clock.advance({ minutes: 5 })
    expect(await valuesOf('prices')).toEqual(['3', null, '4'])
    await cluster.clock.advance({ days: 2 })
    await cluster.clock.advance({ minutes: 5 })
    expect(await valuesOf('prices')).toEqual(['3', '4'])
  },
  TEST_MS_MAX,
)

test(
  'an advance beyond max.compaction.lag.ms compacts an idle topic',
  async () => {
    cluster = await startCluster()
    await cluster.createTopic('prices', { config: { 'cleanup.policy': 'compact', 'max.compaction.lag.ms': 60_000 } })
    await cluster.produce('prices', { key: 'pear', value: '1' }, { key: 'pear', value: '2' })
    await cluster.clock.advance({ minutes: 5 })
    expect(await valuesOf('prices')).toEqual(['2'])
  },
  TEST_MS_MAX,
)

test.each(['wall', 'manual'] as const)(
  'an advance aborts a transaction that has timed out (%s clock)',
  async (clock) => {
    cluster = await startCluster({ clock })
    await cluster.createTopic('orders')
    const producer = transactionalProducer()
    await producer.connect()
    const transaction = await producer.transaction()
    await transaction.send({ topic: 'orders', messages: [{ value: 'open' }] })
    await cluster.produce('orders', 'later')
    await cluster.clock.advance({ seconds: 5 })
    expect(await valuesOf('orders')).toEqual([])
    await cluster.clock.advance({ minutes: 2 })
    expect(await valuesOf('orders')).toEqual(['later'])
    await producer.disconnect()
  },
  TEST_MS_MAX,
)

test.each(['wall', 'manual'] as const)(
  'an advance ends delivery delays and acquisition locks (%s clock)',
  async (clock) => {
    const properties = { 'group.share.min.heartbeat.interval.ms': 100, 'group.share.heartbeat.interval.ms': 100 }
    cluster = await startCluster({ clock, properties })
    await cluster.createTopic('jobs', { config: { 'kavka.delivery.delay.ms': 3_600_000 } })
    await cluster.produce('jobs', { value: 'due', timestamp: cluster.clock.now() - 7_200_000 }, 'delayed')
    const workers = [1, 2].map(
      () => new ShareConsumer({ 'bootstrap.servers': cluster.bootstrap.join(), 'group.id': 'workers' }, ['jobs']),
    )
    const received: ShareRecord[] = []
    const receive = (worker: ShareConsumer, count: number) =>
      eventually(async () => received.push(...(await worker.poll(100))) >= count, { what: `${count} deliveries` })
    try {
      const configs = [{ name: 'share.auto.offset.reset', configOperation: 0, value: 'earliest' }]
      await workers[0]!.client.toController('IncrementalAlterConfigs', {
        resources: [{ resourceType: 32, resourceName: 'workers', configs }],
      })
      await receive(workers[0]!, 1)
      // The first worker does not acknowledge its record. The record's lock expires after 30 s, before the worker's
      // session expires after 45 s.
      await cluster.clock.advance({ seconds: 35 })
      await receive(workers[1]!, 2)
      await workers[1]!.poll(0)
      await cluster.clock.advance({ hours: 1 })
      await eventually(async () => (await workers[1]!.poll(100)).some(({ value }) => String(value) === 'delayed'), {
        what: 'the delayed record is delivered',
      })
      expect(received.map(({ value, deliveryCount }) => [String(value), deliveryCount])).toEqual([
        ['due', 1],
        ['due', 2],
      ])
    } finally {
      for (const worker of workers) worker.abort()
    }
  },
  TEST_MS_MAX,
)

test(
  'records of a transaction show as soon as its commit is acknowledged',
  async () => {
    cluster = await startCluster({ nodes: 3 })
    await cluster.createTopic('orders', { partitions: 3 })
    const producer = transactionalProducer()
    await producer.connect()
    for (let round = 1; round <= 5; round++) {
      const transaction = await producer.transaction()
      await transaction.send({ topic: 'orders', messages: [0, 1, 2].map((partition) => ({ partition, value: 'v' })) })
      await transaction.commit()
      expect(await valuesOf('orders')).toHaveLength(3 * round)
    }
    await producer.disconnect()
  },
  TEST_MS_MAX,
)

// The session timeout of 20 s is longer than the 10 s for which produce waits. The write therefore succeeds only if the
// wait is skipped.
test.each(
  [1, 2, 3].flatMap(
    (id) =>
      [
        ['isolate', id],
        ['pause', id],
      ] as const,
  ),
)(
  'produce does not wait in real time after %s of node %i',
  async (fault, id) => {
    cluster = await startCluster({ nodes: 3, clock: 'manual', properties: { 'broker.session.timeout.ms': 20_000 } })
    await cluster.produce('orders', 'before')
    const nowMs = cluster.clock.now()
    cluster.node(id)[fault]()
    await cluster.produce('orders', 'after')
    expect([await valuesOf('orders'), cluster.clock.now()]).toEqual([['before', 'after'], nowMs])
  },
  TEST_MS_MAX,
)

test(
  'binary records can be read and written again',
  async () => {
    cluster = await startCluster()
    const bytes = Buffer.from([0, 0xff, 0x80])
    await cluster.produce('images', { key: bytes, value: bytes })
    await cluster.produce('copies', ...(await cluster.records('images')))
    const [copy] = await cluster.records('copies')
    expect([copy!.keyBytes(), copy!.valueBytes()].map((one) => [...one!])).toEqual([[...bytes], [...bytes]])
  },
  TEST_MS_MAX,
)
