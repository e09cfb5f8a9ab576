/** Scripted scenarios of tiered storage on the virtual clock. A KAFKA number names the bug that Kafka had. */
import { ApiKey, batchBaseOffset, batchesIn, batchRecordCount, ErrorCode } from '@kavka/protocol'
import type { DeleteRecordsResponse, EndTxnResponse, InitProducerIdResponse, NodeId } from '@kavka/protocol'
import { filesIn } from '../operator/disk-copies.ts'
import { offsetsIn, Position, range, TASK_INTERVAL_MS, TIERED, withTieredCluster } from './tiered-cluster.ts'
import type { TieredCluster } from './tiered-cluster.ts'

/** Two batches fill a segment. */
const SMALL_SEGMENTS = { segmentBytes: 2_500 }
const THREE_NODES = { ...SMALL_SEGMENTS, nodeCount: 3 }
const KEPT_LOCALLY = { ...TIERED, 'local.retention.ms': '-2' }
const SEVERAL_ROUNDS_MS = 4 * TASK_INTERVAL_MS
/** A new leader checks its objects within this time, which must not count as a read. */
const FIRST_AUDIT_MS = 11 * TASK_INTERVAL_MS

async function createHistory(cluster: TieredCluster, topic: string, count: number, replicas = [1]): Promise<void> {
  await cluster.createTopic(topic, TIERED, replicas)
  await cluster.produce(topic, count)
  await cluster.untilRemote(topic)
}

function segmentFiles({ cluster }: TieredCluster, id: number, topic: string): string[] {
  const files = [...filesIn(cluster.machine(id as NodeId).disk)]
  return files.filter((path) => path.includes(`/${topic}-0/`) && path.endsWith('.log'))
}

