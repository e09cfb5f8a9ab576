/**
 * The states of a linked partition. `partition-transitions.ts` has the changes between them.
 *
 *     copying <-> stopped
 *        |           |
 *        +-----------+--> releasing --> writable --(reversal)--> copying
 */
import type { LinkStopReason, Uuid } from '@kavka/protocol'

export type LinkedPartition = CopyingPartition | StoppedPartition | ReleasingPartition | WritablePartition

/** The source epoch of the offsets that a leader has filled, because compaction had emptied the source's end. */
export const EMPTY_END_EPOCH = -2

interface LinkedLog {
  readonly topicId: Uuid
  readonly partition: number
  /** Increases with each stored change, so that a late request has no effect. */
  readonly version: number
  /** Lower leader epochs belong to the source. */
  readonly firstEpoch: number
  /** The leader epoch that marks a committed offset as a copy. All local epochs since the link began are above it. */
  readonly copyEpoch: number
  /** The latest leader epochs that the copied batches have in the source. Kafka gives -1 to a batch without one. */
  readonly sourceEpochs: readonly { readonly epoch: number; readonly startOffset: number }[]
  /** A log that ends below this offset starts here. */
  readonly startOffset: number
  /** The leader's log start offset. No committed offset counts as lower. */
  readonly groupStartOffset: number
  readonly history: LogHistory
}

export interface CopyingPartition extends LinkedLog {
  readonly state: 'copying'
  readonly proof: CopyProof
}

/** Only the operator ends a stop, because its evidence can disappear from the source. */
export interface StoppedPartition extends LinkedLog {
  readonly state: 'stopped'
  readonly proof: CopyProof
  readonly stop: PartitionStop
}

/** The topic has been promoted or failed over, and the leader is closing the copied records. */
export interface ReleasingPartition extends LinkedLog {
  readonly state: 'releasing'
  /** The stop that a failover has overridden. */
  readonly stop: PartitionStop | null
  readonly cut: Cut | null
}

export interface WritablePartition extends LinkedLog {
  readonly state: 'writable'
  readonly stop: PartitionStop | null
  /** `nextOffset` is the offset after the abort markers. */
  readonly cut: Cut & { readonly nextOffset: number }
}

export interface EpochEnd {
  readonly epoch: number
  readonly endOffset: number
}

/** The replacements of the log's records. A replica that was down can have missed any of them. */
export interface LogHistory {
  readonly reversal: Reversal | null
  /** A log whose latest epoch is below `epoch` ends at `offset`. It is pending until the ISR has a later record. */
  readonly rewind: { readonly epoch: number; readonly offset: number; readonly isPending: boolean } | null
  /** The leader epoch of the latest reversal or rewind. A cutover changes only `rewind`. */
  readonly replacedEpoch: number | null
  /** Rewinds have replaced the records of these epochs from these offsets on. Both ascend. */
  readonly rewoundEnds: readonly EpochEnd[]
  /** The operator has accepted that the source has other records. */
  readonly hasAcceptedDifference: boolean
}

/** The log's own records of the epochs up to `epoch` end at `endOffset`. */
export interface Reversal extends EpochEnd {
  /** The log end offset before the reversal. Early releases did not store it. */
  readonly divergedEndOffset: number | null
  readonly earlier: readonly EpochEnd[]
}

/** The facts with which a leader decides whether the source still continues the log. */
export interface CopyProof {
  /** The copy has never reached the source's end, so it does not owe the records that the source deletes. */
  readonly isFirstCopy: boolean
  readonly tombstones: TombstoneCoverage | null
  /** The source must keep its records up to here. They replace compacted ones, or groups have read them. */
  readonly reliesOn: EpochEnd | null
  /** The log has compaction gaps, so a rewind below `reliesOn` could lose their keys. */
  readonly hasGaps: boolean
  /** The operator has accepted that tombstones below this offset may be missing. */
  readonly acceptedOffset: number | null
  /** The operator has accepted gaps that the source's cleanup policy does not explain. */
  readonly acceptsGaps: boolean
}

/** A log that reaches `offset` lacks no tombstone that was written before `timeMs`. */
export interface TombstoneCoverage {
  readonly timeMs: number
  readonly offset: number
}

export interface PartitionStop {
  readonly reason: LinkStopReason
  readonly message: string
  /** The offset for `rewind` or `skip`, or the end of the comparison that has found a difference. */
  readonly offset: number | null
}

export interface Cut {
  /** The end of the copied records. */
  readonly offset: number
  /** If the cut has interrupted a rewind: the offsets from `offset` up to here stay without records. */
  readonly gapEndOffset: number | null
  readonly timeMs: number
}

/** The current stop, or the one that a failover has overridden. */
export function storedStop(partition: LinkedPartition): PartitionStop | null {
  return partition.state === 'copying' ? null : partition.stop
}

export function cutOf(partition: LinkedPartition): Cut | null {
  return partition.state === 'releasing' || partition.state === 'writable' ? partition.cut : null
}

export function cutOffsetOf(partition: LinkedPartition): number | null {
  return cutOf(partition)?.offset ?? null
}

/** The offset at which the abort markers of a cutover begin. */
export function cutEndOf({ offset, gapEndOffset }: Cut): number {
  return Math.max(offset, gapEndOffset ?? offset)
}
