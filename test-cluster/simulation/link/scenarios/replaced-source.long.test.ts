/** After the promotion, the source loses copied records, and a late producer reuses their offsets. */
import { deleteRecords } from '@kavka/client'
import type { NodeId } from '@kavka/protocol'
import { TIERED } from '../../tiering/tiered-cluster.ts'
import { SYNC_MS, withLinkedOrders, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

const SCOPE = { topicPattern: 'orders' }

async function expectReported(target: LinkedCluster): Promise<void> {
  expect(await target.link('promote')).toMatchObject({
    warnings: [expect.stringContaining('recreated or truncated')],
    partitions: [{ missingRecords: null }],
    hasUncheckedPartitions: true,
  })
  expect((await target.link('return', SCOPE)).obstacles).toEqual([expect.stringContaining('delete the topic there')])
  expect((await target.link('verify-return', SCOPE)).partitions).toMatchObject([{ verdict: 'different' }])
}

describe.each(['local', 'tiered'])('an unclean election in a %s topic', (kind) => {
  test.each([0, 2, 3])('is reported with %i new records in place of two', (count) =>
    withTwoClusters({ source: { nodeCount: 3 } }, async (source, target) => {
      await source.fill('orders', 1, { 'min.insync.replicas': '1' }, [2, 3])
      await source.hosts.stop(3 as NodeId, 'clean')
      await source.produce('orders', 2)
      await target.follow(source, 'orders')
      await target.link('promote')
      await source.electUnclean('orders', 3)
      await source.produce('orders', count)
      await source.heal()
      await source.sleep(SYNC_MS)
      if (kind === 'tiered') {
        await source.configure('orders', TIERED)
        await source.untilRemote('orders')
      }
      await expectReported(target)
    }),
  )
})

test('records that either cluster has deleted are not reported as replaced', () =>
  withLinkedOrders(3, async (source, target) => {
    await target.link('promote')
    await target.produce('orders', 2)
    for (const [cluster, offset] of [
      [target, 2],
      [target, 4],
      [source, 3],
    ] as const) {
      await cluster.trim('orders', offset)
      expect(await target.link('promote')).toMatchObject({ warnings: [], partitions: [{ missingRecords: 0 }] })
    }
  }))

test('reused offsets are reported in a partition that was empty when the link began', () =>
  withTwoClusters({ source: { nodeCount: 3 } }, async (source, target) => {
    await source.fill('orders', 1, { 'min.insync.replicas': '1' }, [2, 3])
    await source.hosts.stop(3 as NodeId, 'clean')
    await source.produce('orders', 2)
    await deleteRecords(source.kafka, [{ topic: 'orders', partition: 0, beforeOffset: 3 }])
    await target.follow(source, 'orders')
    await target.link('promote')
    expect((await target.link('promote')).warnings).toEqual([])
    await source.electUnclean('orders', 3)
    await source.produce('orders', 2)
    await source.heal()
    await source.sleep(SYNC_MS)
    expect((await target.link('verify')).partitions).toMatchObject([{ verdict: 'different' }])
    await expectReported(target)
  }))

test('a compacted topic with equal keys passes verify-return whatever its leader epochs are', () =>
  withTwoClusters({ source: { nodeCount: 3 } }, async (source, target) => {
    await source.fill('orders', 1, { 'cleanup.policy': 'compact', 'min.insync.replicas': '1' }, [2, 3])
    await source.hosts.stop(3 as NodeId, 'clean')
    await source.produce('orders', 1)
    await target.follow(source, 'orders')
    await target.link('promote')
    await source.electUnclean('orders', 3)
    for (const cluster of [source, target]) await cluster.produce('orders', 1, { valueBytes: 10 })
    expect((await target.link('verify-return', SCOPE)).partitions).toMatchObject([{ verdict: 'equal' }])
  }))
