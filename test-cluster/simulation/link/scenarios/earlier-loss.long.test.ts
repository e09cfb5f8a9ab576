/** A command names the losses that arose before or outside its own link. */
import { SYNC_MS, withTwoSources } from '../linked-cluster.ts'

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
