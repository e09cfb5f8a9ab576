/** Scripted scenarios of gaps that the present cleanup policy or the local log does not show. */
import { alterReassignments } from '@kavka/client'
import { nodeId } from '@kavka/protocol'
import { SYNC_MS, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

const source = { nodeCount: 3, properties: { 'log.cleaner.backoff.ms': '500' } }
const TIERED_COPY = { 'remote.storage.enable': 'true', 'local.retention.ms': '1' }

async function createOrders(cluster: LinkedCluster, settings: Record<string, string> = {}): Promise<void> {
  await cluster.createTopic('orders', { 'min.cleanable.dirty.ratio': '0', ...settings }, [2, 3])
  for (const key of ['account', 'second', 'third']) await cluster.produce('orders', 1, { key })
}

/** Removes the offsets 0 and 3 in favor of later records. */
async function compactOnce(cluster: LinkedCluster): Promise<void> {
  await cluster.produce('orders', 6, { key: 'account' })
  await cluster.configure('orders', { 'cleanup.policy': 'compact' })
  await cluster.until(async () => !(await cluster.consume('orders')).includes(3))
  await cluster.configure('orders', { 'cleanup.policy': 'delete' })
}

test('a reversal names a partition that only this cluster has compacted for a while', () =>
  withTwoClusters({ source }, async (original, standby) => {
    await createOrders(original)
    await standby.follow(original, 'orders')
    await standby.link('failover')
    const warnings = async () => (await original.link('reverse', { from: standby, validateOnly: true })).warnings.join()
    expect(await warnings()).not.toContain('compacted')
    await compactOnce(original)
    expect(await warnings()).toContain('can lack records that the source keeps: orders-0')
  }))

test('a reversal copies a log again that has caught up at the shared end, where an election can have cut it', () =>
  withTwoClusters({ source }, async (original, standby) => {
    await createOrders(original)
    await compactOnce(original)
    await alterReassignments(original.kafka, [{ topic: 'orders', partition: 0, replicas: [1] }])
    await original.until(() => original.leaderOf('orders') === 1)
    await standby.follow(original, 'orders')
    await standby.link('failover')
    expect((await original.link('reverse', { from: standby })).warnings.join()).toContain('copy them again: orders-0')
    await original.untilEqual(standby, 'orders')
    expect(original.filesWith('second').filter((path) => path.includes('-aside/'))).not.toEqual([])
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
      expect((await standby.untilStopped('orders')).message).toContain('may have replaced records')
    }))
})
