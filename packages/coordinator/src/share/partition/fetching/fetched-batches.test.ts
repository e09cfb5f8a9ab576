import { buildBatch, buildEndTransactionMarker } from '@kavka/protocol'
import type { Offset } from '@kavka/protocol'
import { batchesOf } from './fetched-batches.ts'

test('the offsets of an empty batch are never delivered', () => {
  const gap = buildBatch([], { baseOffset: 5, partitionLeaderEpoch: 1, lastOffsetDelta: 999_999_999, maxTimestamp: 0 })
  expect(batchesOf([gap], null)).toMatchObject([{ firstOffset: 5, lastOffset: 1_000_000_004, delivery: 'never' }])
})

test('a read that starts at an abort marker delivers the next transaction of that producer', () => {
  const producer = { producerId: 7, producerEpoch: 0 }
  const abort = buildEndTransactionMarker({
    ...producer,
    outcome: 'abort',
    baseOffset: 5,
    coordinatorEpoch: 0,
    timestamp: 0,
  })
  const committed = buildBatch([{ timestamp: 0, key: null, value: null }], {
    ...producer,
    baseOffset: 6,
    transactional: true,
  })
  const found = batchesOf([abort, committed], [{ producerId: 7, firstOffset: 0 as Offset }])
  expect(found.map(({ delivery }) => delivery)).toEqual(['never', 'now'])
})
