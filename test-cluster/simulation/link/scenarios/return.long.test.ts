/** Scripted scenarios of the offsets from which MirrorMaker returns records to the source. */
import { alterConfigs, createAcls, deleteTopics } from '@kavka/client'
import { ConfigResourceType } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { UNPRIVILEGED, withLinkedOrders, withTwoClusters, withTwoSources } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

const returnOf = (target: LinkedCluster, topicPattern = '.*') => target.link('return', { topicPattern })

async function expectObstacle(target: LinkedCluster, text: string): Promise<void> {
  expect(await returnOf(target)).toEqual({ obstacles: [expect.stringContaining(text)], warnings: [], partitions: [] })
}

function withPromotedOrders(scenario: (source: LinkedCluster, target: LinkedCluster) => Promise<void>) {
  return withLinkedOrders(2, async (source, target) => {
    await target.link('promote')
    await target.produce('orders', 3)
    await scenario(source, target)
  })
}

function addPartition(cluster: LinkedCluster): Promise<unknown> {
  const topics = [{ name: 'orders', count: 2, assignments: null }]
  return cluster.succeed('CreatePartitions', 3, { topics, timeoutMs: 5_000 })
}

test('a promoted partition starts at its promotion, and later topics and partitions at their beginning', () =>
  withPromotedOrders(async (source, target) => {
    await addPartition(target)
    await expectObstacle(target, 'Topic orders has the partition count 2 here, but 1 in the source')
    await addPartition(source)
    await target.fill('jobs', 1)
    await expectObstacle(target, 'Topic jobs does not exist in the source')
    await source.createTopic('jobs', {})
    expect(new Set((await returnOf(target)).partitions)).toEqual(
      new Set([
        { topic: 'orders', partition: 0, offset: 2 },
        { topic: 'orders', partition: 1, offset: 0 },
        { topic: 'jobs', partition: 0, offset: 0 },
      ]),
    )
  }))

test('late records in the source require a full copy', () =>
  withPromotedOrders(async (source, target) => {
    await source.produce('orders', 1)
    await expectObstacle(target, 'ends at offset 3 in partition 0 of the source, but was promoted at 2')
    await deleteTopics(source.kafka, ['orders'])
    await source.createTopic('orders', {})
    expect((await returnOf(target)).partitions).toEqual([{ topic: 'orders', partition: 0, offset: 0 }])
    await source.produce('orders', 2)
    await expectObstacle(target, 'is not their promoted copy')
  }))

test('a topic that this cluster has created again requires a full copy', () =>
  withPromotedOrders(async (_source, target) => {
    await deleteTopics(target.kafka, ['orders'])
    await target.fill('orders', 3)
    await expectObstacle(target, 'is not their promoted copy')
  }))

test('a topic that has followed a standby requires a full copy', () =>
  withTwoSources(async (source, standby, target) => {
    await source.fill('orders', 2)
    await target.follow(source, 'orders')
    await target.link('promote')
    await standby.follow(target, 'orders')
    await standby.link('promote')
    await target.link('reverse', { name: 'back', from: standby })
    await expectObstacle(target, 'is still a read-only copy')
    await target.link('promote', { name: 'back' })
    await expectObstacle(target, 'is not their promoted copy')
  }))

test('a linked topic cannot return, and a failed-over one requires a full copy', () =>
  withLinkedOrders(2, async (_source, target) => {
    await expectObstacle(target, 'is still a read-only copy')
    await target.link('failover')
    await expectObstacle(target, 'was failed over')
  }))

test('an unreachable replica, records above the high watermark and an offline partition are obstacles', () =>
  withTwoClusters({ source: { nodeCount: 5 } }, async (source, target) => {
    await source.fill('orders', 1, { 'min.insync.replicas': '2' }, [2, 3])
    await target.follow(source, 'orders')
    await target.link('promote')
    await source.hosts.stop(3 as NodeId, 'clean')
    await expectObstacle(target, 'has a replica on broker 3 of the source, which is unreachable')
    await source.produce('orders', 2, { acks: 1 })
    await expectObstacle(target, 'ends at offset 3 in partition 0')
    await source.hosts.stop(2 as NodeId, 'clean')
    await expectObstacle(target, 'has no known end in partition 0')
  }))

test('a compacted topic requires a full copy once its tombstones can have expired', () =>
  withPromotedOrders(async (source, target) => {
    await source.configure('orders', { 'cleanup.policy': 'compact' })
    await target.configure('orders', { 'cleanup.policy': 'compact', 'delete.retention.ms': '60000' })
    expect((await returnOf(target)).obstacles).toEqual([])
    await target.sleep(60_000)
    await target.configure('orders', { 'delete.retention.ms': '86400000' })
    await expectObstacle(target, 'may have lost tombstones')
  }))

