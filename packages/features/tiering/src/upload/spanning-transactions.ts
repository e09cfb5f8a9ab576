/** Tracks the transactions that have records in the bucket, but their marker only in the local log. Pure. */
import type { TierPartition } from '@kavka/controller'
import { batchSizeBytes } from '@kavka/protocol'
import { BatchView } from '@kavka/storage'
import type { AbortedRange } from '@kavka/storage'

export type SpanningTransactions = TierPartition['spanningTransactions']

/** `before` spans the start of the blocks, and `aborted` overlaps them. The result spans their end. */
export function spanningAfter(
  before: SpanningTransactions,
  blocks: readonly Buffer[],
  aborted: readonly AbortedRange[],
): SpanningTransactions {
  const open = new Map(before.map((one) => [one.producerId, one]))
  const lastAborts = new Map<number, number>()
  for (const { producerId, lastOffset } of aborted)
    lastAborts.set(producerId, Math.max(lastOffset, lastAborts.get(producerId) ?? -1))
  for (const block of blocks)
    for (let position = 0; position < block.length; position += batchSizeBytes(block, position)) {
      const batch = new BatchView(block, position)
      if (!batch.isTransactional) continue
      const { producerId, producerEpoch, baseOffset } = batch
      // This is exact for a producer's last transaction in the blocks, and no other one stays open.
      const isAborted = baseOffset < (lastAborts.get(producerId) ?? -1)
      if (batch.isControl) open.delete(producerId)
      else open.set(producerId, { producerId, producerEpoch, isAborted })
    }
  return [...open.values()]
}
