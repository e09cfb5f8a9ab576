/** The source changes its settings to keep more records while the link is paused. */
import { alterQuotas, alterReassignments } from '@kavka/client'
import { nodeId } from '@kavka/protocol'
import { SYNC_MS, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

type Settings = Record<string, string>
type Scenario = (east: LinkedCluster, west: LinkedCluster) => Promise<void>

const CLUSTER = { nodeCount: 3, properties: { 'log.cleaner.backoff.ms': '500', 'min.insync.replicas': '1' } }
const COMPACTED = { 'cleanup.policy': 'compact', 'min.compaction.lag.ms': '60000', 'min.cleanable.dirty.ratio': '0' }

async function assign(cluster: LinkedCluster, ...replicas: number[]): Promise<void> {
  await alterReassignments(cluster.kafka, [{ topic: 'orders', partition: 0, replicas }])
  await cluster.sleep(SYNC_MS)
}

function start(cluster: LinkedCluster, id: number): Promise<void> {
  cluster.hosts.start(nodeId(id))
  return cluster.sleep(SYNC_MS)
}

async function verdictOf(cluster: LinkedCluster): Promise<string> {
  const { verdict, message } = (await cluster.link('verify')).partitions[0]!
  return message === null ? verdict : `${verdict}: ${message}`
}

/** In `west`, replica 3 has compacted its log, and replica 2 is down with all records. */
function withCompactedReplica(settings: Settings, scenario: Scenario): Promise<void> {
  return withTwoClusters({ source: CLUSTER, target: CLUSTER }, async (east, west) => {
    await east.createTopic('orders', COMPACTED, [2, 3])
    await east.produce('orders', 9, { key: 'account' })
    await west.follow(east, 'orders', { replicationFactor: 1 })
    await assign(west, 2, 3)
    await west.link('pause')
    await east.configure('orders', settings)
    await west.hosts.stop(nodeId(2), 'clean')
    await west.sleep(60_000)
    expect(await west.consume('orders')).not.toContain(0)
    await scenario(east, west)
  })
}

describe.each<Settings>([{ 'cleanup.policy': 'delete' }, { 'min.compaction.lag.ms': '86400000' }])('%j', (settings) => {
  test('a follower that has compacted is reported until it is replaced', () =>
    withCompactedReplica(settings, async (_, west) => {
      const promotion = () => west.link('promote', { validateOnly: true })
      await west.link('resume')
      await start(west, 2)
      await west.hosts.stop(nodeId(3), 'clean')
      await start(west, 3)
      expect(await verdictOf(west)).toMatch(/^different.*broker 3 differs/)
      expect((await promotion()).findings).toContainEqual(expect.objectContaining({ code: 'copy-differs' }))
      await assign(west, 2)
      await assign(west, 2, 3)
      expect(await verdictOf(west)).toBe('equal')
      expect(await promotion()).toMatchObject({ obstacles: [], warnings: [] })
    }))

  test('a verification fails without the new setting', () =>
    withCompactedReplica(settings, async (_, west) => {
      expect(await verdictOf(west)).toMatch(/^different: Only the source has a committed record at offset 0/)
      await west.link('failover')
      expect(await verdictOf(west)).toMatch(/^different/)
    }))

  test('a reversal does not bring back the old setting', () =>
    withCompactedReplica(settings, async (east, west) => {
      await west.link('failover')
      expect((await east.link('reverse', { from: west })).skippedTopics).toEqual(['orders'])
      await east.sleep(SYNC_MS)
      expect(await east.consume('orders')).toHaveLength(9)
    }))
})

test('a reversed partition stops if its source has compacted records that it should keep', () =>
  withCompactedReplica({ 'cleanup.policy': 'delete' }, async (east, west) => {
    await west.link('failover')
    await west.configure('orders', { 'cleanup.policy': 'delete' })
    await east.link('reverse', { from: west })
    await east.link('verify')
    expect(await east.untilStopped('orders')).toMatchObject({ reason: 'different' })
  }))

test('a leader change during a verification makes its result unknown', () =>
  withTwoClusters({ source: CLUSTER, target: CLUSTER }, async (east, west) => {
    const settings = { ...COMPACTED, 'min.compaction.lag.ms': '86400000', 'internal.segment.bytes': '1048576' }
    await east.createTopic('orders', settings, [2, 3])
    await west.follow(east, 'orders', { replicationFactor: 1 })
    await assign(west, 2, 3)
    await east.produce('orders', 12, { key: 'account', valueBytes: 500_000 })
    await west.untilCopied(east, 'orders')
    await alterQuotas(east.kafka, [{ type: 'client-id', name: null }], [['consumer_byte_rate', 200_000]])
    const verdict = verdictOf(west)
    await west.sleep(2_000)
    await west.hosts.stop(nodeId(2), 'clean')
    expect(await verdict).toMatch(/^unknown: The leader epoch has changed/)
  }))

test('a reversal waits until both clusters have the longer retention', () =>
  withTwoClusters({}, async (east, west) => {
    await east.fill('orders', 3, { 'retention.ms': '3600000' })
    await west.follow(east, 'orders')
    await west.link('failover')
    await east.configure('orders', { 'retention.ms': '-1' })
    expect(await east.link('reverse', { from: west })).toMatchObject({
      skippedTopics: ['orders'],
      warnings: [expect.stringContaining('retention.ms is -1 here and 3600000 there')],
    })
    await west.configure('orders', { 'retention.ms': '-1' })
    expect(await east.link('reverse', { from: west })).toMatchObject({ skippedTopics: [], warnings: [] })
    await east.untilEqual(west, 'orders')
  }))
