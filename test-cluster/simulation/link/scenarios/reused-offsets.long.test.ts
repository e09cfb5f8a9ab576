/** The copy skips deleted offsets, and an unclean election in the source then gives them to new records. */
import { alterReassignments, deleteRecords } from '@kavka/client'
import type { NodeId } from '@kavka/protocol'
import { SYNC_MS, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

/** The paused copy is empty at offset 6, and its follower is down. The source has gone back to offset 0. */
function withSkippedOffsets(scenario: (source: LinkedCluster, target: LinkedCluster) => Promise<void>): Promise<void> {
  const cluster = { nodeCount: 3, properties: { 'min.insync.replicas': '1' } }
  return withTwoClusters({ source: cluster, target: cluster }, async (source, target) => {
    await source.createTopic('orders', {}, [2, 3])
    await target.follow(source, 'orders', { replicationFactor: 2 })
    await alterReassignments(target.kafka, [{ topic: 'orders', partition: 0, replicas: [2, 3] }])
    await target.sleep(SYNC_MS)
    await target.link('pause')
    await source.hosts.stop(3 as NodeId, 'clean')
    await source.produce('orders', 6)
    await deleteRecords(source.kafka, [{ topic: 'orders', partition: 0, beforeOffset: 6 }])
    await target.link('resume')
    await target.untilStopped('orders')
    await target.link('resolve', { choice: 'skip' })
    await target.sleep(SYNC_MS)
    await target.hosts.stop(3 as NodeId, 'clean')
    await target.link('pause')
    await source.electUnclean('orders', 3)
    await scenario(source, target)
  })
}

test('a verification fails if the source has records at the skipped offsets', () =>
  withSkippedOffsets(async (source, target) => {
    await source.produce('orders', 8)
    await target.link('resume')
    await target.untilCopied(source, 'orders')
    expect((await target.link('verify')).partitions).toMatchObject([
      { verdict: 'different', message: expect.stringContaining('The copy began at offset 6') },
    ])
  }))

test.each(['local', 'tiered'])('an empty new leader of a %s topic repeats the rewind that it has missed', (kind) =>
  withSkippedOffsets(async (source, target) => {
    await target.link('resume')
    await target.untilStopped('orders')
    await target.link('resolve', { choice: 'rewind' })
    if (kind === 'tiered') await target.configure('orders', { 'remote.storage.enable': 'true' })
    await source.produce('orders', 8, { valueBytes: 10 })
    await target.untilCopied(source, 'orders')
    await target.sleep(SYNC_MS)
    const copied = await target.records('orders')
    expect(copied.length).toBeGreaterThanOrEqual(8)
    await target.electUnclean('orders', 3)
    await target.untilCopied(source, 'orders')
    expect(await target.records('orders')).toEqual(copied)
  }),
)

test('an empty new leader repeats the lower of two rewinds that it has missed', () =>
  withSkippedOffsets(async (source, target) => {
    const rewind = async (): Promise<void> => {
      await target.untilStopped('orders')
      await target.link('resolve', { choice: 'rewind' })
      await source.produce('orders', 8)
      await target.untilCopied(source, 'orders')
    }
    await target.link('resume')
    await rewind()
    source.hosts.start(2 as NodeId)
    await source.sleep(SYNC_MS)
    await source.hosts.stop(2 as NodeId, 'clean')
    await source.produce('orders', 2)
    await target.untilCopied(source, 'orders')
    await source.electUnclean('orders', 2)
    await rewind()
    const copied = await target.records('orders')
    expect(copied.length).toBeGreaterThanOrEqual(16)
    await target.electUnclean('orders', 3)
    await target.untilCopied(source, 'orders')
    expect(await target.records('orders')).toEqual(copied)
  }))
