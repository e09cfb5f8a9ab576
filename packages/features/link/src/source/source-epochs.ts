/** The leader epochs that the copied batches had in the source. */
import type { EpochEnd } from '@kavka/client'
import type { LinkedPartition } from '@kavka/controller'
import { batchBaseOffset, batchLeaderEpoch } from '@kavka/protocol'

export type SourceEpochs = LinkedPartition['sourceEpochs']

/** A divergence in an older epoch is found by the comparison of batches. */
const EPOCHS_MAX = 32

/** Returns the epoch of the record before `offset`, or a negative number if it is unknown. */
export function epochBefore(epochs: SourceEpochs, offset: number): number {
  return epochs.findLast(({ startOffset }) => startOffset < offset)?.epoch ?? -1
}

/**
 * No checksum covers the leader epoch of a batch. A value above the leader's would make a later election look like the
 * continuation of the copy. Both epochs are -1 if they are unknown.
 */
export function isPossibleEpoch(epoch: number, leaderEpoch: number): boolean {
  return epoch >= -1 && (leaderEpoch < 0 || epoch <= leaderEpoch)
}

/** Returns the same list if it already gives this epoch to all offsets of the batch. */
export function withEpoch(
  epochs: SourceEpochs,
  epoch: number,
  baseOffset: number,
  lastOffset = baseOffset,
): SourceEpochs {
  // This is the case for nearly every batch, and it needs no search.
  const newest = epochs.at(-1)
  if (newest?.epoch === epoch && newest.startOffset <= baseOffset) return epochs
  const known = epochs.findLast(({ startOffset }) => startOffset <= lastOffset)
  if (known === undefined ? epoch === -1 : known.epoch === epoch && known.startOffset <= baseOffset) return epochs
  // A log that a rewind has emptied receives lower epochs again, and not always from offset 0.
  const earlier = epochs.filter((one) => one.startOffset < baseOffset && one.epoch <= epoch)
  if (earlier.at(-1)?.epoch === epoch) return earlier
  return [...earlier, { epoch, startOffset: baseOffset }].slice(-EPOCHS_MAX)
}

/** The offset up to which a copy that ends at `endOffset` equals the source, given the end of its last epoch there. */
export function commonEnd(epochs: SourceEpochs, endOffset: number, inSource: EpochEnd): number {
  const laterEpoch = epochs.find(({ epoch }) => epoch > inSource.leaderEpoch)
  return Math.min(endOffset, inSource.endOffset, laterEpoch?.startOffset ?? endOffset)
}

/**
 * Kavka's OffsetForLeaderEpoch does not know where an epoch ended in tiered storage, but the batches there still have
 * their epochs. The shared records of a reversal have an epoch that no batch has.
 */
export function hasOtherEpoch(record: LinkedPartition, sourceBatch: Buffer): boolean {
  const offset = batchBaseOffset(sourceBatch, 0)
  const copiedEpoch = epochBefore(record.sourceEpochs, offset + 1)
  return (
    offset >= (record.history.reversal?.endOffset ?? 0) &&
    copiedEpoch >= 0 &&
    copiedEpoch !== batchLeaderEpoch(sourceBatch, 0)
  )
}
