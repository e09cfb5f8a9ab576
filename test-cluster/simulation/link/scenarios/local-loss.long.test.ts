/** A cluster loses records to corruption that the source of its link may still have. */
import { alterReassignments } from '@kavka/client'
import { batchesIn, ErrorCode } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { filesIn } from '../../operator/disk-copies.ts'
import { SYNC_MS, withLinkedOrders, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

const LOSS = 'lost offsets 0 to 0 to corruption'

test('the partition stops until it is copied again', () =>
  withLinkedOrders(6, async (source, target) => {
    await target.link('pause')
    await target.loseFirstRecord('orders')
    await target.restart('kill')
    await target.link('resume')
    expect(await target.untilStopped('orders')).toMatchObject({ reason: 'unreadable' })
    expect((await target.link('promote')).obstacles.join()).toContain(LOSS)
    await target.link('resolve', { choice: 'retry' })
    expect((await target.untilStopped('orders')).message).toContain(LOSS)
    await target.link('resolve', { choice: 'recopy' })
    await target.restart('power')
    await target.untilCopied(source, 'orders')
    expect((await target.link('promote')).obstacles).toEqual([])
    expect(await target.consume('orders')).toHaveLength(6)
  }))

async function replaceReplicas(cluster: LinkedCluster): Promise<void> {
  await alterReassignments(cluster.kafka, [{ topic: 'orders', partition: 0, replicas: [3] }])
  await cluster.until(() => cluster.leaderOf('orders') === 3)
}

test.each<[string, (cluster: LinkedCluster) => Promise<void>]>([
  ['a power failure', (cluster) => cluster.restart('power')],
  ['a reassignment', replaceReplicas],
  [
    'a compaction and a reassignment',
    async (cluster) => {
      await cluster.configure('orders', { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' })
      await cluster.until(async () => !(await cluster.consume('orders')).includes(1))
      await cluster.configure('orders', { 'cleanup.policy': 'delete' })
      await replaceReplicas(cluster)
    },
  ],
])('a reversal stops for an earlier loss after %s', (_, event) =>
  withTwoClusters({ source: { nodeCount: 3 } }, async (original, standby) => {
    await original.fill('orders', 6, {}, [1, 2])
    await standby.follow(original, 'orders')
    await standby.link('failover')
    await original.loseFirstRecord('orders')
    await event(original)
    await original.link('reverse', { from: standby })
    expect((await original.link('promote')).obstacles.join()).toContain(LOSS)
    await original.link('resolve', { choice: 'recopy' })
    await original.untilEqual(standby, 'orders')
  }),
)

test('a reversal copies a lost end of the log again without a stop', () =>
  withLinkedOrders(2, async (original, standby) => {
    await standby.link('failover')
    await original.hosts.stop(1 as NodeId, 'clean')
    original.cluster.machine(1 as NodeId).disk.writeFile(`/data/orders-0/${'0'.repeat(20)}.log`, '')
    await original.heal()
    expect(await original.consume('orders')).toEqual([])
    await original.link('reverse', { from: standby })
    await original.untilEqual(standby, 'orders')
    expect((await original.link('promote')).obstacles).toEqual([])
  }))

test('a loss below the log start offset causes no stop', () =>
  withLinkedOrders(3, async (original, standby) => {
    await standby.link('failover')
    await original.loseFirstRecord('orders')
    for (const cluster of [original, standby]) await cluster.trim('orders', 1)
    await original.link('reverse', { from: standby })
    expect((await original.link('promote')).obstacles).toEqual([])
  }))

test('a loss in the source before the copy causes no stop', () =>
  withTwoClusters({}, async (source, target) => {
    await source.fill('orders', 3)
    await source.loseFirstRecord('orders')
    await target.follow(source, 'orders')
    await target.sleep(SYNC_MS)
    expect((await target.link('verify')).partitions).toMatchObject([{ verdict: 'equal', records: 2 }])
    expect((await target.link('promote')).obstacles).toEqual([])
  }))

test('a promotion waits for a repair', () =>
  withTwoClusters({ target: { nodeCount: 3 } }, async (source, target) => {
    await source.fill('orders', 6)
    await target.follow(source, 'orders', { replicationFactor: 3 })
    await target.restart('clean')
    for (const id of [2, 3]) await target.hosts.stop(id as NodeId, 'clean')
    await target.corruptFirstRecord('orders', [1 as NodeId])
    expect((await target.link('promote', { timeoutMs: 3_000 })).obstacles.join()).toContain('needs a repair')
    await target.heal()
    expect((await target.link('promote')).obstacles).toEqual([])
    expect(await target.consume('orders')).toHaveLength(6)
  }))

test('a cutover reports a corrupt object in the bucket until it is put back', () =>
  withTwoClusters({}, async (source, target) => {
    await source.fill('orders', 10)
    await target.follow(source, 'orders')
    await target.configure('orders', { 'remote.storage.enable': 'true', 'local.retention.ms': '1' })
    await target.untilRemote('orders')
    const { bucket } = target
    const key = bucket.keys().find((one) => /\D0+\.log$/.test(one))!
    bucket.corrupt(key, 100)
    await target.until(async () => (await target.fetch({ orders: 0 }))[0]!.errorCode === ErrorCode.CORRUPT_MESSAGE)
    await source.trim('orders', 1)
    await target.sleep(SYNC_MS)
    expect((await target.link('promote', { timeoutMs: 3_000 })).obstacles.join()).toContain('kavka bucket check')
    expect((await target.link('failover', { validateOnly: true })).warnings.join()).toContain('needs a repair')
    // The second flip restores the byte.
    bucket.corrupt(key, 100)
    expect((await target.link('promote')).obstacles).toEqual([])
  }))

test('a reversal restores replaced keys in a log that has lost its compaction checkpoints', () =>
  withTwoClusters({}, async (original, standby) => {
    await original.createTopic('orders', { 'cleanup.policy': 'compact' })
    for (const key of ['replaced', 'kept']) await original.produce('orders', 1, { key })
    await standby.follow(original, 'orders')
    await standby.link('failover')
    await original.produce('orders', 9, { key: 'replaced' })
    await original.until(async () => !(await original.consume('orders')).includes(0))
    await original.hosts.stop(1 as NodeId, 'clean')
    const { disk } = original.cluster.machine(1 as NodeId)
    for (const name of ['cleaner', 'replaced']) disk.removeFile(`/data/${name}-offset-checkpoint`)
    await original.heal()
    await original.link('reverse', { from: standby })
    await original.untilEqual(standby, 'orders')
    expect(await original.consume('orders')).toEqual([0, 1])
  }))

test.each([
  { count: 1, epoch: 7, nodeCount: 3 },
  { count: 1, epoch: 1_000_000, nodeCount: 1 },
  { count: 2, epoch: 1_000_000, nodeCount: 3 },
  { count: 4, epoch: 1_000_000, nodeCount: 3 },
])('a corrupt leader epoch in the last new batch does not repeat the cutover: %j', ({ count, epoch, nodeCount }) =>
  withTwoClusters({ target: { nodeCount } }, async (source, target) => {
    await source.fill('orders', 1)
    await target.follow(source, 'orders', { replicationFactor: nodeCount })
    await target.restart('clean')
    await target.link('promote')
    await target.produce('orders', count)
    const bytes = Buffer.alloc(4)
    bytes.writeInt32BE(epoch)
    for (const id of target.cluster.nodeIds) {
      const { disk } = target.cluster.machine(id)
      const path = [...filesIn(disk)]
        .filter((one) => /orders-0.*\.log$/.test(one))
        .toSorted()
        .at(-1)!
      disk.corrupt(path, [...batchesIn(disk.peek(path))].at(-1)!.at + 12, bytes)
    }
    await target.restart('clean')
    expect(await target.consume('orders')).toHaveLength(1 + count)
  }),
)
