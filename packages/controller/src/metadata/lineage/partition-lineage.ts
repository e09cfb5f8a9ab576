/** How a partition continues another history: that of a restore point, a deleted topic, or the source of a link. */
import { assert } from '@kavka/kernel'
import type { OffsetGap } from '@kavka/protocol'
import type { RestoredPartition } from '../trash/restored-topics-part.ts'

/** `assertLineage` checks the invariants. Offsets from a bucket or a link's source have no guaranteed order. */
export interface PartitionLineage {
  /** `read-only`: the leader still copies the other history. `loading`: clients cannot read it either. */
  readonly access: 'writable' | 'read-only' | 'loading'
  /** The error message for writers. Invariant: it is present if and only if the access is `read-only`. */
  readonly readOnlyReason: string | null
  /** The first offset that is copied. A shorter log restarts here. */
  readonly copyStartOffset: number
  /** The log start offset that replicas apply when they open. A leader with a shorter log fills it up to here. */
  readonly startOffset: number
  /** The other history has deleted the records below this offset. A new leader repeats the deletion. */
  readonly deletedEndOffset: number
  /**
   * The first offset after a cutover, or -1. A new leader ends the transactions below it, and reuses no offset.
   * Invariants unless it is -1: the access is `writable`, the rewind is in the state `cutover`,
   * `deletedEndOffset <= cutoverOffset`, and it is the last of the `producerFloors`.
   */
  readonly cutoverOffset: number
  /** The log is incomplete while its high watermark is below this offset. Invariant: 0 unless `read-only`. */
  readonly recopyEndOffset: number
  /** Batches below this offset can be empty although no record was lost. */
  readonly fillerEndOffset: number
  /** The batches below each of these offsets leave no producer state. Oldest first. */
  readonly producerFloors: readonly number[]
  readonly gaps: readonly OffsetGap[]
  readonly foreignEpochs: readonly ForeignEpochs[]
  /**
   * The records that the leader loads before clients get access. `nextOffset` is 0 until it has finished.
   * Invariant: present while the access is `loading`.
   */
  readonly loaded: (OffsetGap & { readonly startOffset: number }) | null
  /** The batches with which each replica closes the history that is on its own disk. */
  readonly closing: (RestoredPartition & { readonly timestamp: number }) | null
  /** Invariant: null while the access is `loading`, because a truncation would remove loaded records. */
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

export function assertLineage(lineage: PartitionLineage): void {
  const { access, cutoverOffset, rewind } = lineage
  assert((access === 'read-only') === (lineage.readOnlyReason !== null), 'exactly a read-only lineage has a reason')
  assert(access === 'read-only' || lineage.recopyEndOffset === 0, 'only a read-only log is copied again')
  assert(access !== 'loading' || lineage.loaded !== null, 'a loading log has a range to load')
  assert(access !== 'loading' || rewind === null, 'a loading log is not rewound')
  if (cutoverOffset < 0) return
  assert(access === 'writable', 'a log is writable after its cutover')
  assert(rewind?.state === 'cutover', 'no committed record is rewound after a cutover')
  assert(lineage.deletedEndOffset <= cutoverOffset, "the source's deletions end at the cutover")
  assert(lineage.producerFloors.at(-1) === cutoverOffset, "the source's producers end at the cutover")
}

export function endOfEpoch(ends: EpochEnds, epoch: number): number {
  return ends.find((end) => epoch <= end.epoch)?.endOffset ?? Infinity
}