describe('uploads and retention', () => {
  test('a new leader counts records that are in both tiers once (KAFKA-20732)', () =>
    withTieredCluster(THREE_NODES, async (cluster) => {
      await cluster.createTopic('orders', { ...KEPT_LOCALLY, 'retention.bytes': '12000' }, [2, 3])
      await cluster.produce('orders', 11)
      await cluster.until(async () => (await cluster.offsetAt('orders', Position.latestTiered)) === 9)
      await cluster.failOver('orders')
      await cluster.sleep(SEVERAL_ROUNDS_MS)
      expect(await cluster.readAll('orders')).toEqual(range(0, 11))
      await cluster.produce('orders', 3)
      await cluster.sleep(SEVERAL_ROUNDS_MS)
      expect(await cluster.readAll('orders')).toEqual(range(2, 14))
    }))

  test('leaders with different segments upload each record once, and all of them expire (KAFKA-16890, KAFKA-16511)', () =>
    withTieredCluster(THREE_NODES, async (cluster) => {
      // Only the leader closes a segment after the third batch.
      await createHistory(cluster, 'orders', 3, [2, 3])
      await cluster.failOver('orders')
      await cluster.produce('orders', 3)
      await cluster.untilRemote('orders')
      expect(cluster.chunkOffsets()).toEqual([0, 2, 3, 4])
      expect(await cluster.readAll('orders')).toEqual(range(0, 6))
      await cluster.configure('orders', { 'retention.ms': '1' })
      await cluster.until(() => cluster.chunkOffsets().length === 0)
      expect(await cluster.offsetAt('orders', Position.earliest)).toBe(6)
    }))

  test('the objects of failed and interrupted uploads are deleted (KAFKA-17062, KAFKA-17428)', () =>
    withTieredCluster(THREE_NODES, async (cluster) => {
      await cluster.createTopic('orders', TIERED, [2, 3])
      await cluster.sleep(SEVERAL_ROUNDS_MS)
      cluster.bucket.faults.lostResponseRate = 1
      await cluster.produce('orders', 5)
      await cluster.until(() => cluster.orphans().length > 2)
      await cluster.failOver('orders')
      cluster.bucket.faults.lostResponseRate = 0
      await cluster.untilRemote('orders')
      await cluster.until(() => cluster.orphans().length === 0)
      expect(await cluster.readAll('orders')).toEqual(range(0, 5))
    }))

  test('the log start offset rises before objects are deleted, and survives an election (KAFKA-15351, KAFKA-15352)', () =>
    withTieredCluster(THREE_NODES, async (cluster) => {
      await createHistory(cluster, 'orders', 6, [2, 3])
      cluster.bucket.faults.outage = true
      const body = { timeoutMs: 5_000, topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, offset: 3 }] }] }
      const deleted = await cluster.ask<DeleteRecordsResponse>(2, ApiKey.DeleteRecords, 2, body)
      expect(deleted.topics[0]!.partitions[0]).toMatchObject({ errorCode: ErrorCode.NONE, lowWatermark: 3 })
      await cluster.failOver('orders')
      expect(await cluster.offsetAt('orders', Position.earliest)).toBe(3)
      expect(cluster.chunkOffsets()).toEqual([0, 2, 4])
      cluster.bucket.faults.outage = false
      await cluster.until(() => !cluster.chunkOffsets().includes(0))
      expect(await cluster.readAll('orders')).toEqual([3, 4, 5])
    }))

  test('a former leader whose uploaded segments are still on its disk follows its successor', () =>
    withTieredCluster(
      { ...THREE_NODES, properties: { 'log.retention.check.interval.ms': '3600000' } },
      async (cluster) => {
        await createHistory(cluster, 'orders', 4, [2, 3])
        const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, replicas: [3, 2] }] }]
        await cluster.ask(1, ApiKey.AlterPartitionReassignments, 0, { timeoutMs: 5_000, topics })
        const topicPartitions = [{ topic: 'orders', partitions: [0] }]
        await cluster.ask(1, ApiKey.ElectLeaders, 2, { electionType: 0, topicPartitions, timeoutMs: 5_000 })
        await cluster.until(() => cluster.leaderOf('orders') === 3)
        expect((await cluster.timed(cluster.produce('orders', 1))).elapsedMs).toBeLessThan(1_000)
      },
    ))

  test("DeleteRecords works on the active controller's node", () =>
    withTieredCluster(SMALL_SEGMENTS, async (cluster) => {
      await createHistory(cluster, 'orders', 4)
      const body = { timeoutMs: 5_000, topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, offset: 3 }] }] }
      await cluster.ask(1, ApiKey.DeleteRecords, 2, body)
      expect(await cluster.readAll('orders')).toEqual([3])
    }))

  test('a move between log directories keeps the uploaded offset (KAFKA-16711)', () =>
    withTieredCluster(SMALL_SEGMENTS, async (cluster) => {
      await createHistory(cluster, 'orders', 4)
      const path = segmentFiles(cluster, 1, 'orders')[0]!.startsWith('/data/') ? '/data2' : '/data'
      const dirs = [{ path, topics: [{ name: 'orders', partitions: [0] }] }]
      await cluster.ask(1, ApiKey.AlterReplicaLogDirs, 2, { dirs })
      await cluster.until(() => segmentFiles(cluster, 1, 'orders')[0]?.startsWith(`${path}/`) === true)
      expect(await cluster.offsetAt('orders', Position.latestTiered)).toBe(3)
      await cluster.produce('orders', 2)
      await cluster.untilRemote('orders')
      expect(cluster.chunkOffsets()).toEqual([0, 2, 4])
    }))

  test('an upload counts only when the controller quorum has committed it (KAFKA-19858)', () =>
    withTieredCluster({ ...SMALL_SEGMENTS, nodeCount: 2 }, async (cluster) => {
      await createHistory(cluster, 'orders', 2, [2])
      await cluster.hosts.stop(1 as NodeId, 'kill')
      await cluster.produce('orders', 2)
      await cluster.until(() => cluster.chunkOffsets().includes(2))
      await cluster.sleep(SEVERAL_ROUNDS_MS)
      expect(await cluster.offsetAt('orders', Position.earliestLocal)).toBe(2)
      await cluster.heal()
      await cluster.untilRemote('orders')
      expect(await cluster.readAll('orders')).toEqual(range(0, 4))
    }))

  test('a topic that was compacted is read across its gaps (KAFKA-15388)', () =>
    withTieredCluster({ ...SMALL_SEGMENTS, properties: { 'log.cleaner.backoff.ms': '100' } }, async (cluster) => {
      await cluster.createTopic('orders', { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' })
      for (const key of 'abbbbbcdddde') await cluster.produce('orders', 1, { key })
      // The number of passes decides which empty batches remain, so only records count.
      const firstRecords = async (): Promise<number[]> => {
        const found: number[] = []
        for (const offset of range(0, 12)) {
          const records = (await cluster.fetch({ orders: offset }))[0]!.records!
          const first = [...batchesIn(records)].find(({ at }) => batchRecordCount(records, at) > 0)
          found.push(first === undefined ? -1 : batchBaseOffset(records, first.at))
        }
        return found
      }
      await cluster.until(async () => (await firstRecords())[7] === 9)
      await cluster.configure('orders', { 'cleanup.policy': 'delete', ...TIERED })
      await cluster.untilRemote('orders')
      // Offset 9 remains, because its successor is in the active segment.
      expect(await firstRecords()).toEqual([0, 5, 5, 5, 5, 5, 6, 9, 9, 9, 10, 11])
    }))

  test('records with nanosecond timestamps are uploaded and found', () =>
    withTieredCluster(SMALL_SEGMENTS, async (cluster) => {
      const unlimited = { 'message.timestamp.after.max.ms': '9223372036854775807' }
      await cluster.createTopic('orders', { ...TIERED, ...unlimited, 'local.retention.bytes': '1' })
      const nanoseconds = (index: number): number => 1_797_749_000e9 + index * 2 ** 20
      for (const index of [0, 1, 5, 2, 3, 4, 4]) await cluster.produce('orders', 1, { timestamp: nanoseconds(index) })
      await cluster.untilRemote('orders')
      expect(await cluster.offsetAt('orders', nanoseconds(1))).toBe(1)
      expect(await cluster.offsetAt('orders', Position.maxTimestamp)).toBe(2)
      expect(await cluster.readAll('orders')).toEqual(range(0, 7))
    }))

  test('a trickle of old records becomes one object, also if their timestamps span segment.ms', () =>
    withTieredCluster({}, async (cluster) => {
      await cluster.createTopic('orders', { ...TIERED, 'local.retention.ms': '5000', 'segment.ms': '60000' })
      for (const index of range(0, 8)) {
        await cluster.produce('orders', 1, { timestamp: index * 3_600_000 })
        await cluster.sleep(2 * TASK_INTERVAL_MS)
      }
      await cluster.untilRemote('orders')
      expect(cluster.chunkOffsets()).toEqual([0])
    }))

  test('a timestamp in the future keeps no segment on the disk', () =>
    withTieredCluster(SMALL_SEGMENTS, async (cluster) => {
      await cluster.createTopic('orders', TIERED)
      await cluster.produce('orders', 3, { timestamp: Math.floor(cluster.client.process.wallMs()) + 3_000_000 })
      await cluster.untilRemote('orders')
      expect(await cluster.readAll('orders')).toEqual(range(0, 3))
    }))

  test('the quotas limit the rates of uploads and downloads', () =>
    withTieredCluster(SMALL_SEGMENTS, async (cluster) => {
      const quotas = ['copy', 'fetch'].map((kind) => [`remote.log.manager.${kind}.max.bytes.per.second`, '2000'])
      await cluster.configure(null, Object.fromEntries(quotas) as Record<string, string>)
      await cluster.createTopic('orders', TIERED)
      await cluster.produce('orders', 12)
      const upload = await cluster.timed(cluster.untilRemote('orders'))
      const download = await cluster.timed(cluster.readAll('orders'))
      expect(download.result).toEqual(range(0, 12))
      for (const { elapsedMs } of [upload, download]) {
        expect(elapsedMs).toBeGreaterThan(4_000)
        expect(elapsedMs).toBeLessThan(9_000)
      }
    }))

  test('the only replica repairs a corrupt segment from the bucket', () =>
    withTieredCluster(SMALL_SEGMENTS, async (cluster) => {
      await cluster.createTopic('orders', KEPT_LOCALLY)
      await cluster.produce('orders', 7)
      await cluster.until(async () => (await cluster.offsetAt('orders', Position.latestTiered)) === 5)
      await cluster.hosts.stop(1 as NodeId, 'clean')
      cluster.cluster.machine(1 as NodeId).disk.corrupt(segmentFiles(cluster, 1, 'orders')[1]!, 500, Buffer.of(1))
      await cluster.heal()
      await cluster.until(async () => offsetsIn((await cluster.fetch({ orders: 2 }))[0]!).length > 0)
      expect(await cluster.readAll('orders')).toEqual(range(0, 7))
      expect(await cluster.offsetAt('orders', Position.earliestLocal)).toBe(0)
    }))

  test('a broker that waits for its controller neither expires nor compacts records by the broker defaults', () => {
    const properties = {
      'log.retention.ms': '1',
      'log.cleanup.policy': 'compact,delete',
      'log.cleaner.backoff.ms': '100',
    }
    return withTieredCluster({ ...SMALL_SEGMENTS, nodeCount: 2, properties }, async (cluster) => {
      await cluster.createTopic('orders', { 'cleanup.policy': 'delete', 'retention.ms': '-1' }, [2])
      await cluster.produce('orders', 7)
      await cluster.hosts.stop(2 as NodeId, 'clean')
      await cluster.hosts.stop(1 as NodeId, 'clean')
      cluster.hosts.start(2 as NodeId)
      await cluster.sleep(10_000)
      await cluster.heal()
      expect(await cluster.readAll('orders')).toEqual(range(0, 7))
    })
  })
})

