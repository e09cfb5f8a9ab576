/** A rewind or reversal reopens the transactions that span its offset. Each function returns a stop's message. */
import { tierOf } from '@kavka/controller'
import { openTransactionsOf } from '@kavka/lineage'
import type { FetchResponsePartitionData } from '@kavka/protocol'
import type { LedPartition } from './led-partition.ts'

/** Uploads stay below the last stable offset, so only a rewind can remove the marker of uploaded records. */
export function reopenedInTier(led: LedPartition): string | null {
  const { topicId, partition, history } = led.record
  const tier = history.rewind?.isPending ? tierOf(led.ports.image(), topicId)?.partitions.get(partition) : undefined
  const offset = tier && firstOpenBelow(led, tier.endOffset)
  return offset === undefined
    ? null
    : `A rewind has reopened the transaction that starts at offset ${offset}, but tiered storage has uploaded its records with their former outcome`
}

export function orphanedTransaction(led: LedPartition, source: FetchResponsePartitionData): string | null {
  const { logStartOffset, lastStableOffset, highWatermark } = source
  const { rewind, reversal } = led.record.history
  if (rewind === null || led.position < highWatermark) return null
  if (led.view.log.lastStableOffset > logStartOffset || lastStableOffset <= logStartOffset) return null
  const offset = firstOpenBelow(led, Math.min(logStartOffset, Math.max(reversal?.endOffset ?? 0, rewind.offset)))
  return offset === undefined
    ? null
    : `The source lacks the transaction that starts at offset ${offset}, so no marker will end it. Its records were deleted before a rewind, or before the former link copied them`
}

function firstOpenBelow({ view }: LedPartition, endOffset: number): number | undefined {
  return openTransactionsOf(view.log)
    .map(({ currentTransactionStartOffset }) => currentTransactionStartOffset)
    .find((offset) => offset < endOffset)
}
