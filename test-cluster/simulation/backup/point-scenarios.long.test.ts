/** Scripted scenarios of the creation and expiry of restore points, on the virtual clock. */
import { buildBatch } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { range, TIERED } from '../tiering/tiered-cluster.ts'
import { EXPIRE_AT_ONCE, recordsIn, withBackedUpCluster } from './backed-up-cluster.ts'
import type { BackedUpCluster } from './backed-up-cluster.ts'
import { liveRecords } from './record-history.ts'
import { BACKUPS, SUMMARIES } from './stored-point.ts'

const [FIRST, SECOND, THIRD] = [1, 2, 3] as [NodeId, NodeId, NodeId]
const EXPIRING = { properties: EXPIRE_AT_ONCE }
const DISABLED = { 'kavka.backup.enable': 'false' }

async function replacePoints(cluster: BackedUpCluster): Promise<void> {
  await cluster.untilOldest(await cluster.createPoint())
}

describe('uploads', () => {
  test('a scheduled point costs two PUT and two GET requests for each partition with new records, and none for an idle one', () =>
    withBackedUpCluster(
      { properties: { ...EXPIRE_AT_ONCE, 'kavka.backup.interval.ms': '3000' }, nodeCount: 3 },
      async (cluster) => {
        const costOf = async (written: readonly string[]) => {
          await replacePoints(cluster)
          for (const topic of written) await cluster.produce(topic, 1)
          Object.assign(cluster.bucket.requests, { put: 0, get: 0, delete: 0, list: 0 })
          const { nextSequence } = cluster.points.backup!
          await cluster.until(() => cluster.points.backup!.firstSequence === nextSequence)
          return { ...cluster.bucket.requests }
        }
        for (const id of [1, 2, 3]) await cluster.fill(`busy-${id}`, 1, {}, [id])
        // A runner's first expiry needs more requests.
        await replacePoints(cluster)
        const own = await costOf([])
        expect(own.put + own.get + own.delete + own.list).toBeLessThanOrEqual(30)
        await cluster.fill('idle', 1)
        await cluster.fill('tiered', 2, TIERED)
        // The first check of the tier's objects is due within this time.
        await cluster.sleep(6_000)
        expect(await costOf([])).toEqual(own)
        expect(await costOf(['busy-1', 'busy-2'])).toEqual({
          ...own,
          put: own.put + 4,
          get: own.get + 4,
          delete: own.delete + 2,
        })
      },
    ))

  test('a key stays deleted if its tombstone expires while the backup is disabled', () =>
    withBackedUpCluster({ properties: { 'log.cleaner.backoff.ms': '200' } }, async (cluster) => {
      await cluster.fill('users', 1, {
        'cleanup.policy': 'compact',
        'delete.retention.ms': '1',
        'min.cleanable.dirty.ratio': '0',
      })
      await cluster.createPoint()
      await cluster.configure(null, DISABLED)
      const records = buildBatch(
        [{ timestamp: Math.floor(cluster.client.process.wallMs()), key: Buffer.from('key'), value: null }],
        {},
      )
      await cluster.succeed('Produce', 12, {
        acks: -1,
        timeoutMs: 5_000,
        topicData: [{ name: 'users', partitionData: [{ index: 0, records }] }],
      })
      await cluster.until(async () => {
        await cluster.produce('users', 1, { key: 'other' })
        return (await cluster.consume('users'))[0]! > 1
      })
      await cluster.configure(null, { 'kavka.backup.enable': 'true' })
      expect(liveRecords(recordsIn(await cluster.createPoint(), 'users')).map(({ key }) => key)).toEqual(['other'])
    }))

  test('after an unclean election, a point has the records of the new leader', () =>
    withBackedUpCluster({ nodeCount: 3 }, async (cluster) => {
      const { hosts } = cluster
      await cluster.fill('orders', 1, { 'unclean.leader.election.enable': 'true' }, [2, 3])
      await hosts.stop(THIRD, 'clean')
      await cluster.produce('orders', 2, { key: 'lost' })
      await cluster.createPoint()
      await hosts.stop(SECOND, 'clean')
      hosts.start(THIRD)
      await cluster.until(() => cluster.leaderOf('orders') === THIRD && hosts.isCurrent(THIRD))
      await cluster.sleep(500)
      await cluster.produce('orders', 3, { key: 'new' })
      expect(recordsIn(await cluster.createPoint(), 'orders').map(({ key }) => key)).toEqual([
        'key',
        'new',
        'new',
        'new',
      ])
    }))

  test('a throttled upload continues over unpublished points, and sends no record twice', () =>
    withBackedUpCluster({ segmentBytes: 2 ** 26, properties: DISABLED }, async (cluster) => {
      await cluster.createTopic('orders', {})
      await cluster.produce('orders', 33, { valueBytes: 1e6 })
      await cluster.configure(null, {
        'kavka.backup.enable': 'true',
        'remote.log.manager.copy.max.bytes.per.second': '64000',
      })
      while ((cluster.points.backup?.points.size ?? 0) === 0) await cluster.sleep(1_000)
      expect([cluster.points.backup!.points.get(1)!.isComplete, cluster.keysWith(SUMMARIES)]).toEqual([false, []])
      await cluster.configure(null, { 'remote.log.manager.copy.max.bytes.per.second': '1000000000' })
      expect((await cluster.createPoint()).logs[0]!.batches.map(({ base }) => base)).toEqual(range(0, 33))
      expect(cluster.bucket.bytes.written).toBeLessThan(34e6)
    }))

  test('a point does not wait for a backlog of tiered storage', () =>
    withBackedUpCluster({ properties: { 'remote.log.manager.copier.thread.pool.size': '1' } }, async (cluster) => {
      await cluster.fill('history', 33)
      await cluster.createPoint()
      await cluster.configure(null, { 'remote.log.manager.copy.max.bytes.per.second': '1000' })
      await cluster.configure('history', TIERED)
      await cluster.until(() => cluster.keysWith(`v1/${cluster.cluster.clusterId}/`).length > 0)
      await cluster.produce('history', 1)
      expect((await cluster.timed(cluster.createPoint())).elapsedMs).toBeLessThan(5_000)
    }))

  test.each([
    ['manifest.json', false],
    ['point.json', false],
    ['.log', false],
    [BACKUPS, true],
  ])('the next point is whole after the loss of %s (full upload requested: %s)', (lost, isFull) =>
    withBackedUpCluster({}, async (cluster) => {
      await cluster.fill('orders', 2)
      await cluster.createPoint()
      for (const key of cluster.keysWith(lost)) cluster.bucket.remove(key)
      await cluster.produce('orders', 1)
      expect(recordsIn(await cluster.createPoint(isFull), 'orders')).toHaveLength(3)
    }),
  )

  test('a cluster with metadata from a cold backup starts a new backup and keeps the old one', () =>
    withBackedUpCluster({}, async (cluster) => {
      const { hosts } = cluster
      await cluster.fill('orders', 2)
      await cluster.createPoint()
      await hosts.stop(FIRST, 'clean')
      const metadata = new Map(cluster.cluster.machine(FIRST).store.content)
      await cluster.heal()
      await cluster.produce('orders', 1)
      const { backupId } = await cluster.createPoint()
      const objects = cluster.keysWith(backupId)
      await hosts.stop(FIRST, 'clean')
      hosts.replaceStore(FIRST, metadata)
      await cluster.heal()
      await cluster.configure(null, EXPIRE_AT_ONCE)
      expect((await cluster.createPoint()).backupId).not.toBe(backupId)
      await cluster.sleep(2_000)
      expect(cluster.keysWith(backupId)).toEqual(objects)
    }))
})

