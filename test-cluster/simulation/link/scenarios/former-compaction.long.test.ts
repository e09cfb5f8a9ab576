/** Scripted scenarios of gaps that the present cleanup policy or the local log does not show. */
import { alterReassignments } from '@kavka/client'
import { nodeId } from '@kavka/protocol'
import { Position, range } from '../../tiering/tiered-cluster.ts'
import { SYNC_MS, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

const source = { nodeCount: 3, properties: { 'log.cleaner.backoff.ms': '500' } }
const TIERED_COPY = { 'remote.storage.enable': 'true', 'local.retention.ms': '1' }

async function createOrders(cluster: LinkedCluster, settings: Record<string, string> = {}): Promise<void> {
  await cluster.createTopic('orders', { 'min.cleanable.dirty.ratio': '0', ...settings }, [2, 3])
  for (const key of ['account', 'second', 'third']) await cluster.produce('orders', 1, { key })
}

/** Removes the first record and the first new one in favor of later records. */
async function compactOnce(cluster: LinkedCluster): Promise<void> {
  const offset = await cluster.offsetAt('orders', Position.latest)
  await cluster.produce('orders', 6, { key: 'account' })
  await cluster.configure('orders', { 'cleanup.policy': 'compact' })
  await cluster.until(async () => !(await cluster.consume('orders')).includes(offset))
  await cluster.configure('orders', { 'cleanup.policy': 'delete' })
}

/** Starts node 3. A throttle keeps its replica far from the end of the log. */
async function copyFirstGap(original: LinkedCluster): Promise<void> {
  await original.configure('orders', { 'cleanup.policy': 'compact', 'leader.replication.throttled.replicas': '*' })
  await original.configure(null, { 'leader.replication.throttled.rate': '1000' })
  original.hosts.start(nodeId(3))
  const replica = () => original.cluster.node(nodeId(3))?.replicas?.partition({ topic: 'orders', partition: 0 })
  await original.until(() => (replica()?.log.logEndOffset ?? 0) > 1)
}

test('a reversal returns the keys of a partition that only this cluster has compacted for a while', () =>
  withTwoClusters({ source }, async (original, standby) => {
    await createOrders(original)
    await standby.follow(original, 'orders')
    await standby.link('failover')
    await compactOnce(original)
    await original.link('reverse', { from: standby })
    await original.untilEqual(standby, 'orders')
  }))

test('a planned reversal keeps the log of a replica that was rebuilt after the last record', () =>
  withTwoClusters({ source }, async (original, standby) => {
    await createOrders(original)
    await compactOnce(original)
    await alterReassignments(original.kafka, [{ topic: 'orders', partition: 0, replicas: [1] }])
    await original.until(() => original.leaderOf('orders') === 1)
    await standby.follow(original, 'orders')
    await standby.link('promote')
    await original.link('reverse', { from: standby })
    await original.untilEqual(standby, 'orders')
    expect(original.filesWith('second').filter((path) => path.includes('-aside/'))).toEqual([])
  }))

test('a reversal returns the keys of a replica that was elected while it caught up', () =>
  withTwoClusters({ source }, async (original, standby) => {
    const { hosts } = original
    await original.createTopic('orders', { 'min.cleanable.dirty.ratio': '0' }, [2, 3])
    await hosts.stop(nodeId(3), 'clean')
    for (const key of ['account', ...range(1, 26).map(String)])
      await original.produce('orders', 1, { key, valueBytes: 2_000 })
    await standby.follow(original, 'orders', { replicationFactor: 1 })
    await standby.link('failover')
    await compactOnce(original)
    await standby.configure('orders', { 'cleanup.policy': 'compact' })
    await copyFirstGap(original)
    await original.electUnclean('orders', 3)
    expect(await original.offsetAt('orders', Position.latest)).toBeLessThan(26)
    expect((await original.link('reverse', { from: standby })).warnings.join()).toContain('copy them again: orders-0')
    await original.untilEqual(standby, 'orders')
  }))

test('a reversal returns the keys of a follower that caught up during an unclean election', () =>
  withTwoClusters({ source: { ...source, nodeCount: 4 } }, async (original, standby) => {
    const { hosts } = original
    await original.createTopic('orders', { 'min.cleanable.dirty.ratio': '0' }, [2, 3, 4])
    await hosts.stop(nodeId(3), 'clean')
    for (const key of ['account', ...range(1, 26).map(String)])
      await original.produce('orders', 1, { key, valueBytes: 2_000 })
    await standby.follow(original, 'orders', { replicationFactor: 1 })
    await standby.link('failover')
    await standby.configure('orders', { 'cleanup.policy': 'compact' })
    await hosts.stop(nodeId(4), 'clean')
    await compactOnce(original)
    await copyFirstGap(original)
    await original.electUnclean('orders', 4)
    await original.configure('orders', { 'leader.replication.throttled.replicas': '' })
    await original.until(() => hosts.image.topics.byName.get('orders')!.partitions[0]!.isr.length === 2)
    await original.failOver('orders')
    expect((await original.link('reverse', { from: standby })).warnings.join()).toContain('copy them again: orders-0')
    await original.untilCopied(standby, 'orders')
    expect(await original.consume('orders')).toEqual(range(0, 26))
  }))

test('verify names a follower that lacks a key of its leader, until it is replaced', () =>
  withTwoClusters({ source, target: { ...source, nodeCount: 4 } }, async (original, standby) => {
    const { hosts } = standby
    const untilIsr = (size: number) =>
      standby.until(() => hosts.image.topics.byName.get('orders')!.partitions[0]!.isr.length === size)
    const assign = async (...replicas: number[]): Promise<void> => {
      await alterReassignments(standby.kafka, [{ topic: 'orders', partition: 0, replicas }])
      await standby.sleep(SYNC_MS)
      await untilIsr(replicas.length)
    }
    const verdict = async () => (await standby.link('verify')).partitions[0]!
    await original.createTopic('orders', { 'min.cleanable.dirty.ratio': '0' }, [2, 3])
    await standby.follow(original, 'orders', { replicationFactor: 1 })
    await assign(2)
    await assign(2, 3, 4)
    await standby.configure('orders', { 'min.insync.replicas': '1' })
    await hosts.stop(nodeId(3), 'clean')
    for (const key of ['account', ...range(1, 26).map(String)])
      await original.produce('orders', 1, { key, valueBytes: 2_000 })
    await standby.untilCopied(original, 'orders')
    await standby.link('failover')
    await hosts.stop(nodeId(4), 'clean')
    await compactOnce(standby)
    await copyFirstGap(standby)
    await standby.electUnclean('orders', 4)
    await standby.configure('orders', { 'leader.replication.throttled.replicas': '' })
    await untilIsr(2)
    for (const policy of ['compact', 'delete']) {
      await standby.configure('orders', { 'cleanup.policy': policy })
      expect(await verdict()).toMatchObject({
        verdict: 'different',
        message: expect.stringMatching(/broker 3 differs .* Only the leader has a committed record at offset 0/),
      })
    }
    await standby.configure('orders', { 'cleanup.policy': 'compact' })
    await assign(4)
    await assign(4, 3)
    expect(await verdict()).toMatchObject({ verdict: 'equal' })
  }))

test('a copy without compaction stops if an unclean election takes it back to a gap', () =>
  withTwoClusters({ source, target: { nodeCount: 3 } }, async (original, standby) => {
    await createOrders(original, { 'delete.retention.ms': '40000' })
    await standby.follow(original, 'orders')
    await alterReassignments(standby.kafka, [{ topic: 'orders', partition: 0, replicas: [2, 3] }])
    await standby.sleep(SYNC_MS)
    await standby.hosts.stop(nodeId(3), 'clean')
    await compactOnce(original)
    await standby.sleep(2 * SYNC_MS)
    // Only the source has compacted the records before its policy changed again.
    await standby.link('verify')
    await standby.link('resolve', { choice: 'accept' })
    await standby.untilCopied(original, 'orders')
    await standby.electUnclean('orders', 3)
    expect(await standby.untilStopped('orders')).toMatchObject({ reason: 'tombstones' })
  }))

describe('a tiered copy without local records', () => {
  test('stops at a gap that can hide a tombstone', () =>
    withTwoClusters({ source }, async (original, standby) => {
      await createOrders(original, { 'delete.retention.ms': '5000' })
      await standby.follow(original, 'orders')
      await standby.configure('orders', TIERED_COPY)
      await standby.untilRemote('orders')
      await standby.link('pause')
      await compactOnce(original)
      await standby.sleep(SYNC_MS)
      await standby.link('resume')
      expect(await standby.untilStopped('orders')).toMatchObject({ reason: 'tombstones' })
    }))

  test('stops if the source loses the successors of a copied gap', () =>
    withTwoClusters({ source }, async (original, standby) => {
      await createOrders(original)
      await original.hosts.stop(nodeId(3), 'clean')
      await compactOnce(original)
      await standby.link('create', { from: original, replicationFactor: 1, throttle: 1 })
      await standby.sleep(SYNC_MS)
      await standby.configure('orders', TIERED_COPY)
      await standby.untilRemote('orders')
      await original.electUnclean('orders', 3)
      await standby.link('set', { throttle: 0 })
      expect((await standby.untilStopped('orders')).message).toContain('may have replaced compacted records')
    }))
})

test('a verification reports records that a shorter compaction lag has removed', () =>
  withTwoClusters({ source }, async (original, standby) => {
    await createOrders(original, { 'cleanup.policy': 'compact', 'min.compaction.lag.ms': '86400000' })
    await original.produce('orders', 6, { key: 'account' })
    await standby.follow(original, 'orders')
    await standby.link('promote')
    await original.configure('orders', { 'min.compaction.lag.ms': '0' })
    await original.until(async () => !(await original.consume('orders')).includes(0))
    await original.link('reverse', { from: standby })
    await original.sleep(SYNC_MS)
    expect((await original.link('verify')).partitions).toMatchObject([
      { verdict: 'different', message: expect.stringContaining('offset 0, which is younger than') },
    ])
    await original.link('resolve', { choice: 'recopy', topics: ['orders'] })
    await original.untilEqual(standby, 'orders')
  }))
