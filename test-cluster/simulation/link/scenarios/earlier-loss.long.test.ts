/** A command names the losses that arose before or outside its own link. */
import { commitOffsets } from '@kavka/client'
import type { NodeId } from '@kavka/protocol'
import { SYNC_MS, withTwoClusters, withTwoSources } from '../linked-cluster.ts'

test('a reversal names the group that has not yet detected an unclean election', () =>
  withTwoClusters({ source: { nodeCount: 3 } }, async (east, west) => {
    await east.fill('orders', 1, { 'min.insync.replicas': '1' }, [2, 3])
    await east.commit('plain', 'orders', 1)
    await east.hosts.stop(3 as NodeId, 'clean')
    await east.produce('orders', 2)
    const { leaderEpoch } = (await east.kafka.refresh(['orders'])).topics[0]!.partitions[0]!
    for (const [groupId, offset] of Object.entries({ idle: 3, behind: 1 }))
      await commitOffsets(east.kafka, groupId, [{ topic: 'orders', partition: 0, offset, leaderEpoch }])
    await east.electUnclean('orders', 3)
    await east.heal()
    await east.produce('orders', 4)
    await west.follow(east, 'orders', { groupPattern: '' })
    await west.link('promote')
    expect((await east.link('reverse', { from: west, groupPattern: '' })).warnings).toEqual([
      expect.stringContaining('can skip records: idle (orders-0 from offset 1). Move'),
    ])
  }))

test('a failover names the topics that its unreachable source was still copying', () =>
  withTwoSources(async (first, last, middle) => {
    for (const topic of ['orders', 'moved']) await first.fill(topic, 1)
    await middle.follow(first, 'orders')
    await last.follow(middle, 'orders')
    await middle.link('promote', { topics: ['moved'] })
    await last.sleep(SYNC_MS)
    last.disconnect(middle)
    await last.restart('kill')
    expect((await last.link('failover')).warnings).toContainEqual(
      expect.stringContaining('from another cluster: orders. This'),
    )
  }))