describe('reads', () => {
  test('a read_committed fetch needs only the objects of its own chunk (KAFKA-17801, KAFKA-16780)', () =>
    withTieredCluster(SMALL_SEGMENTS, async (cluster) => {
      await cluster.createTopic('orders', TIERED)
      const transactionalId = 'writer'
      await cluster.ask(1, ApiKey.FindCoordinator, 3, { key: transactionalId, keyType: 1 })
      let identity = { producerId: -1, producerEpoch: -1 }
      await cluster.until(async () => {
        const body = { transactionalId, transactionTimeoutMs: 60_000, ...identity }
        const { producerId, producerEpoch } = await cluster.ask<InitProducerIdResponse>(
          1,
          ApiKey.InitProducerId,
          5,
          body,
        )
        identity = { producerId, producerEpoch }
        return producerId >= 0
      })
      for (const plainCount of [8, 2]) {
        await cluster.produce('orders', 1, { ...identity, transactionalId, transactional: true, baseSequence: 0 })
        await cluster.produce('orders', plainCount)
        const body = { transactionalId, ...identity, committed: false }
        const { producerId, producerEpoch } = await cluster.ask<EndTxnResponse>(1, ApiKey.EndTxn, 5, body)
        identity = { producerId, producerEpoch }
        await cluster.sleep(100)
      }
      await cluster.untilRemote('orders')
      const abortedAt = async (offset: number): Promise<number[]> => {
        const [fetched] = await cluster.fetch({ orders: offset }, { isolationLevel: 1, maxBytes: 1 })
        return fetched!.abortedTransactions!.map(({ firstOffset }) => firstOffset)
      }
      await cluster.sleep(FIRST_AUDIT_MS)
      const before = cluster.bucket.requests.get
      expect(await abortedAt(0)).toEqual([0])
      // The manifest, the records and the aborted transactions.
      expect(cluster.bucket.requests.get - before).toBeLessThanOrEqual(3)
      expect(await abortedAt(10)).toEqual([10])
    }))

  test('one fetch reads several partitions from the bucket (KAFKA-14915)', () =>
    withTieredCluster({}, async (cluster) => {
      for (const topic of ['orders', 'jobs']) await createHistory(cluster, topic, 1)
      cluster.bucket.faults.latencyMs = 100
      expect((await cluster.fetch({ orders: 0, jobs: 0 }, { minBytes: 2_000 })).map(offsetsIn)).toEqual([[0], [0]])
    }))

  test('a slow download delays no local partition, and survives its fetch and its connection (KAFKA-15776, KAFKA-15931)', () =>
    withTieredCluster({}, async (cluster) => {
      await createHistory(cluster, 'orders', 1)
      await cluster.createTopic('local', {})
      await cluster.produce('local', 1)
      await cluster.sleep(FIRST_AUDIT_MS)
      cluster.bucket.faults.latencyMs = 3_000
      const before = cluster.bucket.requests.get
      const mixed = await cluster.timed(cluster.fetch({ orders: 0, local: 0 }))
      expect(mixed.result.map(offsetsIn)).toEqual([[], [0]])
      expect(mixed.elapsedMs).toBeLessThan(20)
      const abandoned = cluster.fetch({ orders: 0 }).catch(() => null)
      await cluster.sleep(100)
      cluster.client.connections.hangUp()
      expect(await abandoned).toBeNull()
      expect(await cluster.readAll('orders')).toEqual([0])
      // The manifest and the records.
      expect(cluster.bucket.requests.get - before).toBeLessThanOrEqual(2)
    }))

  test('slow searches by timestamp delay no other request (KAFKA-15859)', () =>
    withTieredCluster({}, async (cluster) => {
      await createHistory(cluster, 'orders', 1)
      cluster.bucket.faults.latencyMs = 3_000
      const searches = cluster.timed(Promise.all(range(0, 20).map(() => cluster.offsetAt('orders', 1))))
      await cluster.sleep(100)
      expect((await cluster.timed(cluster.produce('orders', 1))).elapsedMs).toBeLessThan(50)
      const { result, elapsedMs } = await searches
      expect(new Set(result)).toEqual(new Set([0]))
      expect(elapsedMs).toBeGreaterThanOrEqual(3_000)
    }))

  test('a fetch waits instead of failing at once while a restarted broker cannot read the bucket (KAFKA-19599)', () =>
    withTieredCluster({}, async (cluster) => {
      await createHistory(cluster, 'orders', 1)
      await cluster.hosts.stop(1 as NodeId, 'clean')
      cluster.bucket.faults.denied = true
      await cluster.heal()
      for (const _ of range(0, 3))
        expect((await cluster.timed(cluster.fetch({ orders: 0 }))).elapsedMs).toBeGreaterThanOrEqual(500)
      cluster.bucket.faults.denied = false
      await cluster.until(async () => offsetsIn((await cluster.fetch({ orders: 0 }))[0]!).length > 0)
    }))
})
