/** How a partition continues another history: that of a restore point, a deleted topic, or the source of a link. */
import type { OffsetGap } from '@kavka/protocol'
import type { RestoredPartition } from '../trash/restored-topics-part.ts'

export interface PartitionLineage {
  /** `read-only`: the leader still copies the other history. `loading`: clients cannot read it either. */
  readonly access: 'writable' | 'read-only' | 'loading'
  /** The error message for writers. It is null unless the access is `read-only`. */
  readonly readOnlyReason: string | null
  /** The first offset that is copied. A shorter log restarts here. */
  readonly copyStartOffset: number
  /** The log start offset that replicas apply when they open. A leader with a shorter log fills it up to here. */
  readonly startOffset: number
  /** The other history has deleted the records below this offset. A new leader repeats the deletion. */
  readonly deletedEndOffset: number
  /** The first offset after a cutover, or -1. A new leader ends the transactions below it, and reuses no offset. */
  readonly cutoverOffset: number
  /** The log is incomplete while its high watermark is below this offset. */
  readonly recopyEndOffset: number
  /** Batches below this offset can be empty although no record was lost. */
  readonly fillerEndOffset: number
  /** The batches below each of these offsets leave no producer state. Oldest first. */
  readonly producerFloors: readonly number[]
  readonly gaps: readonly OffsetGap[]
  readonly foreignEpochs: readonly ForeignEpochs[]
  /** The records that the leader loads before clients get access. `nextOffset` is 0 until it has finished. */
  readonly loaded: (OffsetGap & { readonly startOffset: number }) | null
  /** The batches with which each replica closes the history that is on its own disk. */
  readonly closing: (RestoredPartition & { readonly timestamp: number }) | null
  readonly rewind: Rewind | null
}

/** Each entry applies to the epochs up to its own. The first match counts. */
type EpochEnds = readonly { readonly epoch: number; readonly endOffset: number }[]

/** Clients know the leader epochs below `firstEpoch`, but the log cannot show where they end. */
export interface ForeignEpochs {
  readonly firstEpoch: number
  readonly endOffset: number
  /** The epoch that completed the cutover. A later one starts below `endOffset` only if its leader lacked records. */
  readonly cutoverEpoch: number | null
  /** The epochs up to this one are the log's own from before it became a copy. They end at `formerEnds`. */
  readonly formerEpoch: number
  readonly formerEnds: EpochEnds
  /** Another cluster can have the same records, in the epoch before `firstEpoch`. */
  readonly isShared: boolean
}

/** A truncation to `offset`, for each replica whose log ends before `epoch`. */
export interface Rewind {
  /** `cutover` drops only uncommitted records. The other two also drop committed ones. */
  readonly state: 'pending' | 'complete' | 'cutover'
  readonly epoch: number
  readonly offset: number
  /** The earlier rewinds and reversals, which a replica that was down can have missed. */
  readonly earlier: readonly EpochEnds[]
  /** The epoch of the last rewind that dropped committed records, or -1. */
  readonly replacedEpoch: number
  /** No batch has an epoch in this range, unless it is corrupt. */
  readonly skippedEpochs: { readonly first: number; readonly last: number }
  /** An empty log that starts above `offsetMax` has missed the rewind, and restarts at `offset`. */
  readonly emptyStart: { readonly offset: number; readonly offsetMax: number }
}

/** The lineage of a partition that has written all of its records itself. */
export const NO_LINEAGE: PartitionLineage = {
  access: 'writable',
  readOnlyReason: null,
  copyStartOffset: 0,
  startOffset: 0,
  deletedEndOffset: 0,
  cutoverOffset: -1,
  recopyEndOffset: 0,
  fillerEndOffset: 0,
  producerFloors: [],
  gaps: [],
  foreignEpochs: [],
  loaded: null,
  closing: null,
  rewind: null,
}

export function endOfEpoch(ends: EpochEnds, epoch: number): number {
  return ends.find((end) => epoch <= end.epoch)?.endOffset ?? Infinity
}
