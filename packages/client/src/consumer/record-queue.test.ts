import { buildBatch, buildEndTransactionMarker } from '@kavka/protocol'
import { readFetched, RecordQueue } from './record-queue.ts'

const record = (value: string): { timestamp: number; key: null; value: Buffer } => ({
  timestamp: 5,
  key: null,
  value: Buffer.from(value),
})
const partition = { topic: 't', partition: 0 }

test('skips records before the fetch offset, aborted records and markers', () => {
  const transactional = (producerId: number, baseOffset: number, value: string): Buffer =>
    buildBatch([record(value)], { baseOffset, producerId, producerEpoch: 0, baseSequence: 0, transactional: true })
  const marker = (producerId: number, baseOffset: number, outcome: 'commit' | 'abort'): Buffer =>
    buildEndTransactionMarker({ outcome, coordinatorEpoch: 0, producerId, producerEpoch: 0, baseOffset, timestamp: 5 })
  const records = Buffer.concat([
    buildBatch([record('before'), record('first')], { baseOffset: 0 }),
    transactional(1, 2, 'aborted'),
    transactional(2, 3, 'committed'),
    marker(1, 4, 'abort'),
    transactional(1, 5, 'later'),
    marker(2, 6, 'commit'),
    buildBatch([record('cut off')], { baseOffset: 7 }).subarray(0, 40),
  ])
  const read = readFetched(partition, { records, abortedTransactions: [{ producerId: 1, firstOffset: 2 }] }, 1)
  expect(read.records.map(({ offset, value }) => `${offset} ${value}`)).toEqual(['1 first', '3 committed', '5 later'])
  expect(read.nextOffset).toBe(7)
})

test('reports the partition and offset of a corrupt batch', () => {
  const records = buildBatch([record('a')], { baseOffset: 3 })
  // Only the checksum reveals a changed value.
  records[records.lastIndexOf('a')]! ^= 1
  expect(() => readFetched(partition, { records, abortedTransactions: null }, 3)).toThrow(
    'Record for partition t-0 at offset 3 is invalid',
  )
})

const zstd = (count: number, value: string, baseOffset = 0): Buffer =>
  buildBatch(Array(count).fill(record(value)), { baseOffset, compression: 'zstd' })

test.each([
  ['one batch of many small records', () => [zstd(150_000, 'a')], 150_000],
  ['one batch that decompresses to a large size', () => [zstd(40, 'a'.repeat(900_000))], 40],
  ['many compressed batches', () => Array.from({ length: 40 }, (_, at) => zstd(1, 'a'.repeat(900_000), at)), 40],
])('a read of %s ends at a memory limit, and the next read continues there', (_name, batches, count) => {
  const response = { records: Buffer.concat(batches()), abortedTransactions: null }
  let offset = 0
  while (offset < count) {
    const { records, nextOffset } = readFetched(partition, response, offset)
    expect(records.length).toBeLessThan(count / 2)
    expect([records[0]!.offset, nextOffset]).toEqual([offset, offset + records.length])
    offset = nextOffset
  }
})

test('a record whose headers exceed the limit is rejected before it is decoded', () => {
  const records = buildBatch(
    [{ ...record('a'), headers: Array.from({ length: 1_000 }, () => ({ key: '', value: null })) }],
    {},
  )
  const queue = new RecordQueue(partition, { records, abortedTransactions: null }, 0)
  expect(() => queue.takeInto([], 1, { bytesLeft: 1, recordBytesMax: 100_000 })).toThrow('offset 0 of t-0')
})
