/** The empty end of a compacted log: offsets below the source's high watermark for which it returns no batch. */
import type { PartitionSource } from '@kavka/client'
import { EMPTY_END_EPOCH } from '@kavka/controller'
import { BATCH_HEADER_BYTES, batchBaseOffset } from '@kavka/protocol'
import type { SourceEpochs } from './source-epochs.ts'

export function withEmptyEnd(epochs: SourceEpochs, startOffset: number): SourceEpochs {
  const earlier = epochs.filter((one) => one.startOffset < startOffset)
  return earlier.at(-1)?.epoch === EMPTY_END_EPOCH ? earlier : [...earlier, { epoch: EMPTY_END_EPOCH, startOffset }]
}

/** The end of the batches that were copied below `endOffset`. A read of the source would wait beyond it. */
export function recordsEndOf(epochs: SourceEpochs, endOffset: number): number {
  const last = epochs.findLast(({ startOffset }) => startOffset < endOffset)
  return last?.epoch === EMPTY_END_EPOCH ? last.startOffset : endOffset
}

/** Like `recordsEndOf`, but it includes an empty end for which the source now has a batch. */
export async function comparableEnd(source: PartitionSource, epochs: SourceEpochs, endOffset: number): Promise<number> {
  const recordsEnd = recordsEndOf(epochs, endOffset)
  return (await hasBatchIn(source, recordsEnd, endOffset)) ? endOffset : recordsEnd
}

/** Sends a single fetch, because `readBatches` would wait for the records of an empty end. */
export async function hasBatchIn(source: PartitionSource, startOffset: number, endOffset: number): Promise<boolean> {
  if (startOffset >= endOffset) return false
  const data = await source.fetch(startOffset, { isolation: 'read_uncommitted', bytesMax: 1 })
  return 'records' in data && startsBelow(data.records, endOffset)
}

export function startsBelow(batches: Buffer | null, endOffset: number): boolean {
  return batches !== null && batches.length >= BATCH_HEADER_BYTES && batchBaseOffset(batches, 0) < endOffset
}
