import { once } from 'node:events'
import { connect } from 'node:net'
import { Kafka, logLevel } from 'kafkajs'
import { startWatchedCluster as startCluster } from './watched-cluster.ts'
import type { Cluster } from '@kavka/kavka/testing'

const TEST_MS_MAX = 60_000
let cluster: Cluster

function clientOf({ bootstrap }: Cluster): Kafka {
  return new Kafka({ brokers: bootstrap, logLevel: logLevel.NOTHING, retry: { initialRetryTime: 20, retries: 20 } })
}

describe('three nodes', () => {
  beforeEach(async () => {
    cluster = await startCluster({ nodes: 3 })
  }, TEST_MS_MAX)

  afterEach(() => cluster.stop(), TEST_MS_MAX)

  test(
    'a third-party client produces and consumes, and its group can be inspected',
    async () => {
      await cluster.createTopic('orders', { partitions: 2 })
      const producer = clientOf(cluster).producer()
      await producer.connect()
      await producer.send({
        topic: 'orders',
        messages: [
          { key: 'a', value: '1', headers: { shop: 'berlin' } },
          { key: 'b', value: '2' },
        ],
      })
      await producer.disconnect()
      const stored = await cluster.records('orders', { count: 2 })
      expect(stored.map(({ key, value }) => [key, value]).toSorted()).toEqual([
        ['a', '1'],
        ['b', '2'],
      ])
      expect(stored.find(({ key }) => key === 'a')!.headers).toEqual({ shop: 'berlin' })
      const consumer = clientOf(cluster).consumer({ groupId: 'shop', maxWaitTimeInMs: 100 })
      await consumer.connect()
      await consumer.subscribe({ topic: 'orders', fromBeginning: true })
      await consumer.run({ eachMessage: () => Promise.resolve() })
      const group = await cluster.group(
        'shop',
        ({ lag, offsets }) => lag === 0 && offsets.some(({ offset }) => offset > 0),
      )
      expect(group).toMatchObject({ state: 'Stable', members: [{ clientId: 'kafkajs' }] })
      await consumer.disconnect()
    },
    TEST_MS_MAX,
  )

  test(
    'acknowledged records survive a leader failure',
    async () => {
      await cluster.createTopic('orders')
      await cluster.produce('orders', 'first')
      const lost = cluster.leader('orders')
      await lost.kill()
      await cluster.produce('orders', 'second')
      expect((await cluster.records('orders')).map(({ value }) => value)).toEqual(['first', 'second'])
      expect(cluster.leader('orders').id).not.toBe(lost.id)
      await lost.start()
      expect(lost.isUp).toBe(true)
    },
    TEST_MS_MAX,
  )
})

test(
  'retention deletes records after the clock advances a week',
  async () => {
    const one = await startCluster({ clock: 'manual' })
    await one.createTopic('orders', { config: { 'retention.ms': 6 * 86_400_000 } })
    await one.produce('orders', 'old')
    await one.clock.advance({ days: 5 })
    expect(await one.records('orders')).toHaveLength(1)
    await one.clock.advance({ days: 2 })
    expect(await one.records('orders')).toHaveLength(0)
    await one.stop()
  },
  TEST_MS_MAX,
)

test(
  'injected errors occur the configured number of times',
  async () => {
    const one = await startCluster()
    await one.createTopic('orders')
    const refused = one.answer('Produce', { topic: 'orders', error: 'NOT_LEADER_OR_FOLLOWER', times: 3 })
    const producer = clientOf(one).producer()
    await producer.connect()
    await producer.send({ topic: 'orders', messages: [{ value: 'late' }] })
    expect(refused.given).toBe(3)
    expect(await one.records('orders')).toHaveLength(1)
    one.answer('Produce', { close: 'after' })
    await producer.send({ topic: 'orders', messages: [{ value: 'twice' }] })
    expect((await one.records('orders')).map(({ value }) => value)).toEqual(['late', 'twice', 'twice'])
    await producer.disconnect()
    await one.stop()
  },
  TEST_MS_MAX,
)

test(
  '`await using` stops the cluster at the end of the block',
  async () => {
    let port = 0
    {
      await using shortLived = await startCluster({ nodes: 1 })
      port = Number(shortLived.bootstrap[0]!.split(':')[1])
      await once(connect(port, '127.0.0.1').unref(), 'connect')
    }
    await expect(once(connect(port, '127.0.0.1'), 'connect')).rejects.toThrow('ECONNREFUSED')
  },
  TEST_MS_MAX,
)
