/** Scripted scenarios of the comparison after a return. Writes to both clusters stand for MirrorMaker's copy. */
import { deleteTopics } from '@kavka/client'
import { withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

type Write = (cluster: LinkedCluster, keys: string) => Promise<void>

const verify = (target: LinkedCluster) => target.link('verify-return', { topicPattern: 'orders' })

/** Both clusters have the keys a and b from before the promotion, and c and d from after it. */
function withReturnedOrders(scenario: (source: LinkedCluster, target: LinkedCluster, write: Write) => Promise<void>) {
  return withTwoClusters({}, async (source, target) => {
    const timestamp = Math.floor(source.client.process.wallMs())
    const write: Write = async (cluster, keys) => {
      for (const key of keys) await cluster.produce('orders', 1, { key, timestamp })
    }
    await source.createTopic('orders', {})
    await write(source, 'ab')
    await target.follow(source, 'orders')
    await target.link('promote')
    const end = await target.beginTransaction('orders', 'aborted')
    await end(false)
    for (const cluster of [target, source]) await write(cluster, 'cd')
    await scenario(source, target, write)
  })
}

test('the newer records are equal only while the source has each of them once', () =>
  withReturnedOrders(async (source, target, write) => {
    expect(await verify(target)).toMatchObject({
      obstacles: [],
      warnings: [],
      partitions: [{ verdict: 'equal', startOffset: 2, records: 2 }],
    })
    for (const [cluster, verdict] of [
      [target, 'different'],
      [source, 'equal'],
      [source, 'different'],
    ] as const) {
      await write(cluster, 'e')
      expect((await verify(target)).partitions).toMatchObject([{ verdict }])
    }
  }))

test.each([1, 3])(
  'a source that has deleted its first %i records differs until this cluster deletes them too',
  (count) =>
    withReturnedOrders(async (source, target) => {
      await source.trim('orders', count)
      expect((await verify(target)).partitions).toMatchObject([{ verdict: 'different' }])
      await target.trim('orders', 5)
      expect((await verify(target)).partitions).toMatchObject([{ verdict: 'equal' }])
    }),
)

test('a full copy is compared from its start', () =>
  withReturnedOrders(async (source, target, write) => {
    for (const [keys, verdict] of [
      ['xbcd', 'different'],
      ['abcd', 'equal'],
    ]) {
      await deleteTopics(source.kafka, ['orders'])
      await source.createTopic('orders', {})
      await write(source, keys!)
      expect((await verify(target)).partitions).toMatchObject([{ verdict, startOffset: 0 }])
    }
  }))

test('a compacted topic differs if only the source has a key from before the promotion', () =>
  withReturnedOrders(async (source, target) => {
    for (const cluster of [source, target]) await cluster.configure('orders', { 'cleanup.policy': 'compact,delete' })
    expect((await verify(target)).partitions).toMatchObject([{ verdict: 'equal', records: 4 }])
    await target.trim('orders', 1)
    expect((await verify(target)).partitions[0]!.message).toContain('Only the source has a value')
  }))

test('open transactions and a new size limit are obstacles, and a later topic gets a warning', () =>
  withReturnedOrders(async (source, target) => {
    await source.configure('orders', { 'retention.bytes': '1000000' })
    for (const cluster of [source, target]) await cluster.beginTransaction('orders', 'open')
    await target.fill('jobs', 1)
    expect(await verify(target)).toMatchObject({
      obstacles: [/retention\.bytes/, /^Stop the producers/, /^Wait until the connector/].map((text): unknown =>
        expect.stringMatching(text),
      ),
      warnings: [expect.stringMatching(/does not copy.*: jobs$/)],
    })
  }))

test('records without timestamps do not count as expired if the source has deleted them', () =>
  withTwoClusters({}, async (source, target) => {
    await source.createTopic('orders', {})
    await source.produce('orders', 2, { timestamp: -1 })
    await target.follow(source, 'orders')
    await target.link('promote')
    await source.trim('orders', 2)
    expect((await target.link('verify-return', { topicPattern: 'orders' })).partitions).toMatchObject([
      { verdict: 'different' },
    ])
  }))
