/** Checks whether the source has any batch in a range of offsets. */
import type { PartitionSource } from '@kavka/client'
import { BATCH_HEADER_BYTES, batchBaseOffset } from '@kavka/protocol'

/** Sends a single fetch, because `readBatches` would wait for the records of an empty end. */
export async function hasBatchIn(source: PartitionSource, startOffset: number, endOffset: number): Promise<boolean> {
  if (startOffset >= endOffset) return false
  const data = await source.fetch(startOffset, { isolation: 'read_uncommitted', bytesMax: 1 })
  return 'records' in data && startsBelow(data.records, endOffset)
}

export function startsBelow(batches: Buffer | null, endOffset: number): boolean {
  return batches !== null && batches.length >= BATCH_HEADER_BYTES && batchBaseOffset(batches, 0) < endOffset
}
