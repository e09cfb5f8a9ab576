import { buildBatch, buildEndTransactionMarker } from '@kavka/protocol'
import { readBatches, readRecords } from './partition-reader.ts'
import type { PartitionSource } from './partition-reader.ts'

const RECORDS = [{ timestamp: 5, key: null, value: Buffer.from('a') }]
const COMMITTED = { isolation: 'read_committed', bytesMax: 1_000 } as const
const EMPTY = { records: null, abortedTransactions: null, highWatermark: 9, lastStableOffset: 6 }

/** The source returns `responses` in order, and empty responses after them. */
function sourceOf(...responses: Awaited<ReturnType<PartitionSource['fetch']>>[]): PartitionSource {
  return {
    partition: { topic: 't', partition: 0 },
    fetch: async () => responses.shift() ?? EMPTY,
    pause: async () => {},
  }
}

test('an empty fetch below the end of the log is repeated', async () => {
  const source = sourceOf(EMPTY, EMPTY, { ...EMPTY, records: buildBatch(RECORDS, { baseOffset: 3 }) })
  expect(await readRecords(source, 3, COMMITTED)).toMatchObject({ records: [{ offset: 3 }], nextOffset: 4 })
})

test('the end depends on the isolation level, and a read that stays empty before it fails', async () => {
  expect(await readRecords(sourceOf(), 6, COMMITTED)).toEqual({ records: [], nextOffset: 6 })
  await expect(readRecords(sourceOf(), 6, { ...COMMITTED, isolation: 'read_uncommitted' })).rejects.toThrow(
    'Failed to read t-0 at offset 6: the log ends at 9',
  )
})

test('a read skips a gap before the last stable offset, but not a batch that is still loading', async () => {
  const withNextBatch = (baseOffset: number): PartitionSource => ({
    ...sourceOf(),
    fetch: async (_, { isolation }) =>
      isolation === 'read_committed' ? EMPTY : { ...EMPTY, records: buildBatch(RECORDS, { baseOffset }) },
  })
  expect(await readBatches(withNextBatch(6), 3, COMMITTED)).toEqual({ batches: [], nextOffset: 6, isGap: true })
  await expect(readBatches(withNextBatch(5), 3, COMMITTED)).rejects.toThrow('Failed to read t-0 at offset 3')
})

test('a read out of range continues at the log start offset', async () => {
  expect(await readBatches(sourceOf({ restartOffset: 5 }), 1, COMMITTED)).toEqual({ batches: [], nextOffset: 5 })
})

test('raw batches include aborted transactions, markers and epochs', async () => {
  const producer = { producerId: 1, producerEpoch: 4, partitionLeaderEpoch: 7 }
  const stored = [
    buildBatch(RECORDS, { ...producer, baseOffset: 0, baseSequence: 0, transactional: true }),
    buildEndTransactionMarker({ ...producer, baseOffset: 1, outcome: 'abort', coordinatorEpoch: 2, timestamp: 5 }),
    buildBatch(RECORDS, { ...producer, baseOffset: 2, baseSequence: 1, transactional: true }),
  ]
  const records = Buffer.concat([...stored, stored[0]!.subarray(0, 40)])
  const source = sourceOf({ ...EMPTY, records, abortedTransactions: [{ producerId: 1, firstOffset: 0 }] })
  expect(await readBatches(source, 0, COMMITTED)).toMatchObject({
    batches: [
      { bytes: stored[0], lastOffset: 0, leaderEpoch: 7, producerEpoch: 4, marker: null, isAborted: true },
      { bytes: stored[1], marker: { outcome: 'abort', coordinatorEpoch: 2 }, isAborted: false },
      { bytes: stored[2], marker: null, isAborted: false },
    ],
    nextOffset: 3,
  })
})
