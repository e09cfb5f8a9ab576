import { NO_LINEAGE } from '@kavka/controller'
import type { PartitionLineage } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import type { PartitionLog } from '@kavka/storage'
import { linkEpochEnd } from './epoch-ends.ts'

/** The log has offsets 0 to 59 in epoch 6. */
function replica(highWatermark: number, facts: Partial<PartitionLineage>) {
  const endOffsetForEpoch = (epoch: number) => (epoch < 6 ? { epoch, endOffset: 0 } : { epoch: 6, endOffset: 60 })
  const log = { logStartOffset: 0, highWatermark, endOffsetForEpoch } as unknown as PartitionLog
  return { log, lineage: { ...NO_LINEAGE, ...facts } }
}

test.each([
  [49, { errorCode: ErrorCode.OFFSET_NOT_AVAILABLE, leaderEpoch: -1, endOffset: -1 }],
  [50, { errorCode: ErrorCode.NONE, leaderEpoch: 6, endOffset: 60 }],
])('a log that is copied again up to 50 responds to a link at high watermark %i with %j', (highWatermark, expected) => {
  expect(linkEpochEnd(replica(highWatermark, { recopyEndOffset: 50 }), 6)).toEqual(expected)
})

test.each([
  [4, 40],
  [3, 0],
])(
  'after a cutover at 40, only the epoch of the shared records ends there: epoch %i ends at %i',
  (epoch, endOffset) => {
    const shared = { firstEpoch: 5, endOffset: 40, cutoverEpoch: 6, formerEpoch: -1, formerEnds: [], isShared: true }
    expect(linkEpochEnd(replica(60, { foreignEpochs: [shared] }), epoch)).toMatchObject({
      leaderEpoch: epoch,
      endOffset,
    })
  },
)