test('tombstones can also have expired after compaction is turned off', () =>
  withPromotedOrders(async (_source, target) => {
    await target.produce('orders', 8, { key: 'account' })
    await target.configure('orders', { 'cleanup.policy': 'compact', 'delete.retention.ms': '1000' })
    await target.until(async () => !(await target.consume('orders')).includes(5))
    await target.configure('orders', { 'cleanup.policy': 'delete' })
    await target.sleep(1_000)
    await expectObstacle(target, 'may have lost tombstones')
  }))

test("a topic is judged by the default retention of its own replica's broker", () =>
  withTwoClusters({ target: { nodeCount: 2 } }, async (source, target) => {
    await source.fill('orders', 1)
    await target.follow(source, 'orders')
    await target.link('promote')
    await alterConfigs(target.kafka, { type: ConfigResourceType.BROKER, name: '2' }, [['log.retention.ms', '-1']])
    for (const id of [1, 2]) {
      await source.createTopic(`jobs${id}`, {})
      await target.fill(`jobs${id}`, 1, {}, [id])
    }
    await expectObstacle(target, 'Topic jobs2 has settings in the source that delete records')
  }))

test('records that only the source has deleted are an obstacle until they expire here', () =>
  withTwoClusters(
    { target: { properties: { 'log.retention.check.interval.ms': '3600000' } } },
    async (source, target) => {
      await source.fill('orders', 2)
      await target.follow(source, 'orders')
      await target.link('promote')
      await source.trim('orders', 1)
      await source.configure('orders', { 'retention.ms': '-1' })
      for (const retentionMs of ['-1', '60000']) {
        await target.configure('orders', { 'retention.ms': retentionMs })
        await expectObstacle(target, 'has unexpired records in partition 0 that the source has deleted')
      }
      await target.sleep(55_000)
      await target.produce('orders', 1)
      await target.sleep(5_000)
      expect(await target.records('orders')).toHaveLength(3)
      expect((await returnOf(target)).partitions).toEqual([{ topic: 'orders', partition: 0, offset: 2 }])
    },
  ))

test.each([{ 'cleanup.policy': 'compact' }, { 'retention.ms': '3600000' }])(
  '%j only in the source is an obstacle',
  (settings) =>
    withPromotedOrders(async (source, target) => {
      await source.configure('orders', settings)
      await expectObstacle(target, 'has settings in the source that delete records')
      await target.configure('orders', settings)
      expect((await returnOf(target)).obstacles).toEqual([])
    }),
)

test('a size limit in the source is an obstacle, even if this cluster has the same one', () =>
  withPromotedOrders(async (source, target) => {
    for (const cluster of [source, target]) await cluster.configure('orders', { 'retention.bytes': '1000000' })
    await expectObstacle(target, 'has a retention.bytes in the source')
    await source.configure('orders', { 'retention.bytes': '-1' })
    expect((await returnOf(target)).obstacles).toEqual([])
  }))

test('the patterns select the topics, and must match one', () =>
  withPromotedOrders(async (_source, target) => {
    await target.createTopic('jobs', {})
    expect(await target.link('return', { topicPattern: '.*', excludePattern: 'jobs' })).toMatchObject({
      obstacles: [],
      warnings: [expect.stringMatching(/does not copy.*: jobs$/)],
    })
    await expect(returnOf(target, 'order')).rejects.toThrow('No topic of this cluster matches')
  }))

test('a topic that the source hides is not taken for a deleted one', () =>
  withTwoClusters({ source: UNPRIVILEGED }, async (source, target) => {
    await source.fill('orders', 1)
    await target.follow(source, 'orders')
    await target.link('promote')
    const orders = { resourceType: 'TOPIC', resourceName: 'orders', patternType: 'LITERAL' } as const
    await createAcls(source.kafka, [
      { ...orders, principal: 'User:*', host: '*', operation: 'ALL', permission: 'DENY' },
    ])
    await expectObstacle(target, 'TOPIC_AUTHORIZATION_FAILED')
  }))

test('both commands warn of the committed offsets in a topic that is still linked', () =>
  withLinkedOrders(2, async (source, target) => {
    await source.fill('jobs', 1)
    await target.untilCopied(source, 'jobs')
    await target.link('promote', { topics: ['orders'] })
    for (const action of ['return', 'verify-return'] as const)
      expect((await target.link(action, { topicPattern: 'orders' })).warnings).toEqual([
        expect.stringContaining('still linked: jobs. '),
      ])
  }))
