/** Scripted scenarios of promotion and failover, on the virtual clock. */
import { commitOffsets, createPartitions, fetchCommitted } from '@kavka/client'
import { ApiKey, ErrorCode, uuidFromBytes } from '@kavka/protocol'
import type { FetchResponse, OffsetForLeaderEpochResponse } from '@kavka/protocol'
import { offsetsIn, range } from '../../tiering/tiered-cluster.ts'
import { LINK_NAME, SYNC_MS, withLinkedOrders, withTwoClusters, withUnreplicatedOrders } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

async function expectRefusal(target: LinkedCluster, obstacle: RegExp): Promise<void> {
  expect((await target.link('promote', { timeoutMs: 5_000 })).obstacles.join()).toMatch(obstacle)
  await expect(target.produce('orders', 1)).rejects.toThrow(LINK_NAME)
}

describe('promotion', () => {
  test('it is cancelled after a gap between the requests of its client', () =>
    withLinkedOrders(1, async (_source, target) => {
      const request = { commandId: uuidFromBytes(Buffer.alloc(16, 1)), quietMs: 10_000 }
      await target.kafka.toBroker(1, 'AlterLink', { ...request, action: 'promote', name: LINK_NAME })
      await target.sleep(6_000)
      await expect(target.link('promote', request)).rejects.toThrow('cancelled')
      await expect(target.produce('orders', 1)).rejects.toThrow(LINK_NAME)
    }))

  test('it fails if a topic gets a partition during the checks', () =>
    withLinkedOrders(1, async (source, target) => {
      const promotion = target.link('promote', { quietMs: 3 * SYNC_MS })
      await source.sleep(1_000)
      await createPartitions(source.kafka, [{ name: 'orders', count: 2 }])
      await expect(promotion).rejects.toThrow('Topic orders has got a new partition')
      await expect(target.produce('orders', 1)).rejects.toThrow(LINK_NAME)
      expect((await target.link('promote')).partitions).toMatchObject([{ isWritable: true }, { isWritable: true }])
    }))

  test('its warnings name every affected partition', () =>
    withLinkedOrders(1, async (source, target) => {
      const topics = range(0, 7).map((index) => `jobs${index}`)
      for (const topic of topics) await source.fill(topic, 1)
      await target.link('promote')
      for (const topic of topics) await source.produce(topic, 1)
      const { warnings } = await target.link('promote')
      for (const topic of topics) expect(warnings.join()).toContain(`${topic}-0 from offset 1`)
    }))

  test('it starts again if the link is changed during the checks', () =>
    withLinkedOrders(1, async (_source, target) => {
      const promotion = target.link('promote', { quietMs: 3_000 })
      await target.sleep(1_000)
      await target.link('set', { throttle: 1_000_000 })
      expect(await promotion).toMatchObject({ obstacles: [], partitions: [{ isWritable: true }] })
    }))

  test('it copies the last records and offsets, and only the chosen topic becomes writable', () =>
    withLinkedOrders(2, async (source, target) => {
      await source.fill('jobs', 1)
      await target.untilCopied(source, 'jobs')
      await source.produce('orders', 2)
      await source.commit('group', 'orders', 4)
      expect(await target.link('promote', { topics: ['orders'] })).toMatchObject({
        obstacles: [],
        partitions: [{ isWritable: true, cutOffset: 4, missingRecords: 0 }],
      })
      expect(await target.committed('group', 'orders')).toBe(4)
      await target.produce('orders', 1)
      expect(await target.consume('orders')).toEqual(range(0, 5))
      await expect(target.produce('jobs', 1)).rejects.toThrow(LINK_NAME)
    }))

  test('offsets that a group with members here does not get prevent it', () =>
    withLinkedOrders(2, async (source, target) => {
      await source.commit('group', 'orders', 2)
      await target.sleep(SYNC_MS)
      await target.heartbeat('group', 0)
      await source.produce('orders', 1)
      await source.commit('group', 'orders', 3)
      await target.sleep(SYNC_MS)
      expect((await target.linkStatus()).sync?.groups).toMatchObject([{ withheldTopics: ['orders'] }])
      await expectRefusal(target, /later offsets in the source are not copied: group \(orders\)/)
    }))

  test('a moved consumer that commits the leader epoch from OffsetFetch keeps its offset', () =>
    withLinkedOrders(3, async (source, target) => {
      await source.commit('group', 'orders', 1)
      await target.sleep(SYNC_MS)
      const [copied] = await fetchCommitted(target.kafka, 'group', null)
      await commitOffsets(target.kafka, 'group', [{ ...copied!, offset: 3 }])
      await target.link('promote')
      expect(await target.committed('group', 'orders')).toBe(3)
    }))

  test('an active producer prevents it', () =>
    withLinkedOrders(1, async (source, target) => {
      const producer = await source.initProducer(null)
      const write = async (): Promise<void> => {
        for (const baseSequence of range(0, 20)) {
          await source.produce('orders', 1, { ...producer, baseSequence })
          await source.sleep(500)
        }
      }
      await Promise.all([write(), expectRefusal(target, /producer/i)])
    }))

  test('acknowledged records above the high watermark of the source prevent it', () =>
    withUnreplicatedOrders(async (source, target) => {
      await expectRefusal(target, /orders-0 has 2 records above its high watermark/)
      await source.heal()
      await target.untilCopied(source, 'orders')
      expect((await target.link('promote')).partitions).toMatchObject([{ cutOffset: 3, missingRecords: 0 }])
    }))

  test('it warns of a stopped group whose offsets in another topic have not arrived', () =>
    withTwoClusters({}, async (source, target) => {
      await source.fill('output', 1)
      await source.fill('orders', 1)
      await target.follow(source, 'orders')
      await target.untilCopied(source, 'output')
      await target.link('pause')
      await source.produce('orders', 2)
      await source.commit('application', 'orders', 3)
      await source.trim('orders', 3)
      await target.link('resume')
      await target.untilStopped('orders')
      expect((await target.link('promote', { topics: ['output'] })).warnings.join()).toContain(
        'offsets of group application in orders are not completely copied',
      )
    }))

  test('an open transaction prevents it', () =>
    withLinkedOrders(1, async (source, target) => {
      const end = await source.beginTransaction('orders', 'open')
      await expectRefusal(target, /transaction/)
      await end(true)
      expect((await target.link('promote')).obstacles).toEqual([])
      expect(await target.consume('orders')).toEqual([0, 1])
    }))

  test('a pause or an unreachable source prevents it', () =>
    withLinkedOrders(1, async (source, target) => {
      await target.link('pause')
      await expectRefusal(target, /paused/)
      await target.link('resume')
      target.disconnect(source)
      await expectRefusal(target, /source/)
    }))
})

