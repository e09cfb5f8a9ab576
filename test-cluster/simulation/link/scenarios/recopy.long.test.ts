/** Scripted scenarios of a link that copies a compacted partition again. */
import { alterReassignments } from '@kavka/client'
import { cutOffsetOf } from '@kavka/controller'
import { ClientRole, ErrorCode, nodeId } from '@kavka/protocol'
import type { OffsetForLeaderEpochResponse } from '@kavka/protocol'
import { recordsIn } from '../../backup/backed-up-cluster.ts'
import { offsetsIn } from '../../tiering/tiered-cluster.ts'
import { SYNC_MS, withLinkedOrders, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

/** Both clusters had the offsets 0 to 2. A reversal has emptied the original's log, and the standby is unreachable. */
function withEmptiedLog(
  scenario: (original: LinkedCluster, standby: LinkedCluster, reconnect: () => void) => Promise<void>,
): Promise<void> {
  const properties = { 'log.cleaner.backoff.ms': '500', 'kavka.backup.enable': 'true' }
  return withTwoClusters({ source: { properties } }, async (original, standby) => {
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

test('restore points are partial until a compacted partition is copied again', () =>
  withEmptiedLog(async (original, standby, reconnect) => {
    expect((await original.createPoint()).stalePartitions).toMatchObject([{ topic: 'orders', cause: 'not-ready' }])
    reconnect()
    await original.untilCopied(standby, 'orders')
    const point = await original.createPoint()
    expect(point.stalePartitions).toEqual([])
    expect(recordsIn(point, 'orders').map(({ key }) => key)).toEqual(['account', 'second', 'third'])
  }))

test('a restart continues the copy of an emptied log, also if the clock is behind that of the source', () => {
  const cleaning = { properties: { 'log.cleaner.backoff.ms': '500' } }
  return withTwoClusters({ source: cleaning, target: cleaning }, async (original, standby) => {
    original.cluster.machine(nodeId(1)).wallSkewMs = -600_000
    await original.restart('clean')
    await original.createTopic('orders', { 'cleanup.policy': 'compact' })
    for (const key of ['first', 'second', 'third', 'account']) await original.produce('orders', 1, { key })
    await standby.follow(original, 'orders')
    await standby.link('failover')
    for (const cluster of [original, standby]) {
      await cluster.produce('orders', 6, { key: 'account' })
      await cluster.until(async () => !(await cluster.consume('orders')).includes(3))
    }
    await original.link('reverse', { from: standby, throttle: 1 })
    await original.sleep(SYNC_MS)
    const { endOffset, sourceEndOffset } = (await original.partitionStatus('orders'))!.progress!
    expect(endOffset).toBeLessThan(sourceEndOffset!)
    await original.restart('kill')
    await original.link('set', { throttle: 0 })
    await original.untilCopied(standby, 'orders')
    expect(await original.consume('orders')).toEqual(expect.arrayContaining([0, 1, 2, 9]))
  })
})

describe('a second standby', () => {
  async function epochEnd({ commands }: LinkedCluster, leaderEpoch: number, role: number = ClientRole.REMOTE_LINK) {
    // The role decides, and not the client ID.
    const connection = await commands.connect({ 'client.id': 'kavka-link-second' }, role).connectTo(1)
    const partitions = [{ partition: 0, leaderEpoch }]
    const { topics } = await connection.request('OffsetForLeaderEpoch', { topics: [{ topic: 'orders', partitions }] })
    return topics[0]!.partitions[0]!
  }

  test('waits for an emptied log, and then learns of it, because that log can lack tombstones', () =>
    withEmptiedLog(async (original, standby, reconnect) => {
      const formerEpoch = recordOf(original).history.reversal!.epoch
      expect(await epochEnd(original, formerEpoch)).toMatchObject({ errorCode: ErrorCode.OFFSET_NOT_AVAILABLE })
      reconnect()
      await original.untilEqual(standby, 'orders')
      expect(await epochEnd(original, formerEpoch)).toMatchObject({ endOffset: 0 })
      expect(await epochEnd(original, formerEpoch, ClientRole.APPLICATION)).toMatchObject({ endOffset: 3 })
    }))

  test('sees no truncation in an earlier shared epoch, which no batch has', () =>
    withLinkedOrders(3, async (original, standby) => {
      const sharedEpoch = recordOf(standby).firstEpoch - 1
      await standby.link('promote')
      await original.link('reverse', { from: standby })
      await original.link('promote')
      await standby.link('delete')
      await standby.link('reverse', { from: original })
      expect(await epochEnd(standby, sharedEpoch)).toMatchObject({ endOffset: 3 })
    }))
})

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
      while (cutOffsetOf(recordOf(original)) === null) await original.sleep(0.1)
      expect(recordOf(original).state).toBe('releasing')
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
      const { history, firstEpoch } = recordOf(original)
      const formerEpoch = history.reversal!.epoch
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

describe('a replica that has copied a compacted log', () => {
  const source = { nodeCount: 3, properties: { 'log.cleaner.backoff.ms': '500' } }

  /** Removes offset 0 in favor of later records. No replica compacts afterwards. */
  async function replaceFirstRecord(cluster: LinkedCluster): Promise<void> {
    await cluster.produce('orders', 6, { key: 'account' })
    await cluster.until(async () => !(await cluster.consume('orders')).includes(0))
    await cluster.configure('orders', { 'min.compaction.lag.ms': '86400000' })
  }

  async function moveTo(cluster: LinkedCluster, id: number): Promise<void> {
    await alterReassignments(cluster.kafka, [{ topic: 'orders', partition: 0, replicas: [id] }])
    await cluster.until(() => cluster.leaderOf('orders') === id)
    await cluster.restart('kill')
  }

  async function createOrders(cluster: LinkedCluster, replicas: readonly number[]): Promise<void> {
    await cluster.createTopic('orders', { 'cleanup.policy': 'compact' }, replicas)
    for (const key of ['account', 'second']) await cluster.produce('orders', 1, { key })
  }

  test('gets the keys back that diverged records have replaced', () =>
    withTwoClusters({ source }, async (original, standby) => {
      await createOrders(original, [2])
      await standby.follow(original, 'orders')
      await standby.link('failover')
      await replaceFirstRecord(original)
      await moveTo(original, 3)
      await standby.configure('orders', { 'min.compaction.lag.ms': '86400000' })
      await original.link('reverse', { from: standby })
      await original.untilCopied(standby, 'orders')
      expect(await original.consume('orders')).toEqual([0, 1])
    }))

  test('keeps its log if it had caught up before the records diverged', () =>
    withTwoClusters({ source }, async (original, standby) => {
      await createOrders(original, [2])
      await replaceFirstRecord(original)
      await moveTo(original, 3)
      // The crash in `moveTo` precedes the checkpoint, so the replica cannot know that its end was the true one.
      await original.produce('orders', 1, { key: 'shared' })
      await standby.follow(original, 'orders')
      await standby.link('failover')
      await original.produce('orders', 1, { key: 'diverged' })
      await original.link('reverse', { from: standby })
      await original.untilEqual(standby, 'orders')
      expect(original.filesWith('second').filter((path) => path.includes('-aside/'))).toEqual([])
    }))

  test('keeps its log if it was added after the reversal, and the partition is idle', () =>
    withTwoClusters({ source }, async (original, standby) => {
      await createOrders(original, [2])
      await replaceFirstRecord(original)
      await standby.follow(original, 'orders')
      await standby.link('promote')
      await original.link('reverse', { from: standby })
      const offsets = await original.consume('orders')
      original.disconnect(standby)
      await moveTo(original, 3)
      await original.link('failover')
      expect(await original.consume('orders')).toEqual(offsets)
    }))

  test('gets the keys back whose later records its source has lost', () =>
    withTwoClusters({ source }, async (original, standby) => {
      await createOrders(original, [2, 3])
      await original.hosts.stop(nodeId(3), 'clean')
      await replaceFirstRecord(original)
      await standby.follow(original, 'orders', { replicationFactor: 1 })
      await original.electUnclean('orders', 3)
      expect(await standby.untilStopped('orders')).toMatchObject({ reason: 'truncated', choices: ['recopy', 'retry'] })
      await standby.link('resolve', { choice: 'recopy' })
      await standby.untilCopied(original, 'orders')
      expect(await standby.consume('orders')).toEqual([0, 1])
    }))

  test('gets the keys back if its link was still behind when the source lost their later records', () =>
    withTwoClusters({ source }, async (original, standby) => {
      await createOrders(original, [2, 3])
      await original.produce('orders', 1, { key: 'third' })
      await original.hosts.stop(nodeId(3), 'clean')
      await replaceFirstRecord(original)
      await copyGap(original, standby)
      await original.electUnclean('orders', 3)
      await standby.link('set', { throttle: 0 })
      expect((await standby.untilStopped('orders')).message).toContain('may have replaced compacted records')
      await standby.link('resolve', { choice: 'recopy' })
      await standby.untilEqual(original, 'orders')
      expect(await standby.consume('orders')).toEqual([0, 1, 2])
    }))

  /** The throttle lets the link copy only the first segment, which has the gap. */
  async function copyGap(original: LinkedCluster, standby: LinkedCluster): Promise<void> {
    await standby.link('create', { from: original, replicationFactor: 1, throttle: 1 })
    await standby.until(async () => ((await standby.partitionStatus('orders'))?.progress?.endOffset ?? 0) > 0)
  }

  test.each([0, 1])('gets the keys back although its topic has no compaction (throttle %d)', (throttle) =>
    withTwoClusters({ source }, async (original, standby) => {
      await createOrders(original, [2, 3])
      await original.produce('orders', 1, { key: 'third' })
      await original.hosts.stop(nodeId(3), 'clean')
      await replaceFirstRecord(original)
      await original.configure('orders', { 'cleanup.policy': 'delete' })
      await standby.link('create', { from: original, replicationFactor: 1, throttle })
      await standby.sleep(SYNC_MS)
      await original.electUnclean('orders', 3)
      await standby.link('set', { throttle: 0 })
      await standby.untilStopped('orders')
      await standby.link('resolve', { choice: 'recopy' })
      await standby.untilCopied(original, 'orders')
      expect(await standby.consume('orders')).toEqual([0, 1, 2])
    }),
  )

  test('continues after an election in its source that ends an epoch without records', () =>
    withTwoClusters({ source }, async (original, standby) => {
      await createOrders(original, [2])
      await original.produce('orders', 1, { key: 'third' })
      await replaceFirstRecord(original)
      await moveTo(original, 3)
      await copyGap(original, standby)
      await moveTo(original, 2)
      await standby.link('set', { throttle: 0 })
      await standby.untilEqual(original, 'orders')
    }))

  test('keeps its log if it has been an idle follower since the promotion', () =>
    withTwoClusters({ source, target: { nodeCount: 3 } }, async (original, standby) => {
      await createOrders(original, [2])
      await replaceFirstRecord(original)
      await standby.follow(original, 'orders', { replicationFactor: 3 })
      await standby.link('promote')
      await original.link('reverse', { from: standby })
      await original.link('promote')
      await standby.link('delete')
      await standby.link('reverse', { from: original })
      await standby.sleep(SYNC_MS)
      expect(standby.filesWith('second').filter((path) => path.includes('-aside/'))).toEqual([])
    }))

  test.each([0, 3])('stops again if its source has lost more records after a rewind, and has %d new ones', (count) =>
    withTwoClusters({ source: { ...source, nodeCount: 4 } }, async (original, standby) => {
      await createOrders(original, [2, 3, 4])
      await original.hosts.stop(nodeId(4), 'clean')
      await original.produce('orders', 1, { key: 'third' })
      await original.hosts.stop(nodeId(3), 'clean')
      await original.produce('orders', 1, { key: 'fourth' })
      await standby.follow(original, 'orders', { replicationFactor: 1 })
      await original.electUnclean('orders', 3)
      await standby.untilStopped('orders')
      await standby.link('pause')
      await standby.link('resolve', { choice: 'rewind' })
      await original.electUnclean('orders', 4)
      // Each record has its own key, because a gap from compaction would be another reason to stop.
      for (let index = 0; index < count; index++) await original.produce('orders', 1, { key: `new-${index}` })
      await standby.link('resume')
      expect((await standby.untilStopped('orders')).reason).toBe('truncated')
      await standby.link('resolve', { choice: 'rewind' })
      await standby.untilEqual(original, 'orders')
      await standby.sleep(SYNC_MS)
      expect(await standby.partitionStatus('orders')).toMatchObject({ progress: { problem: null } })
    }),
  )
})
