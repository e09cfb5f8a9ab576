/** Batches that a leader appends in place of records and transaction markers that it lacks. */
import { buildBatch, buildEndTransactionMarker } from '@kavka/protocol'
import type { PartitionLog, ProducerStateView } from '@kavka/storage'

interface Stamp {
  readonly partitionLeaderEpoch: number
  readonly timestamp: number
}

/** The offset delta of a batch is a 32-bit integer. */
const OFFSETS_PER_BATCH_MAX = 2 ** 30

/** Batches without records that cover the offsets in [startOffset, nextOffset). */
export function emptyBatches(
  startOffset: number,
  nextOffset: number,
  { partitionLeaderEpoch, timestamp }: Stamp,
): Buffer[] {
  const batches: Buffer[] = []
  for (let baseOffset = startOffset; baseOffset < nextOffset; baseOffset += OFFSETS_PER_BATCH_MAX) {
    const lastOffsetDelta = Math.min(OFFSETS_PER_BATCH_MAX, nextOffset - baseOffset) - 1
    batches.push(buildBatch([], { baseOffset, partitionLeaderEpoch, lastOffsetDelta, maxTimestamp: timestamp }))
  }
  return batches
}

export function openTransactionsOf(log: PartitionLog): ProducerStateView[] {
  return log.activeProducers.filter(({ currentTransactionStartOffset }) => currentTransactionStartOffset >= 0)
}

/** Empty batches from the log end offset up to `markersOffset`, and then an abort marker for each open transaction. */
export function gapAndAborts(
  log: PartitionLog,
  markersOffset: number,
  stamp: Stamp,
  open = openTransactionsOf(log),
): Buffer {
  const markers = open.map(({ producerId, producerEpoch, coordinatorEpoch }, index) =>
    buildEndTransactionMarker({
      ...stamp,
      outcome: 'abort',
      baseOffset: markersOffset + index,
      producerId,
      producerEpoch,
      coordinatorEpoch: Math.max(0, coordinatorEpoch),
    }),
  )
  return Buffer.concat([...emptyBatches(log.logEndOffset, markersOffset, { ...stamp, timestamp: -1 }), ...markers])
}
