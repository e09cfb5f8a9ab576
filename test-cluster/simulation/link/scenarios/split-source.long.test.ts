/** Brokers 2 and 3 of the source lose broker 1, which is the only controller and continues without them. */
import { alterConfigs, alterReassignments, createAcls, deleteAcls, listAcls } from '@kavka/client'
import type { Acl, KafkaClient } from '@kavka/client'
import { topicOverrides } from '@kavka/controller'
import { buildBatch, ConfigResourceType } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { blockRoutes } from '../cluster-pair.ts'
import { SECURED, SYNC_MS, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

const ORDERS = { resourceType: 'TOPIC', resourceName: 'orders', patternType: 'LITERAL' } as const
const ALLOWANCE: Acl = { ...ORDERS, principal: 'User:ann', host: '*', operation: 'READ', permission: 'ALLOW' }
const COMPACTED = {
  'cleanup.policy': 'compact',
  'delete.retention.ms': '40000',
  'segment.ms': '1000',
  'min.cleanable.dirty.ratio': '0.01',
}

function withOrders(
  configs: Record<string, string>,
  scenario: (source: LinkedCluster, target: LinkedCluster) => Promise<void>,
): Promise<void> {
  return withTwoClusters({ source: { ...SECURED, nodeCount: 3 }, target: SECURED }, async (source, target) => {
    await source.fill('orders', 1, { 'min.insync.replicas': '1', ...configs }, [2, 1])
    await source.produce('orders', 1, { key: 'gone' })
    await createAcls(source.kafka, [ALLOWANCE])
    await target.follow(source, 'orders', { groupPattern: '' })
    await target.sleep(SYNC_MS)
    await scenario(source, target)
  })
}

/** Returns a client of broker 1. */
async function split(source: LinkedCluster): Promise<KafkaClient> {
  const routes = [2, 3].flatMap((id) => [[1, id] as const, [id, 1] as const])
  blockRoutes(source.cluster, routes, 'cut')
  await source.until(() => source.leaderOf('orders') === 1)
  await source.sleep(SYNC_MS)
  return source.commands.connect({ 'bootstrap.servers': source.cluster.bootstrapServers.split(',')[0]! })
}

test('the lag and a failover cover the records that a replaced leader does not know', () =>
  withOrders({}, async (source, target) => {
    target.disconnect(source, [1])
    await split(source)
    await source.produce('orders', 3)
    await target.sleep(30_000)
    expect((await target.linkStatus()).lagMs).toBeGreaterThan(30_000)
    const { partitions, warnings } = await target.link('failover')
    expect(partitions[0]!.lagMs).toBeGreaterThan(30_000)
    expect(warnings).toContainEqual(expect.stringContaining('no response from broker 1'))
  }))

test('the lag is unknown after a restart that finds only a replaced leader', () =>
  withOrders({}, async (source, target) => {
    target.disconnect(source, [1])
    await split(source)
    await target.restart('kill')
    await target.sleep(3 * SYNC_MS)
    expect((await target.partitionStatus('orders'))!.progress).toMatchObject({ sourceEndOffset: 2, lagMs: null })
  }))

test('a stale majority can neither be promoted nor verified', () =>
  withOrders({}, async (source, target) => {
    target.disconnect(source, [1])
    await split(source)
    await source.produce('orders', 3)
    expect((await target.link('promote')).obstacles).toEqual([expect.stringContaining('2 of 3 brokers')])
    await expect(target.link('verify')).rejects.toThrow('2 of 3 brokers')
  }))

test('a stale majority restores neither a revoked ACL nor a former retention', () =>
  withOrders({ 'retention.ms': '3600000' }, async (source, target) => {
    const admin = await split(source)
    await deleteAcls(admin, [ALLOWANCE])
    await alterConfigs(admin, { type: ConfigResourceType.TOPIC, name: 'orders' }, [['retention.ms', '-1']])
    await target.sleep(SYNC_MS)
    target.disconnect(source, [1])
    await target.restart('kill')
    await target.sleep(6 * SYNC_MS)
    expect(await listAcls(target.kafka)).toEqual([])
    expect(topicOverrides(target.hosts.image, 'orders').get('retention.ms')).toBe('-1')
  }))

test('a copy stops if a tombstone has expired while it followed a replaced leader', () =>
  withOrders(COMPACTED, async (source, target) => {
    const reconnect = target.disconnect(source, [1])
    // Kavka keeps tombstones for a replica that is away.
    await alterReassignments(await split(source), [{ topic: 'orders', partition: 0, replicas: [1] }])
    const timestamp = Math.floor(source.client.process.wallMs())
    const records = buildBatch([{ timestamp, key: Buffer.from('gone'), value: null }])
    const topicData = [{ name: 'orders', partitionData: [{ index: 0, records }] }]
    await source.succeed('Produce', 12, { acks: -1, timeoutMs: 5_000, topicData })
    for (let count = 0; count < 20; count++) {
      await source.produce('orders', 1, { key: `key-${count}` })
      await source.sleep(5_000)
    }
    reconnect()
    expect(await target.untilStopped('orders')).toMatchObject({ reason: 'tombstones' })
  }))

test('a promotion waits until the source has fenced a failed broker', () =>
  withOrders({}, async (source, target) => {
    await source.hosts.stop(3 as NodeId, 'power')
    expect(await target.link('promote')).toMatchObject({ obstacles: [], partitions: [{ cutOffset: 2 }] })
  }))
