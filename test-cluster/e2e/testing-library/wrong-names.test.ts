import { startWatchedCluster as startCluster } from './watched-cluster.ts'
import { startNode } from '@kavka/kavka'
import type { Cluster, ClusterOptions } from '@kavka/kavka/testing'

let cluster: Cluster

beforeAll(async () => {
  cluster = await startCluster()
}, 60_000)
afterAll(() => cluster.stop())

test('unknown names are rejected instead of ignored', async () => {
  expect(() => cluster.answer('Produce', { topics: 'orders' } as object)).toThrow(
    'cluster.answer: unknown option topics; valid options: error, close, delayMs, topic, group',
  )
  expect(() => cluster.clock.advance({ day: 2 } as object)).toThrow(
    'clock.advance: unknown option day; valid options: days, hours',
  )
  await expect(cluster.produce('orders', { amount: 10 } as unknown as string)).rejects.toThrow(
    'cluster.produce: unknown option amount; valid options: key, value',
  )
  await expect(startCluster({ clock: 'fake' } as unknown as ClusterOptions)).rejects.toThrow(
    'startCluster: clock must be wall or manual, not fake',
  )
})

test('an unknown option is rejected with a suggestion', async () => {
  await expect(startCluster({ node: 3 } as object)).rejects.toThrow(
    'startCluster: unknown option node; valid options: nodes, clock, seed, properties, log, console, apply; did you mean nodes?',
  )
  await expect(startNode({ ports: 9092 } as object)).rejects.toThrow(
    'startNode: unknown option ports; valid options: port, data, properties, log, console; did you mean port?',
  )
  await expect(cluster.createTopic('orders', { partition: 3 } as object)).rejects.toThrow(
    'cluster.createTopic: unknown option partition; valid options: partitions, replicas, config; did you mean partitions?',
  )
  await expect(cluster.records('orders', { timeout: 20 } as object)).rejects.toThrow(
    'cluster.records: unknown option timeout; valid options: count, partition, timeoutMs; did you mean timeoutMs?',
  )
  await expect(cluster.produce('orders', { value: 'one', header: {} } as { value: string })).rejects.toThrow(
    'cluster.produce: unknown option header; ',
  )
})

test('records that were read can be written again as they are', async () => {
  await cluster.produce('first', { key: 'a', value: { amount: 10 }, headers: { shop: 'berlin' } })
  await cluster.produce('second', ...(await cluster.records('first')))
  const [copy] = await cluster.records('second')
  expect([copy!.key, copy!.json(), copy!.headers]).toEqual(['a', { amount: 10 }, { shop: 'berlin' }])
})

test('a timeout error describes the actual state', async () => {
  await cluster.produce('orders', 'one')
  await expect(cluster.records('orders', { count: 2, timeoutMs: 20 })).rejects.toThrow(
    'timed out after 20 ms waiting for 2 records in orders; found 1',
  )
})
