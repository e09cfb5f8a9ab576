import { BATCH_HEADER_BYTES, buildBatch, buildEndTransactionMarker } from '@kavka/protocol'
import { AssignedPartition } from './assigned-partition.ts'
import { AssignedPartitions } from './assigned-partitions.ts'
import { RecordQueue } from './record-queue.ts'

const partition = { topic: 't', partition: 0 }

function fetched(one: AssignedPartition, offsets: readonly number[], nextOffset: number): AssignedPartition {
  if (one.position === null) one.seek(0)
  const batches = offsets.map((baseOffset) => buildBatch([{ timestamp: 1, key: null, value: null }], { baseOffset }))
  const producer = { coordinatorEpoch: 0, producerId: 1, producerEpoch: 0, timestamp: 1 }
  if (offsets.at(-1) !== nextOffset - 1)
    batches.push(buildEndTransactionMarker({ ...producer, outcome: 'commit', baseOffset: nextOffset - 1 }))
  one.add(new RecordQueue(partition, { records: Buffer.concat(batches), abortedTransactions: null }, one.fetchOffset))
  return one
}

test('a partition that stays assigned keeps its position, pause state and records', () => {
  const partitions = new AssignedPartitions()
  const one = fetched(partitions.add(partition), [0, 1], 2)
  partitions.add({ topic: 'dropped', partition: 0 })
  one.takeRange(1)
  one.isPaused = true
  partitions.replace([{ topic: 'added', partition: 0 }, partition])
  expect(partitions.all).toMatchObject([{ position: null }, { position: 1, isPaused: true, bufferedCount: 1 }])
})

test('the fetch position passes markers, and the lag follows the isolation level', () => {
  const one = fetched(new AssignedPartition(partition), [0, 2], 4)
  Object.assign(one, { highWatermark: 10, lastStableOffset: 6 })
  one.takeRange(1)
  expect(one.progress(true)).toEqual({ position: 1, fetchPosition: 4, highWatermark: 10, lastStableOffset: 6, lag: 5 })
  expect(one.progress(false).lag).toBe(9)
})

test('a range with only markers is taken once', () => {
  const one = fetched(new AssignedPartition(partition), [], 2)
  expect([one.takeRange(Infinity), one.takeRange(Infinity)]).toMatchObject([{ startOffset: 0, nextOffset: 2 }, null])
})

test('records that are given back come before those that were fetched in the meantime', () => {
  const one = fetched(new AssignedPartition(partition), [0, 1], 2)
  const taken = one.takeRange(Infinity)!
  fetched(one, [2], 3)
  taken.giveBack(1)
  expect(one.takeRange(Infinity)).toMatchObject({ startOffset: 1, records: [{ offset: 1 }, { offset: 2 }] })
})

test('records that are given back after a reset are fetched again', () => {
  const one = fetched(new AssignedPartition(partition), [0, 1], 2)
  const taken = one.takeRange(Infinity)!
  one.reset('policy')
  taken.giveBack(1)
  expect(one).toMatchObject({ position: 1, fetchOffset: 1, bufferedCount: 0 })
})

test('dropped records are fetched again from the position', () => {
  const one = fetched(new AssignedPartition(partition), [0, 1, 2], 3)
  one.takeInto([], Infinity, { bytesLeft: 1 })
  one.dropBuffered()
  expect(one).toMatchObject({ position: 1, fetchOffset: 1, bufferedBytes: 0 })
})

test('the position stops at a batch that cannot be decompressed', () => {
  const one = fetched(new AssignedPartition(partition), [0], 1)
  const records = buildBatch([{ timestamp: 1, key: null, value: null }], { baseOffset: 1, compression: 'gzip' })
  const queue = new RecordQueue(partition, { records, abortedTransactions: null }, 1)
  records.fill(0, BATCH_HEADER_BYTES)
  one.add(queue)
  expect(one.takeRange(Infinity)).toMatchObject({ records: [{ offset: 0 }], nextOffset: 1 })
  expect(one).toMatchObject({ position: 1, fetchOffset: 1 })
})
