/** Scripted scenarios of a failover while a reversal copies a compacted partition again. */
import type { OffsetForLeaderEpochResponse } from '@kavka/protocol'
import { offsetsIn } from '../tiering/tiered-cluster.ts'
import { withTwoClusters } from './linked-cluster.ts'
import type { LinkedCluster } from './linked-cluster.ts'

/** Both clusters had the offsets 0 to 2. A reversal has emptied the original's log, and the standby is unreachable. */
function withEmptiedLog(
  scenario: (original: LinkedCluster, standby: LinkedCluster, reconnect: () => void) => Promise<void>,
): Promise<void> {
  return withTwoClusters({ source: { properties: { 'log.cleaner.backoff.ms': '500' } } }, async (original, standby) => {
    await original.createTopic('orders', { 'cleanup.policy': 'compact,delete' })
    for (const key of ['account', 'second', 'third']) await original.produce('orders', 1, { key })
    await original.commit('group', 'orders', 3)
    await standby.follow(original, 'orders')
    await standby.link('failover')
    await original.produce('orders', 6, { key: 'account' })
    await original.until(async () => !(await original.consume('orders')).includes(0))
    const reversal = original.link('reverse', { from: standby })
    while (original.hosts.image.links.topics.size === 0) await original.sleep(1)
    const reconnect = original.disconnect(standby)
    expect((await reversal).warnings.join()).toContain('copy them again: orders-0')
    await scenario(original, standby, reconnect)
  })
}

function recordOf({ hosts }: LinkedCluster) {
  return [...hosts.image.links.topics.values()][0]!.partitions.get(0)!
}

describe('a failover before a compacted partition is copied again', () => {
  test('gives new records the offsets that a running group expects', () =>
    withEmptiedLog(async (original) => {
      await original.heartbeat('group', 0)
      for (const validateOnly of [true, false, false]) {
        const { partitions, warnings } = await original.link('failover', { validateOnly })
        expect(partitions).toMatchObject([{ cutOffset: 0, abortedTransactions: 0 }])
        expect(warnings[0]).toContain('orders-0 (offsets 0 to 2)')
      }
      await original.produce('orders', 1, { key: 'new' })
      expect(await original.committed('group', 'orders')).toBe(3)
      expect(await original.records('orders')).toMatchObject([{ offset: 3, key: 'new' }])
    }))

  test('keeps the gap if the power fails after the cut is stored', () =>
    withEmptiedLog(async (original) => {
      const failover = Promise.allSettled([original.link('failover')])
      while (recordOf(original).cutOffset < 0) await original.sleep(0.1)
      expect(recordOf(original).nextOffset).toBe(-1)
      await original.restart('power')
      await failover
      await original.link('failover')
      await original.produce('orders', 1, { key: 'new' })
      expect(await original.records('orders')).toMatchObject([{ offset: 3, key: 'new' }])
    }))

  test('serves the next record to a fetch in the gap, also after the gap is deleted', () =>
    withEmptiedLog(async (original) => {
      await original.link('failover')
      await original.produce('orders', 1, { key: 'new' })
      const fetchOneBatch = async () => offsetsIn((await original.fetch({ orders: 1 }, { maxBytes: 1 }))[0]!)
      expect(await fetchOneBatch()).toEqual([3])
      await original.trim('orders', 3)
      expect(await fetchOneBatch()).toEqual([3])
    }))

  test('ends the former local epochs at the cut, and the epochs of the source after the gap', () =>
    withEmptiedLog(async (original) => {
      await original.link('failover')
      const { formerEpoch, firstEpoch } = recordOf(original)
      const endOf = async (leaderEpoch: number): Promise<number> => {
        const body = { replicaId: -1, topics: [{ topic: 'orders', partitions: [{ partition: 0, leaderEpoch }] }] }
        const { topics } = await original.succeed<OffsetForLeaderEpochResponse>('OffsetForLeaderEpoch', 4, body)
        return topics[0]!.partitions[0]!.endOffset
      }
      expect([await endOf(formerEpoch), await endOf(firstEpoch - 1)]).toEqual([0, 3])
    }))

  test('can be reversed, which sets aside the records that were not copied', () =>
    withEmptiedLog(async (original, standby, reconnect) => {
      await original.link('failover')
      await original.produce('orders', 1, { key: 'new' })
      reconnect()
      await standby.link('delete')
      expect((await standby.link('reverse', { from: original })).partitions).toMatchObject([{ offset: 0, records: 3 }])
      await standby.untilEqual(original, 'orders')
      expect(standby.filesWith('second').filter((path) => path.includes('-aside/'))).not.toEqual([])
    }))
})
