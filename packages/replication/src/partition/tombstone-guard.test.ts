/** Compaction of a replicated log on real storage while replicas are down or reassigned. */
import { silentLogger } from '@kavka/kernel'
import { batchesIn, batchIsControl, buildBatch, buildEndTransactionMarker, nodeId, recordsOf } from '@kavka/protocol'
import { logManagerDefaults } from '@kavka/storage'
import type { AppendOrigin, PartitionLog } from '@kavka/storage'
import type { LeaderPartitionFrame } from '../ports.ts'
import { TOPIC } from '../testing/simulation/model-controller.ts'
import { storageCluster } from '../testing/storage-cluster.ts'
import type { SimulatedBroker } from '../testing/simulation/simulated-broker.ts'
import { TombstoneGuard } from './tombstone-guard.ts'

const orders = { topic: TOPIC, partition: 0 }
const PRODUCER = { producerId: 7, producerEpoch: 0 }
const [ONE, TWO, THREE] = [nodeId(1), nodeId(2), nodeId(3)]

function logOf(broker: SimulatedBroker): PartitionLog {
  return broker.logs.get(orders)!
}

/** Returns all records except the filler records. */
async function contentOf(broker: SimulatedBroker): Promise<string[]> {
  const log = logOf(broker)
  const found: string[] = []
  for (let startOffset = log.logStartOffset; startOffset < log.logEndOffset;) {
    const read = await log.read({
      startOffset,
      endOffsetMax: log.logEndOffset,
      bytesMax: 100_000,
      minimum: 'at-least-one-batch',
    })
    if (read.kind !== 'read') throw new Error(read.kind)
    const bytes = Buffer.concat(read.records)
    for (const { at } of batchesIn(bytes)) {
      const records = recordsOf(bytes, at)
      if (!records.ok) throw new Error(records.error.message)
      found.push(
        ...records.value.map(({ key, value }) =>
          batchIsControl(bytes, at) ? 'marker' : `${String(key)}=${String(value)}`,
        ),
      )
    }
    startOffset = read.nextOffset
  }
  return found.filter((record) => !record.startsWith('filler'))
}

/**
 * Writes a key and an open transaction to three replicas. Broker 3 then goes down. After that, the key is deleted and
 * the transaction is aborted.
 */
async function withReplicaDown() {
  const cluster = await storageCluster({
    brokers: 3,
    config: { cleanupPolicy: ['compact'], segmentBytes: 200, deleteRetentionMs: 10, minCleanableDirtyRatio: 0 },
    manager: {
      recoveryPointCheckpointIntervalMs: 20,
      cleaner: () => ({ ...logManagerDefaults.cleaner(), isEnabled: true, backoffMs: 100 }),
    },
  })
  const { scheduler, controller, brokers, streams, publish } = cluster
  const leader = (): SimulatedBroker => brokers[controller.partition(0).leader! - 1]!
  const append = async (records: Buffer, origin: AppendOrigin = 'client'): Promise<void> => {
    void leader().manager.append({
      acks: -1,
      timeoutMs: 1_000,
      origin,
      entries: [{ topicPartition: orders, topicId: null, records }],
    })
    await scheduler.advance(100)
  }
  const put = (key: string, value: string | null, options = {}) =>
    append(
      buildBatch(
        [{ timestamp: scheduler.wallMs(), key: Buffer.from(key), value: value === null ? null : Buffer.from(value) }],
        options,
      ),
    )
  const compact = async (): Promise<void> => {
    for (let count = 0; count < 16; count++) await put('filler', 'x')
  }
  await put('key', 'old')
  await put('aborted', 'never', { ...PRODUCER, baseSequence: 0, transactional: true })
  for (const other of [ONE, TWO]) streams.cut(other, THREE)
  controller.fence(THREE)
  await publish()
  await append(
    buildEndTransactionMarker({ ...PRODUCER, outcome: 'abort', coordinatorEpoch: 0, timestamp: scheduler.wallMs() }),
    'transaction-marker',
  )
  await put('key', null)
  await put('other', 'committed', { ...PRODUCER, producerEpoch: 1, baseSequence: 0 })
  await compact()
  /** Broker 3 receives no metadata while it is down. */
  const publishToLive = (): void => {
    for (const broker of brokers.slice(0, 2)) broker.publish(controller.image)
  }
  const bringBack = async (): Promise<void> => {
    streams.heal()
    controller.unfence(THREE)
    await publish(3_000)
  }
  return { ...cluster, leader, compact, publishToLive, bringBack }
}

