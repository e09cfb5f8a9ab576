/** Decides whether a committed offset of the source replaces the local one. Pure. */
import type { CommittedOffset } from '@kavka/client'
import type { SourceEpochs } from '../source/source-epochs.ts'

export interface OffsetFacts {
  readonly source: CommittedOffset
  readonly local: CommittedOffset | undefined
  /** No new record would get a lower offset after a failover. It is usually the local high watermark. */
  readonly endOffset: number
  readonly copyEpoch: number
  /** The local offset is from before a reversal, and follows the source like a copy. */
  readonly isFormer: boolean
  /** Whether the group has committed a higher offset in the source since the previous round. */
  readonly hasAdvanced: boolean
}

/** A local consumer can commit any other leader epoch than that of the copies. Sarama's transactions always send 0. */
export function isLocalCommit({ local, copyEpoch, isFormer }: OffsetFacts): boolean {
  return local !== undefined && local.leaderEpoch !== copyEpoch && !isFormer
}

/** Returns null if the local offset stays. */
export function offsetToCommit(facts: OffsetFacts): CommittedOffset | null {
  const { source, local, endOffset, copyEpoch, hasAdvanced } = facts
  const offset = Math.min(source.offset, endOffset)
  // Metadata, such as the stream time of Kafka Streams, describes one offset.
  const metadata = offset === source.offset ? source.metadata : ''
  const isKept = isLocalCommit(facts)
    ? !hasAdvanced || offset <= local!.offset
    : local?.offset === offset && local.metadata === metadata && local.leaderEpoch === copyEpoch
  return isKept ? null : { ...source, offset, metadata, leaderEpoch: copyEpoch }
}

/**
 * In the source, a Java consumer would go back to the end of the epoch (KIP-320). The link only reports such an offset,
 * because some clients always commit epoch 0.
 */
export function isBeyondItsEpoch({ offset, leaderEpoch }: CommittedOffset, epochs: SourceEpochs): boolean {
  return leaderEpoch >= 0 && epochs.some(({ epoch, startOffset }) => epoch > leaderEpoch && startOffset < offset)
}
