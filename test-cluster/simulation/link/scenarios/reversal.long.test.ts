/** Scripted scenarios of a link's reversal, on the virtual clock. */
import { commitOffsets, deleteGroup, fetchCommitted } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { range, TIERED } from '../../tiering/tiered-cluster.ts'
import { LINK_NAME, SYNC_MS, withLinkedOrders, withTwoClusters, withUnreplicatedOrders } from '../linked-cluster.ts'

describe('reversal', () => {
  test('every replica sets its diverged records aside, and a promotion leads back', () =>
    withTwoClusters({ source: { nodeCount: 2 } }, async (original, standby) => {
      await original.fill('orders', 3, {}, [1, 2])
      await standby.follow(original, 'orders')
      await standby.link('failover')
      await original.produce('orders', 2, { key: 'diverged' })
      await original.hosts.stop(2 as NodeId, 'clean')
      await standby.produce('orders', 4, { key: 'new' })
      expect((await original.link('reverse', { from: standby })).partitions).toMatchObject([{ offset: 3, records: 2 }])
      await original.untilEqual(standby, 'orders')
      await original.heal()
      expect(new Set(original.filesWith('diverged').map((path) => path.includes('-aside/')))).toEqual(new Set([true]))
      await expect(original.produce('orders', 1)).rejects.toThrow(LINK_NAME)
      expect((await original.link('promote')).obstacles).toEqual([])
      await original.produce('orders', 1)
      await standby.link('delete')
      await standby.link('reverse', { from: original })
      await standby.untilEqual(original, 'orders')
      expect(await standby.consume('orders')).toEqual(range(0, 8))
    }))

  test('a transaction of the original cluster ends without a marker in the reversed topic', () =>
    withLinkedOrders(1, async (original, standby) => {
      await original.beginTransaction('orders', 'open')
      await standby.untilCopied(original, 'orders')
      await standby.link('failover')
      await original.link('reverse', { from: standby })
      await original.untilCopied(standby, 'orders')
      await original.initProducer('open')
      await standby.produce('orders', 2)
      await original.untilEqual(standby, 'orders')
    }))

  test('a write that waits for a follower fails instead of getting the offset of a copied record', () =>
    withTwoClusters({ source: { nodeCount: 2 } }, async (original, standby) => {
      await original.fill('orders', 1, {}, [1, 2])
      await standby.follow(original, 'orders')
      await standby.link('failover')
      await standby.produce('orders', 2)
      await original.link('reverse', { from: standby, validateOnly: true })
      original.cluster.machine(2 as NodeId).slowMsMax = 3_000
      const keepWriting = (): Promise<string> =>
        original.produce('orders', 1, { key: 'pending' }).then(keepWriting, String)
      const write = keepWriting()
      await original.link('reverse', { from: standby, quietMs: 0 })
      expect(await write).toContain(`"errorCode":${ErrorCode.NOT_LEADER_OR_FOLLOWER}`)
    }))

  test('a replica sets its records aside even if it does not know that they are committed', () =>
    withTwoClusters({ source: { nodeCount: 2 } }, async (original, standby) => {
      await original.fill('orders', 1, {}, [1, 2])
      await standby.follow(original, 'orders')
      await standby.link('failover')
      await original.produce('orders', 1, { key: 'diverged' })
      await original.hosts.stop(2 as NodeId, 'kill')
      await original.sleep(SYNC_MS)
      await original.link('reverse', { from: standby })
      await original.heal()
      expect(original.filesWith('diverged').map((path) => path.includes('-aside/'))).toEqual([true, true])
    }))

  test('a value returns if compaction replaced it by a transaction that the failover aborted', () =>
    withTwoClusters({ source: { properties: { 'log.cleaner.backoff.ms': '500' } } }, async (original, standby) => {
      await original.createTopic('orders', { 'cleanup.policy': 'compact' })
      await original.produce('orders', 1, { key: 'account' })
      const end = await original.beginTransaction('orders', 'account')
      await original.produce('orders', 1)
      await standby.follow(original, 'orders')
      await standby.link('failover')
      await end(true)
      await original.until(async () => !(await original.consume('orders')).includes(0))
      await original.link('reverse', { from: standby })
      await original.untilCopied(standby, 'orders')
      expect(await original.consume('orders')).toEqual([0, 2])
    }))

  test('an empty partition stops if the source has deleted the abort marker of its failover', () =>
    withLinkedOrders(0, async (original, standby) => {
      await original.beginTransaction('orders', 'open')
      await standby.untilCopied(original, 'orders')
      await standby.link('failover')
      await original.trim('orders', 1)
      await standby.trim('orders', 2)
      await original.link('reverse', { from: standby })
      expect(await original.untilStopped('orders')).toMatchObject({ reason: 'expired' })
    }))

  test.each(['restart', 'new replica'])('an empty log is not rewound a second time (%s)', (cause) =>
    withTwoClusters({ source: { nodeCount: 3 } }, async (original, standby) => {
      await original.fill('orders', 1, {}, [2, 3])
      await standby.follow(original, 'orders')
      await standby.link('failover')
      await original.link('reverse', { from: standby })
      if (cause !== 'restart') await original.hosts.stop(3 as NodeId, 'clean')
      await standby.produce('orders', 4)
      await original.untilCopied(standby, 'orders')
      await standby.trim('orders', 5)
      await original.sleep(SYNC_MS)
      await original.heal()
      await (cause === 'restart' ? original.restart('power') : original.failOver('orders'))
      await standby.produce('orders', 1)
      await original.untilEqual(standby, 'orders')
    }),
  )

  test('a partition stops if it reopens a transaction that the standby never had', () =>
    withTwoClusters({}, async (original, standby) => {
      await original.createTopic('orders', {})
      const end = await original.beginTransaction('orders', 'trimmed')
      await original.produce('orders', 1)
      await original.trim('orders', 1)
      await standby.follow(original, 'orders')
      await standby.link('failover')
      await end(true)
      await original.link('reverse', { from: standby })
      expect(await original.untilStopped('orders')).toMatchObject({ reason: 'truncated', choices: ['recopy', 'retry'] })
      await original.link('resolve', { choice: 'recopy' })
      await original.untilEqual(standby, 'orders')
    }))

  test('a committed offset in the diverged records does not skip the new ones', () =>
    withLinkedOrders(2, async (original, standby) => {
      await standby.link('failover')
      await original.produce('orders', 3)
      await original.commit('group', 'orders', 5)
      await standby.produce('orders', 4)
      await original.link('reverse', { from: standby })
      await original.sleep(SYNC_MS)
      expect(await original.committed('group', 'orders')).toBe(2)
    }))

  test('it counts the diverged records above the high watermark', () =>
    withUnreplicatedOrders(async (original, standby) => {
      await standby.link('failover')
      expect((await original.link('reverse', { from: standby })).partitions).toMatchObject([{ offset: 1, records: 2 }])
    }))

  test('a running producer prevents it', () =>
    withLinkedOrders(1, async (original, standby) => {
      await standby.link('failover')
      const reversal = original.link('reverse', { from: standby }).catch(String)
      await original.sleep(1_000)
      await original.produce('orders', 1)
      expect(await reversal).toContain('Stop the producers')
      expect(await original.consume('orders')).toEqual([0, 1])
    }))

  test('the operator decides on a topic that the standby lacks', () =>
    withLinkedOrders(1, async (original, standby) => {
      await standby.link('failover')
      await original.fill('jobs', 1)
      await expect(original.link('reverse', { from: standby })).rejects.toThrow('lacks these topics: jobs')
      await original.link('reverse', { from: standby, excludePattern: 'jobs' })
      await original.produce('jobs', 1)
    }))

  test('verification reports old records that only the standby has', () =>
    withLinkedOrders(3, async (original, standby) => {
      await standby.link('failover')
      await original.trim('orders', 2)
      await original.link('reverse', { from: standby })
      await original.untilCopied(standby, 'orders')
      expect((await original.link('verify')).partitions).toMatchObject([{ verdict: 'different', startOffset: 2 }])
    }))

  test('groups that have run here keep the offsets that the source lacks, and need a review', () =>
    withLinkedOrders(2, async (original, standby) => {
      await original.commit('copied', 'orders', 1)
      await original.joinAndLeave('copied')
      await standby.link('promote')
      await original.commit('late', 'orders', 2)
      expect((await original.link('reverse', { from: standby })).warnings.join()).toContain('keep their offsets: late')
      await original.sleep(SYNC_MS)
      await deleteGroup(standby.kafka, 'copied')
      await original.sleep(SYNC_MS)
      expect([await original.committed('copied', 'orders'), await original.committed('late', 'orders')]).toEqual([1, 2])
      const kept = { state: 'review', keptTopics: ['orders'] }
      expect((await original.linkStatus()).sync?.groups).toMatchObject([kept, kept])
    }))

  test('among the records from before the reversal, a copied offset shows no epoch and a local commit is kept', () =>
    withTwoClusters({ source: { nodeCount: 3 } }, async (original, standby) => {
      await original.fill('orders', 5)
      await standby.follow(original, 'orders')
      await original.commit('group', 'orders', 1)
      await standby.link('promote')
      await standby.commit('group', 'orders', 2)
      await original.link('reverse', { from: standby })
      await original.sleep(SYNC_MS)
      expect(await fetchCommitted(original.kafka, 'group', null)).toMatchObject([{ offset: 2, leaderEpoch: -1 }])
      await commitOffsets(original.kafka, 'group', [{ topic: 'orders', partition: 0, offset: 4, leaderEpoch: 0 }])
      await original.sleep(SYNC_MS)
      expect(await original.committed('group', 'orders')).toBe(4)
    }))

  test('a group that has moved back and replays old records keeps its commit', () =>
    withLinkedOrders(3, async (original, standby) => {
      await standby.link('promote')
      await standby.produce('orders', 2)
      await standby.commit('group', 'orders', 5)
      await original.link('reverse', { from: standby })
      await original.sleep(SYNC_MS)
      await commitOffsets(original.kafka, 'group', [{ topic: 'orders', partition: 0, offset: 1, leaderEpoch: 0 }])
      await original.sleep(SYNC_MS)
      expect((await original.link('promote')).obstacles.join()).toContain('later offsets in the source are not copied')
      expect(await original.committed('group', 'orders')).toBe(1)
    }))

  test('a group that has moved back and read only old records keeps its offsets in other topics', () =>
    withLinkedOrders(3, async (original, standby) => {
      await original.fill('jobs', 1)
      await standby.untilCopied(original, 'jobs')
      await standby.link('promote')
      await standby.commit('group', 'jobs', 1)
      await original.link('reverse', { from: standby })
      await original.sleep(SYNC_MS)
      const leaderEpoch = original.hosts.image.links.topics.values().next().value!.partitions.get(0)!.history
        .reversal!.epoch
      await commitOffsets(original.kafka, 'group', [{ topic: 'orders', partition: 0, offset: 1, leaderEpoch }])
      await deleteGroup(standby.kafka, 'group')
      await original.sleep(SYNC_MS)
      expect(await original.committed('group', 'jobs')).toBe(1)
    }))

  test('a repetition reports the same records, in case the first response was lost', () =>
    withLinkedOrders(3, async (original, standby) => {
      await standby.link('failover')
      await original.produce('orders', 2)
      const reverse = async () => (await original.link('reverse', { from: standby })).partitions
      const rewinds = [{ topic: 'orders', partition: 0, offset: 3, records: 2 }]
      expect([await reverse(), await reverse()]).toEqual([rewinds, rewinds])
    }))

  test('it does not reopen a transaction whose records are in a tier', () =>
    withTwoClusters({}, async (original, standby) => {
      await original.createTopic('orders', { 'remote.storage.enable': 'true' })
      const end = await original.beginTransaction('orders', 'spanning')
      await original.produce('orders', 9)
      await standby.follow(original, 'orders')
      await standby.link('failover')
      await end(true)
      await original.until(() => original.chunkOffsets().length > 0)
      await original.sleep(SYNC_MS)
      const { warnings, skippedTopics } = await original.link('reverse', { from: standby })
      expect(skippedTopics).toEqual(['orders'])
      expect(warnings.join()).toContain('Partition 0 has uploaded records of the transaction that starts at offset 0')
      expect(await original.consume('orders')).toEqual(range(0, 10))
    }))

  test('it does not rewind below the end of a tier', () =>
    withTwoClusters({}, async (original, standby) => {
      await original.fill('orders', 2, TIERED)
      await standby.follow(original, 'orders')
      await standby.link('failover')
      await original.produce('orders', 2)
      await original.untilRemote('orders')
      expect((await original.link('reverse', { from: standby })).warnings.join()).toContain('orders is not reversed')
      expect(await original.consume('orders')).toEqual(range(0, 4))
    }))
})

