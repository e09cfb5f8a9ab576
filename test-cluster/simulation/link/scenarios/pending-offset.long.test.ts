/** Scripted scenarios of a group whose first offset is not committed yet. */
import { deleteGroup } from '@kavka/client'
import { nodeId } from '@kavka/protocol'
import { SYNC_MS, withLinkedOrders, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

/** Sends offset 3 of `orders` for group `app`, and returns the function that ends the transaction. */
async function beginCommit(site: LinkedCluster): Promise<(committed: boolean) => Promise<unknown>> {
  await site.commit('other', 'orders', 0)
  const producer = { transactionalId: 'app', ...(await site.initProducer('app')) }
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset: 3 }] }]
  await site.kafka.toBroker(1, 'AddOffsetsToTxn', { ...producer, groupId: 'app' })
  await site.kafka.toBroker(1, 'TxnOffsetCommit', { ...producer, groupId: 'app', topics }, { versionMax: 4 })
  return (committed) => site.succeed('EndTxn', 4, { ...producer, committed })
}

test.each([true, false])('a promotion waits for the transaction (committed: %s)', (committed) =>
  withLinkedOrders(5, async (source, target) => {
    const end = await beginCommit(source)
    const promoted = target.link('promote')
    await target.sleep(5_000)
    await end(committed)
    expect((await promoted).obstacles).toEqual([])
    expect(await target.committed('app', 'orders')).toBe(committed ? 3 : -1)
  }),
)

test('a transaction that stays open prevents only the promotion of its topic', () =>
  withLinkedOrders(5, async (source, target) => {
    await source.fill('jobs', 1)
    await target.untilCopied(source, 'jobs')
    await beginCommit(source)
    expect((await target.link('promote', { topics: ['jobs'] })).obstacles).toEqual([])
    expect((await target.link('promote')).obstacles).toEqual([
      expect.stringMatching(/^Group app: .*transaction.timeout.ms/),
    ])
  }))

test("the source's lower offset does not replace a pending local commit", () =>
  withLinkedOrders(5, async (source, target) => {
    const end = await beginCommit(target)
    await source.commit('app', 'orders', 1)
    await target.sleep(SYNC_MS)
    await end(true)
    await target.sleep(SYNC_MS)
    expect(await target.committed('app', 'orders')).toBe(3)
  }))

test.each(['rewind', 'recopy'])('%s waits for the transaction', (choice) =>
  withTwoClusters({ source: { nodeCount: 3 } }, async (source, target) => {
    await source.fill('orders', 1, {}, [2, 3])
    await source.hosts.stop(nodeId(3), 'clean')
    await source.produce('orders', 2)
    await target.follow(source, 'orders')
    await source.electUnclean('orders', 3)
    await target.untilStopped('orders')
    const end = await beginCommit(target)
    const resolved = target.link('resolve', { choice })
    await target.sleep(3_000)
    await end(true)
    const { warnings } = await resolved
    expect(await target.committed('app', 'orders')).toBe(choice === 'rewind' ? 1 : -1)
    expect(warnings.join().includes('app (offset 3 of orders-0)')).toBe(choice === 'recopy')
  }),
)

test('an open transaction with offsets in another topic does not prevent a reversal', () =>
  withTwoClusters({}, async (original, standby) => {
    for (const name of ['orders', 'jobs']) await original.fill(name, 5)
    await standby.follow(original, 'jobs', { topicPattern: 'jobs' })
    await standby.link('failover')
    await original.commit('app', 'orders', 1)
    await beginCommit(original)
    const { partitions } = await original.link('reverse', { from: standby, topicPattern: 'jobs' })
    expect(partitions).toMatchObject([{ topic: 'jobs', offset: 5 }])
  }))

test('a reversal names a group of its topics that has pending offsets elsewhere', () =>
  withTwoClusters({}, async (original, standby) => {
    for (const name of ['orders', 'jobs']) {
      await original.fill(name, 5)
      await original.commit('app', name, 1)
    }
    await standby.follow(original, 'jobs', { topicPattern: 'jobs' })
    await standby.link('failover')
    await beginCommit(original)
    await expect(original.link('reverse', { from: standby, topicPattern: 'jobs' })).rejects.toThrow('of group app')
  }))

describe.each(['promote', 'failover'] as const)('%s', (action) => {
  test('names a group whose members have not committed yet', () =>
    withLinkedOrders(5, async (source, target) => {
      await source.fill('jobs', 1)
      await source.commit('other', 'jobs', 0)
      await source.heartbeat('app', 0)
      await target.sleep(SYNC_MS)
      expect((await target.linkStatus()).sync).toMatchObject({
        groups: [{ groupId: 'other' }],
        uncommittedGroups: [{ groupId: 'app', topics: ['orders'] }],
      })
      expect(JSON.stringify(await target.link(action, { topics: ['jobs'] }))).not.toContain('app (orders)')
      const { obstacles, warnings } = await target.link(action)
      expect(action === 'promote' ? obstacles : warnings).toContainEqual(
        expect.stringContaining('members in the source at the last check: app (orders)'),
      )
    }))

  test('names a group that keeps deleted offsets while it runs again in the source', () =>
    withLinkedOrders(5, async (source, target) => {
      await source.commit('app', 'orders', 5)
      await target.sleep(SYNC_MS)
      await target.fill('local', 1)
      await target.commit('app', 'local', 1)
      await deleteGroup(source.kafka, 'app')
      await source.heartbeat('app', 0)
      await target.sleep(SYNC_MS)
      expect((await target.link(action)).warnings.join()).toContain('the source has none: app (orders)')
    }))
})
