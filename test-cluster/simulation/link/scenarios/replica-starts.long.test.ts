/** Retention has deleted records on one follower of the former primary, and the standby still has them. */
import { alterReassignments } from '@kavka/client'
import { ApiKey, ConfigResourceType } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { SYNC_MS, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

const FOLLOWER = 3 as NodeId

/** A follower applies only retention by size itself. */
async function expireFollower(cluster: LinkedCluster): Promise<void> {
  for (const value of ['0', '-1']) {
    const configs = [{ name: 'log.retention.bytes', configOperation: 0, value }]
    const resources = [{ resourceType: ConfigResourceType.BROKER, resourceName: '3', configs }]
    await cluster.ask(FOLLOWER, ApiKey.IncrementalAlterConfigs, 1, { resources })
    await cluster.sleep(SYNC_MS)
  }
}

function withExpiredFollower(scenario: (east: LinkedCluster, west: LinkedCluster) => Promise<void>): Promise<void> {
  return withTwoClusters({ source: { nodeCount: 3 } }, async (east, west) => {
    await east.fill('orders', 5, { 'min.insync.replicas': '1' }, [2, 3])
    await west.follow(east, 'orders')
    await west.link('failover')
    await west.produce('orders', 1)
    await west.configure('orders', { 'retention.ms': '-1' })
    await expireFollower(east)
    await scenario(east, west)
  })
}

async function reverse(east: LinkedCluster, west: LinkedCluster): Promise<void> {
  await east.link('reverse', { from: west })
  await east.untilEqual(west, 'orders')
  await east.sleep(SYNC_MS)
}

async function reassign(cluster: LinkedCluster, replicas: number[]): Promise<void> {
  await alterReassignments(cluster.kafka, [{ topic: 'orders', partition: 0, replicas }])
  await cluster.sleep(SYNC_MS)
}

test('the next reversal warns before it deletes the last replica of the records', () =>
  withExpiredFollower(async (east, west) => {
    await reverse(east, west)
    await east.link('promote')
    await reassign(east, [3])
    expect((await west.link('reverse', { name: 'again', from: east, validateOnly: true })).warnings).toContainEqual(
      expect.stringContaining('The source has deleted old records of orders-0 that this cluster still has'),
    )
  }))

test('the next reversal warns while the replica is still a follower', () =>
  withExpiredFollower(async (east, west) => {
    await reverse(east, west)
    await east.link('promote')
    expect((await west.link('reverse', { name: 'again', from: east, validateOnly: true })).warnings).toEqual([
      expect.stringContaining('A follower in the source has deleted old records of orders-0'),
    ])
  }))

test('a return does not count the records that a follower of the source lacks', () =>
  withTwoClusters({ source: { nodeCount: 3 } }, async (source, target) => {
    await source.fill('orders', 5, {}, [2, 3])
    await target.follow(source, 'orders')
    await target.link('promote')
    await expireFollower(source)
    expect((await target.link('return', { topicPattern: 'orders' })).obstacles).toEqual([
      expect.stringContaining('at least one replica'),
    ])
    const { verdict, message } = (await target.link('verify-return', { topicPattern: 'orders' })).partitions[0]!
    expect(verdict).toBe('different')
    expect(message).toContain('A follower in the source has deleted the offsets below 5')
  }))

test("a return finds a deleted key that only the source's leader still has", () =>
  withTwoClusters({ source: { nodeCount: 3 } }, async (source, target) => {
    await source.fill('orders', 1, { 'cleanup.policy': 'compact,delete' }, [2, 3])
    await target.follow(source, 'orders')
    await target.link('promote')
    await expireFollower(source)
    await target.trim('orders', 1)
    expect((await target.link('verify-return', { topicPattern: 'orders' })).partitions).toMatchObject([
      { verdict: 'different', message: expect.stringContaining('Only the source has a value') },
    ])
  }))

test('verify-return and reverse name a follower of the source that is down', () =>
  withTwoClusters({ source: { nodeCount: 3 } }, async (east, west) => {
    await east.fill('orders', 5, { 'min.insync.replicas': '1' }, [2, 3])
    await west.follow(east, 'orders')
    await west.link('promote')
    await east.hosts.stop(FOLLOWER, 'clean')
    const warnings = [expect.stringContaining('did not report their log start offset: orders-0 on broker 3')]
    expect(await west.link('verify-return', { topicPattern: 'orders' })).toMatchObject({ warnings })
    await reverse(east, west)
    await east.link('promote')
    expect(await west.link('reverse', { name: 'again', from: east, validateOnly: true })).toMatchObject({ warnings })
  }))
