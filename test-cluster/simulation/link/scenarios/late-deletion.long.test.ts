/** A replica of the copy is down while the source deletes records, and then becomes the leader. */
import { alterReassignments } from '@kavka/client'
import type { NodeId } from '@kavka/protocol'
import { Position } from '../../tiering/tiered-cluster.ts'
import { SYNC_MS, withTwoClusters } from '../linked-cluster.ts'

test.each(['after a promotion', 'before a failover'])('an election %s returns no deleted record', (time) =>
  withTwoClusters({ target: { nodeCount: 3 } }, async (source, target) => {
    await source.fill('orders', 5)
    await target.follow(source, 'orders', { replicationFactor: 2 })
    await alterReassignments(target.kafka, [{ topic: 'orders', partition: 0, replicas: [2, 3] }])
    await target.sleep(SYNC_MS)
    await target.hosts.stop(3 as NodeId, 'clean')
    await source.trim('orders', 2)
    await target.until(async () => (await target.offsetAt('orders', Position.earliest)) === 2)
    if (time === 'after a promotion') expect((await target.link('promote')).obstacles).toEqual([])
    else await target.link('pause')
    await target.electUnclean('orders', 3)
    expect(await target.offsetAt('orders', Position.earliest)).toBe(2)
    if (time === 'before a failover') await target.link('failover')
    expect(target.leaderOf('orders')).toBe(3)
    expect(await target.offsetAt('orders', Position.earliest)).toBe(2)
    expect(await target.records('orders')).toEqual(await source.records('orders'))
  }),
)
