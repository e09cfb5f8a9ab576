import {
  BATCH_HEADER_BYTES,
  batchProducerId,
  buildBatch,
  sealBatchCrc,
  setBaseOffsetAndLeaderEpoch,
  verifyBatchCrc,
} from '@kavka/protocol'
import { inspectFetched, stamped } from './fetched-run.ts'

const PRODUCER_ID_AT = 43

function batchOf(producerId: bigint): Buffer {
  const batch = buildBatch([{ timestamp: 1, key: null, value: Buffer.from('value') }], { transactional: true })
  batch.writeBigInt64BE(producerId, PRODUCER_ID_AT)
  sealBatchCrc(batch, 0)
  return batch
}

test('producer IDs above 2^53 become exact numbers, and stay distinct', () => {
  const ids = [1n, 2n, 2n ** 53n, 2n ** 53n + 1n, 2n ** 54n + 1n, 2n ** 62n + 1n, 2n ** 62n + 2n, 2n ** 63n - 1n]
  const copies = ids.map((id) => stamped(batchOf(id), 0, 7, false))
  const copiedIds = copies.map((batch) => batchProducerId(batch, 0))
  expect(copies.every((batch) => verifyBatchCrc(batch, 0))).toBe(true)
  expect(copiedIds.every((id) => Number.isSafeInteger(id) && id >= 0)).toBe(true)
  expect(new Set(copiedIds).size).toBe(ids.length)
  expect(copiedIds.slice(0, 2)).toEqual([1, 2])
})

test('a corrupt batch with a large producer ID keeps its wrong checksum', () => {
  const batch = batchOf(2n ** 62n)
  batch[batch.length - 2]! ^= 1
  expect(verifyBatchCrc(stamped(batch, 0, 7, false), 0)).toBe(false)
})

describe.each([true, false])('a fetch from the last copied batch (gaps allowed: %s)', (allowsGaps) => {
  const records = [0, 1].map((timestamp) => ({ timestamp, key: null, value: Buffer.from('value') }))
  const batches = [2, 4, 6, 8].map((baseOffset) => buildBatch(records, { baseOffset }))
  const size = batches[0]!.length
  const expected = { position: 4, sourceEnd: 10, epochs: [], leaderEpoch: 0, continuesEpochs: true, allowsGaps }

  test.each([1, 2, 3])('skips no new batch after any bit flip in the header of batch %d', (index) => {
    const skipping = Array.from({ length: BATCH_HEADER_BYTES * 8 }, (_, bit) => bit).filter((bit) => {
      const fetched = Buffer.concat(batches)
      fetched[index * size + (bit >> 3)]! ^= 1 << (bit & 7)
      const run = inspectFetched(fetched, expected)
      return run.ok && run.value.batches.byteOffset !== fetched.byteOffset + size
    })
    expect(skipping).toEqual([])
  })
})

test.each([
  [[2, 3, 4], 4],
  [[2, -1, 2], 2],
  [[2, 2, 258], 2],
  [[2, 2, -(2 ** 31)], 2],
  [[2, 3, 2], 2],
  [[0, 2, 2], 2],
])('the epochs %j from a leader in epoch 4 end with epoch %i', (ownEpochs, lastEpoch) => {
  const batches = ownEpochs.map(() => batchOf(1n))
  for (const [index, epoch] of ownEpochs.entries()) setBaseOffsetAndLeaderEpoch(batches[index]!, 0, index + 1, epoch)
  const epochs = [{ epoch: 2, startOffset: 0 }]
  const expected = { position: 1, sourceEnd: 4, epochs, leaderEpoch: 4, continuesEpochs: true, allowsGaps: false }
  const run = inspectFetched(Buffer.concat(batches), expected)
  expect(run.ok && run.value.epochs.at(-1)!.epoch).toBe(lastEpoch)
})