describe('expiry', () => {
  test('a purged tiered topic can be restored until its last point expires, and then leaves the bucket', () =>
    withBackedUpCluster({}, async (cluster) => {
      const purge = async (): Promise<void> => {
        const topicId = cluster.hosts.image.topics.byName.get('orders')!.id
        await cluster.succeed('DeleteTopics', 5, { topicNames: ['orders'], timeoutMs: 5_000 })
        await cluster.succeed('PurgeTopic', 0, { topicId })
        await cluster.sleep(3_000)
      }
      await cluster.fill('orders', 4, TIERED)
      await cluster.createPoint()
      await purge()
      await cluster.restore({ topics: [{ name: 'orders', newName: 'orders' }] })
      expect(await cluster.consume('orders')).toEqual(range(0, 4))
      await purge()
      await cluster.createPoint()
      await cluster.configure(null, EXPIRE_AT_ONCE)
      await replacePoints(cluster)
      await cluster.until(() => cluster.keysWith('.log').length === 0)
    }))

  test('a disabled backup leaves only the current objects of the tiers', () =>
    withBackedUpCluster({}, async (cluster) => {
      await cluster.fill('local', 2)
      await cluster.fill('orders', 4, TIERED)
      await cluster.createPoint()
      await cluster.trim('orders', 2)
      await cluster.sleep(2_000)
      await cluster.configure(null, { ...DISABLED, ...EXPIRE_AT_ONCE })
      await cluster.until(() => cluster.points.backup === null)
      expect(cluster.orphans()).toEqual([])
      expect(await cluster.consume('orders')).toEqual([2, 3])
    }))

  test('tiered records that were deleted before the first point leave the bucket', () =>
    withBackedUpCluster({ nodeCount: 2, properties: { ...DISABLED, ...EXPIRE_AT_ONCE } }, async (cluster) => {
      await cluster.fill('orders', 4, TIERED)
      await cluster.createTopic('offline', {}, [2])
      await cluster.hosts.stop(SECOND, 'clean')
      await cluster.configure(null, { 'kavka.backup.enable': 'true' })
      await cluster.until(() => cluster.points.backup !== null)
      await cluster.trim('orders', 4)
      await cluster.sleep(2_000)
      await cluster.heal()
      await cluster.createPoint()
      await replacePoints(cluster)
      expect(cluster.keysWith('.log')).toEqual([])
    }))

  test('points from a clock that was a day ahead do not stop the expiry', () =>
    withBackedUpCluster({}, async (cluster) => {
      const { clock } = cluster.cluster.node(FIRST)!.process
      await cluster.fill('orders', 1)
      clock.wallSkewMs = 86_400_000
      await cluster.createPoint()
      await cluster.createPoint()
      clock.wallSkewMs = 0
      await cluster.configure(null, EXPIRE_AT_ONCE)
      await replacePoints(cluster)
    }))

  test('a summary that arrives after the expiry of its point is deleted again', () =>
    withBackedUpCluster(EXPIRING, async (cluster) => {
      await cluster.fill('orders', 1)
      await replacePoints(cluster)
      const key = cluster.keysWith(SUMMARIES)[0]!
      const summary = cluster.bucket.peek(key)!
      await replacePoints(cluster)
      await cluster.bucket.put(key, [summary])
      await replacePoints(cluster)
      expect(cluster.keysWith(SUMMARIES)).toHaveLength(1)
    }))

  test("the hold of a restore that has failed to start does not stop the cluster's own expiry", () =>
    withBackedUpCluster(EXPIRING, async (cluster) => {
      await cluster.fill('orders', 1)
      await replacePoints(cluster)
      cluster.world.bucketWatchers.push((operation, key) => {
        if (operation === 'put' && key.includes('/holds/')) cluster.hosts.crashAll('kill')
      })
      await cluster.restorer.begin(cluster.restorer.newRequest({ topics: [{ name: 'orders', newName: 'copy' }] }))
      await cluster.heal()
      const point = await cluster.createPoint()
      await cluster.sleep(50_000)
      expect(cluster.keysWith('/holds/')).toHaveLength(1)
      await cluster.sleep(30_000)
      await cluster.untilOldest(point)
      expect(cluster.keysWith('/holds/')).toEqual([])
    }))
})
