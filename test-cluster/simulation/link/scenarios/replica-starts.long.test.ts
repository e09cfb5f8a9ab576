/** Retention has deleted records on one follower of the former primary, and the standby still has them. */
import { alterReassignments, cutoverChecklist } from '@kavka/client'
import { ApiKey, ConfigResourceType } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { SYNC_MS, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

const LATER = expect.stringContaining('before the reversal: orders-0 on broker 3 (log start offset 5)')
const UNCHECKED = expect.stringMatching(/have not reported their log start offset.*orders-0 on broker 3\./)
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

test('a verification fails until the follower is re-replicated', () =>
  withExpiredFollower(async (east, west) => {
    await reverse(east, west)
    expect((await east.link('verify')).partitions).toMatchObject([{ verdict: 'different', message: LATER }])
    expect(cutoverChecklist(await east.linkStatus())[0]!.text).toContain('a replica that deleted old records')
    await reassign(east, [2])
    await reassign(east, [2, 3])
    expect((await east.link('verify')).partitions).toMatchObject([{ verdict: 'equal', message: null }])
    expect((await east.link('promote')).warnings).toEqual([])
    await reassign(east, [3])
    expect(await east.records('orders')).toEqual(await west.records('orders'))
  }))

test('a promotion names the follower after it has stopped and the leader has changed', () =>
  withExpiredFollower(async (east, west) => {
    await reverse(east, west)
    await east.hosts.stop(FOLLOWER, 'clean')
    await reassign(east, [1, 2, 3])
    await east.hosts.stop(2 as NodeId, 'clean')
    await east.untilCopied(west, 'orders')
    expect((await east.link('promote')).warnings).toEqual([LATER])
  }))

test.each([
  ['leads', [[3]]],
  ['has led', [[3], [2]]],
])('a failover names the replica if it %s while the source is unreachable', (_, assignments) =>
  withExpiredFollower(async (east, west) => {
    await reverse(east, west)
    east.disconnect(west)
    for (const replicas of assignments) await reassign(east, replicas)
    expect((await east.link('failover')).warnings).toContainEqual(LATER)
  }),
)

test('a promotion names a follower that has been down since before the reversal', () =>
  withExpiredFollower(async (east, west) => {
    await east.hosts.stop(FOLLOWER, 'clean')
    await reverse(east, west)
    expect((await east.link('promote')).warnings).toEqual([UNCHECKED])
  }))

test('a promotion names a follower that was down during its removal and its new assignment', () =>
  withExpiredFollower(async (east, west) => {
    await reverse(east, west)
    await east.hosts.stop(FOLLOWER, 'clean')
    await reassign(east, [2])
    await reassign(east, [2, 3])
    expect((await east.link('promote')).warnings).toEqual([UNCHECKED])
  }))

test('the difference ends when the source deletes the records too', () =>
  withExpiredFollower(async (east, west) => {
    await reverse(east, west)
    await west.trim('orders', 5)
    await east.sleep(SYNC_MS)
    expect((await east.link('verify')).partitions).toMatchObject([{ verdict: 'equal', message: null }])
  }))

test('a verification also names the follower of a compacted topic', () =>
  withExpiredFollower(async (east, west) => {
    for (const cluster of [east, west]) await cluster.configure('orders', { 'cleanup.policy': 'compact,delete' })
    await reverse(east, west)
    expect((await east.link('verify')).partitions).toMatchObject([{ verdict: 'different', message: LATER }])
  }))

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
