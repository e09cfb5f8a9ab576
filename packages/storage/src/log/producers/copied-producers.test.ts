import { expect, test } from '@jest/globals'
import { buildBatch, buildEndTransactionMarker } from '@kavka/protocol'
import { BatchView } from '../batches/batch-view.ts'
import { ProducerState } from './producer-state.ts'
import { producerBatchOf, transactionMarkerOf } from './transaction-markers.ts'

function stateAfter(...batches: Buffer[]): ProducerState {
  const state = new ProducerState('orders-0')
  for (const batch of batches.map((bytes) => new BatchView(bytes, 0)))
    state.apply(producerBatchOf(batch), transactionMarkerOf(batch))
  return state
}

test('a marker that compaction has emptied opens no transaction', () => {
  const emptied = buildBatch([], {
    lastOffsetDelta: 0,
    producerId: 7,
    producerEpoch: 3,
    transactional: true,
    control: true,
  })
  expect(stateAfter(emptied).firstUnstableOffset).toBeNull()
})

test('a producer that has only a copied marker is forgotten, also after later appends', () => {
  const marker = (producerId: number, baseOffset: number): Buffer =>
    buildEndTransactionMarker({
      outcome: 'commit',
      producerId,
      baseOffset,
      producerEpoch: 9,
      coordinatorEpoch: 40,
      timestamp: 0,
    })
  const state = stateAfter(marker(7, 0), marker(8, 1))
  state.forgetBelow(1)
  expect(state.views()).toMatchObject([{ producerId: 8, coordinatorEpoch: 40 }])
})
