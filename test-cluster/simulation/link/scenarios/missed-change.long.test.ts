/** Scripted scenarios of replicas and standbys that are down during a cutover or a reversal. */
import { alterReassignments, commitOffsets, fetchCommitted } from '@kavka/client'
import { nodeId } from '@kavka/protocol'
import type { OffsetForLeaderEpochResponse } from '@kavka/protocol'
import { Position } from '../../tiering/tiered-cluster.ts'
import { SYNC_MS, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

/** `next` becomes the primary and writes two records, and `primary` follows it. */
async function swap(primary: LinkedCluster, next: LinkedCluster): Promise<void> {
  await next.link('failover')
  await next.link('delete')
  await next.produce('orders', 2, { key: 'later' })
  await primary.link('reverse', { from: next })
  await primary.untilCopied(next, 'orders')
}

function leaderEpochOf({ hosts }: LinkedCluster): number {
  return hosts.image.topics.byName.get('orders')!.partitions[0]!.leaderEpoch
}

async function epochEnd(cluster: LinkedCluster, leaderEpoch: number): Promise<number> {
  const body = { replicaId: -1, topics: [{ topic: 'orders', partitions: [{ partition: 0, leaderEpoch }] }] }
  const { topics } = await cluster.succeed<OffsetForLeaderEpochResponse>('OffsetForLeaderEpoch', 4, body)
  return topics[0]!.partitions[0]!.endOffset
}

/** The original cluster has `orders` on the brokers 2 and 3, with one record that the standby has copied. */
function withTwoReplicas(scenario: (original: LinkedCluster, standby: LinkedCluster) => Promise<void>): Promise<void> {
  return withTwoClusters({ source: { nodeCount: 3 } }, async (original, standby) => {
    await original.fill('orders', 1, {}, [2, 3])
    await standby.follow(original, 'orders', { replicationFactor: 1 })
    await scenario(original, standby)
  })
}

describe('the unclean election of a replica that has missed the cutover', () => {
  test('aborts the transactions of the source, and reuses no copied offset', () =>
    withTwoReplicas(async (original, standby) => {
      await swap(original, standby)
      const end = await standby.beginTransaction('orders', 'aborted')
      await original.untilCopied(standby, 'orders')
      await original.hosts.stop(nodeId(3), 'clean')
      await end(false)
      await standby.produce('orders', 3)
      await original.link('promote')
      await original.electUnclean('orders', 3)
      await original.produce('orders', 1)
      expect(await original.consume('orders')).toEqual([0, 1, 2, 8])
      await original.heal()
      expect(original.filesWith('key').filter((path) => path.includes('-aside/'))).not.toEqual([])
    }))

  test.each(['before', 'after'])('stops the former source, if the election comes %s the reversal', (order) =>
    withTwoReplicas(async (original, standby) => {
      await swap(original, standby)
      await original.hosts.stop(nodeId(3), 'clean')
      await standby.produce('orders', 3)
      await original.link('promote')
      const steps = [() => original.electUnclean('orders', 3), () => standby.link('reverse', { from: original })]
      for (const step of order === 'before' ? steps : steps.toReversed()) await step()
      await original.produce('orders', 1)
      expect(await standby.untilStopped('orders')).toMatchObject({ reason: 'truncated' })
      expect(await standby.consume('orders')).toEqual([0, 1, 2, 3, 4, 5])
      await standby.link('resolve', { choice: 'rewind' })
      await standby.untilEqual(original, 'orders')
      expect(await standby.consume('orders')).toEqual([0, 1, 2, 6])
    }),
  )

  test('sets aside the records that a reversal has replaced', () =>
    withTwoReplicas(async (original, standby) => {
      await standby.link('failover')
      await original.produce('orders', 1, { key: 'diverged' })
      await original.hosts.stop(nodeId(3), 'clean')
      await swap(original, standby)
      await original.link('promote')
      await original.electUnclean('orders', 3)
      await original.produce('orders', 1)
      expect(await original.consume('orders')).toEqual([0, 3])
    }))
})

test('a group skips no new record if an unclean election has lost copied records before the failover', () =>
  withTwoClusters({ target: { nodeCount: 3 } }, async (source, target) => {
    await source.fill('orders', 1)
    await target.follow(source, 'orders', { replicationFactor: 2 })
    await alterReassignments(target.kafka, [{ topic: 'orders', partition: 0, replicas: [2, 3] }])
    await target.sleep(SYNC_MS)
    await target.hosts.stop(nodeId(3), 'clean')
    await source.produce('orders', 3)
    await source.commit('group', 'orders', 4)
    const committed = async () => (await fetchCommitted(target.kafka, 'group', null))[0]?.offset
    await target.until(async () => (await committed()) === 4)
    target.disconnect(source)
    await target.electUnclean('orders', 3)
    await target.link('failover')
    await target.produce('orders', 5)
    expect(await committed()).toBe(1)
    // Sarama can commit the epoch that it knows from the source.
    await commitOffsets(target.kafka, 'group', [{ topic: 'orders', partition: 0, offset: 5, leaderEpoch: 0 }])
    expect(await committed()).toBe(5)
  }))

test('a failover moves an idle group back to the cut, and names an active one that is ahead', () =>
  withTwoClusters({}, async (source, target) => {
    await source.fill('orders', 2)
    await target.follow(source, 'orders')
    for (const group of ['idle', 'running']) await target.commit(group, 'orders', 4)
    await target.heartbeat('running', 0)
    for (const validateOnly of [true, false]) {
      const warnings = (await target.link('failover', { validateOnly })).warnings.join('\n')
      expect(warnings).toMatch(/moves them back .*: idle/)
      expect(warnings).toMatch(/reset them: running to offset 2 of orders-0/)
      expect(await target.committed('idle', 'orders')).toBe(validateOnly ? 4 : 2)
    }
    await target.produce('orders', 3)
    await target.commit('idle', 'orders', 5)
    await target.link('failover')
    expect(await target.committed('idle', 'orders')).toBe(5)
  }))

describe('a second standby learns where its records have diverged', () => {
  test.each(['delete', 'compact'])('after two reversals (cleanup.policy=%s)', (policy) =>
    withTwoClusters({ source: { properties: { 'log.cleaner.backoff.ms': '500' } } }, async (original, standby) => {
      await original.createTopic('orders', { 'cleanup.policy': policy })
      for (const key of ['account', 'second']) await original.produce('orders', 1, { key })
      await standby.follow(original, 'orders')
      const leaderEpoch = leaderEpochOf(original)
      await standby.link('failover')
      await original.produce('orders', 6, { key: 'account' })
      await original.until(async () => policy === 'delete' || !(await original.consume('orders')).includes(0))
      await swap(original, standby)
      await swap(standby, original)
      await swap(original, standby)
      await original.restart('clean')
      expect(await original.offsetAt('orders', Position.latest)).toBe(8)
      expect(await epochEnd(original, leaderEpoch)).toBe(2)
    }),
  )
})

test('a replica that has missed a rewind and the promotion does not serve the rewound records', () =>
  withTwoClusters({ source: { nodeCount: 3 }, target: { nodeCount: 3 } }, async (source, target) => {
    await source.fill('orders', 1, {}, [2, 3])
    await source.hosts.stop(nodeId(3), 'clean')
    await source.produce('orders', 2, { key: 'lost' })
    await target.follow(source, 'orders')
    await alterReassignments(target.kafka, [{ topic: 'orders', partition: 0, replicas: [2, 3] }])
    await target.sleep(SYNC_MS)
    await target.hosts.stop(nodeId(3), 'clean')
    await source.electUnclean('orders', 3)
    await target.untilStopped('orders')
    await target.link('resolve', { choice: 'rewind' })
    await source.produce('orders', 2)
    await target.link('promote')
    await target.electUnclean('orders', 3)
    await target.produce('orders', 1)
    expect(await target.consume('orders')).toEqual([0, 3])
  }))