describe('failover', () => {
  test('copied offsets outlast an outage of the source, and their retention counts from the cutover', () => {
    const properties = { 'offsets.retention.minutes': '1', 'offsets.retention.check.interval.ms': '1000' }
    return withTwoClusters({ target: { properties } }, async (source, target) => {
      await source.fill('orders', 2)
      await source.commit('group', 'orders', 1)
      await target.follow(source, 'orders')
      await target.sleep(SYNC_MS)
      target.disconnect(source)
      await target.sleep(65_000)
      await target.link('failover')
      await target.link('delete')
      await target.restart('clean')
      await target.sleep(5_000)
      expect(await target.committed('group', 'orders')).toBe(1)
      await target.sleep(60_000)
      expect(await target.committed('group', 'orders')).toBe(-1)
    })
  })

  test('it aborts open transactions, and ignores a source that returns', () =>
    withLinkedOrders(1, async (source, target) => {
      const end = await source.beginTransaction('orders', 'open')
      await target.untilCopied(source, 'orders')
      const reconnect = target.disconnect(source)
      await end(true)
      expect((await target.link('failover')).partitions).toMatchObject([
        { isWritable: true, cutOffset: 2, abortedTransactions: 1 },
      ])
      reconnect()
      await target.produce('orders', 1)
      await source.produce('orders', 3)
      await target.sleep(SYNC_MS)
      expect(await target.consume('orders')).toEqual([0, 3])
    }))

  test('the leader epochs of the source end nowhere while the topic is linked, and then at the cut', () =>
    withLinkedOrders(2, async (source, target) => {
      await source.restart('clean')
      await source.produce('orders', 1)
      await target.untilCopied(source, 'orders')
      const epochOf = ({ hosts }: LinkedCluster) => hosts.image.topics.byName.get('orders')!.partitions[0]!.leaderEpoch
      const leaderEpoch = epochOf(source)
      expect(epochOf(target)).toBeGreaterThan(leaderEpoch)
      const epochEnd = async (): Promise<number> => {
        const body = { replicaId: -1, topics: [{ topic: 'orders', partitions: [{ partition: 0, leaderEpoch }] }] }
        const { topics } = await target.succeed<OffsetForLeaderEpochResponse>('OffsetForLeaderEpoch', 4, body)
        return topics[0]!.partitions[0]!.endOffset
      }
      const expectFetch = async (offset: number): Promise<void> => {
        const partitions = [{ partition: 0, fetchOffset: offset, lastFetchedEpoch: leaderEpoch, partitionMaxBytes: 1 }]
        const body = { replicaId: -1, maxBytes: 2 ** 20, topics: [{ topic: 'orders', partitions }] }
        const fetched = (await target.ask<FetchResponse>(1, ApiKey.Fetch, 12, body)).responses[0]!.partitions[0]!
        expect([fetched.errorCode, offsetsIn(fetched)]).toEqual([ErrorCode.NONE, [offset]])
      }
      expect(await epochEnd()).toBeGreaterThan(3)
      await expectFetch(2)
      await target.link('failover')
      await target.produce('orders', 2)
      await target.restart('kill')
      expect(await epochEnd()).toBe(3)
      await expectFetch(3)
    }))
})