test('a reversal waits for an earlier one of the same link', () =>
  withLinkedOrders(2, async (original, standby) => {
    await original.commit('group', 'orders', 1)
    await standby.link('promote')
    await standby.produce('orders', 2)
    await standby.commit('group', 'orders', 4)
    const slow = original.link('reverse', { from: standby, quietMs: SYNC_MS })
    await original.sleep(1_000)
    await Promise.all([slow, original.link('reverse', { from: standby, quietMs: 0 })])
    await original.sleep(SYNC_MS)
    expect(await original.committed('group', 'orders')).toBe(4)
  }))

test('a restored primary does not share the abort marker of its restore with the standby', () =>
  withTwoClusters({ source: { properties: { 'kavka.backup.enable': 'true' } } }, async (original, standby) => {
    for (const topic of ['orders', 'plain']) await original.fill(topic, 2)
    const end = await original.beginTransaction('orders', 'open')
    await original.createPoint()
    await end(true)
    await standby.follow(original, 'orders')
    await standby.link('promote')
    const restored = await original.restoredBeside(standby)
    expect((await restored.link('reverse', { from: standby })).skippedTopics).toEqual(['orders'])
  }))

test('an offset from before two reversals is not reported as beyond its leader epoch', () =>
  withLinkedOrders(3, async (original, standby) => {
    await standby.link('failover')
    await original.link('reverse', { from: standby })
    await original.link('promote')
    await commitOffsets(original.kafka, 'idle', [{ topic: 'orders', partition: 0, offset: 3, leaderEpoch: 0 }])
    await standby.link('delete')
    await standby.link('reverse', { from: original })
    expect(await standby.link('promote')).toMatchObject({ obstacles: [], warnings: [] })
  }))
