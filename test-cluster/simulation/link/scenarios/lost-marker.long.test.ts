/** An unclean election loses the marker of a transaction whose record is in the bucket. */
import { alterReassignments, deleteTopics } from '@kavka/client'
import { nodeId } from '@kavka/protocol'
import { Position, TIERED } from '../../tiering/tiered-cluster.ts'
import { SYNC_MS, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

/** The marker stays in the active segment. */
const UPLOADED = { ...TIERED, 'local.retention.ms': '-2' }
const CASES = [true, false].flatMap((commits) => [true, false].map((hasRecord) => ({ commits, hasRecord })))

/** Replica 3 of `tiered` misses the marker. */
async function spanTier(writer: LinkedCluster, tiered: LinkedCluster, { commits, hasRecord }: (typeof CASES)[number]) {
  if (!hasRecord) await tiered.hosts.stop(nodeId(3), 'clean')
  const end = await writer.beginTransaction('orders', 'spanning')
  await writer.produce('orders', 9)
  await tiered.until(async () => (await tiered.offsetAt('orders', Position.latest)) === 10)
  if (hasRecord) await tiered.hosts.stop(nodeId(3), 'clean')
  await end(commits)
  await tiered.until(() => tiered.chunkOffsets().length > 0)
  await tiered.sleep(SYNC_MS)
}

test.each(CASES)('a link copies the outcome that the bucket of its source has: %j', (facts) =>
  withTwoClusters({ source: { nodeCount: 3 } }, async (source, target) => {
    await source.coordinateOnFirstNode('spanning')
    await source.createTopic('orders', UPLOADED, [2, 3])
    await spanTier(source, source, facts)
    await source.electUnclean('orders', 3)
    await source.produce('orders', 1)
    await target.follow(source, 'orders')
    expect((await target.link('promote')).obstacles).toEqual([])
    const records = await target.records('orders')
    expect(records).toEqual(await source.records('orders'))
    expect(records[0]?.offset).toBe(facts.commits ? 0 : 1)
  }),
)

describe.each(['before', 'after'])('an election %s the failover', (order) => {
  test.each(CASES)('keeps the uploaded outcome for a further standby: %j', (facts) =>
    withTwoClusters({ target: { nodeCount: 3 } }, async (source, target) => {
      await source.createTopic('orders', {})
      const configs = [{ name: 'remote.storage.enable', value: 'true' }]
      await target.follow(source, 'orders', { replicationFactor: 2, configs })
      await alterReassignments(target.kafka, [{ topic: 'orders', partition: 0, replicas: [2, 3] }])
      await target.sleep(SYNC_MS)
      await spanTier(source, target, facts)
      const reconnect = target.disconnect(source)
      const steps = [() => target.electUnclean('orders', 3), () => target.link('failover')]
      for (const step of order === 'before' ? steps : steps.toReversed()) await step()
      await target.produce('orders', 1)
      reconnect()
      await deleteTopics(source.kafka, ['orders'])
      await source.follow(target, 'orders')
      const records = await source.records('orders')
      expect(records).toEqual(await target.records('orders'))
      expect(records[0]?.offset).toBe(facts.commits ? 0 : 1)
    }),
  )
})