const HELD = ['marker', 'key=null', 'other=committed']
const REMOVED = ['other=committed']

test('tombstones and markers stay until a replica that was down has compacted past them, across a leader change', async () => {
  const { brokers, controller, publish, leader, compact, bringBack } = await withReplicaDown()
  expect([...leader().manager.metrics.tombstoneBlockers]).toEqual([[THREE, 1]])
  controller.moveLeader(0, TWO)
  await publish()
  await compact()
  for (const broker of brokers.slice(0, 2)) expect(await contentOf(broker)).toEqual(HELD)
  expect([...leader().manager.metrics.tombstoneBlockers]).toEqual([[THREE, 1]])
  await bringBack()
  await compact()
  for (const broker of brokers) expect(await contentOf(broker)).toEqual(REMOVED)
  expect(leader().manager.metrics.tombstoneBlockers.size).toBe(0)
})

test('a reassignment releases them, and the old log of a replica that is assigned again is re-replicated', async () => {
  const { brokers, controller, compact, publishToLive, bringBack } = await withReplicaDown()
  controller.assign(0, [ONE, TWO])
  publishToLive()
  await compact()
  for (const broker of brokers.slice(0, 2)) expect(await contentOf(broker)).toEqual(REMOVED)
  controller.assign(0, [ONE, TWO, THREE])
  await bringBack()
  expect(await contentOf(brokers[2]!)).toEqual(REMOVED)
  expect(logOf(brokers[2]!).lastStableOffset).toBe(logOf(brokers[0]!).logEndOffset)
})

test('a replica that is assigned again is also re-replicated after compaction is turned off', async () => {
  const { brokers, controller, compact, publishToLive, bringBack } = await withReplicaDown()
  controller.assign(0, [ONE, TWO])
  publishToLive()
  await compact()
  for (const log of brokers.map(logOf)) log.reconfigure({ ...log.config, cleanupPolicy: ['delete'] })
  controller.assign(0, [ONE, TWO, THREE])
  await bringBack()
  expect(logOf(brokers[0]!).cleaner.isCompacted).toBe(false)
  expect(await contentOf(brokers[2]!)).toEqual(REMOVED)
})

test('the offset that all replicas have compacted survives a crash', async () => {
  const { brokers, scheduler, compact, bringBack, reopenLogs } = await withReplicaDown()
  await bringBack()
  await compact()
  await scheduler.advance(logManagerDefaults.highWatermarkCheckpointIntervalMs + 100)
  const { cleanedByAllOffset } = logOf(brokers[1]!).cleaner
  expect(cleanedByAllOffset).toBeGreaterThan(4)
  expect((await reopenLogs(TWO)).get(orders)!.cleaner.cleanedByAllOffset).toBe(cleanedByAllOffset)
})

test('a follower warns once per leader epoch if the leader lacks the successors of its gaps', () => {
  const warnings: unknown[] = []
  const logger = { ...silentLogger, warn: (details: unknown) => void warnings.push(details) }
  const guard = new TombstoneGuard({ localId: TWO, partition: 'orders-0' }, logger)
  const log = { cleaner: { awaitedEndOffset: 10 } } as PartitionLog
  const warningsAfter = (leaderEpoch: number, logEndOffset: number): number => {
    guard.reportLostSuccessors({ leaderEpoch, logEndOffset } as LeaderPartitionFrame, log)
    return warnings.length
  }
  expect([warningsAfter(1, 10), warningsAfter(2, 9), warningsAfter(2, 9), warningsAfter(3, 9)]).toEqual([0, 1, 1, 2])
  expect(warnings[0]).toEqual({ event: 'replica-may-lack-keys', partition: 'orders-0' })
})
