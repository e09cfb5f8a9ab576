/** The input and the output of `planLogStart`. */
import type { PartitionLineage, TierPartition } from '@kavka/controller'
import type { LogOccasion } from '@kavka/replication'
import type { PartitionLog } from '@kavka/storage'
import type { Marker, TransactionFacts } from './filler-batches.ts'

/**
 * The stages of each occasion. A stage is planned after the previous one was executed, because the result of a step is
 * not predictable: a truncation removes whole batches, can empty a compacted log, and reopens transactions.
 */
export const STAGES = {
  opened: ['inherit', 'close'],
  changed: ['inherit', 'change'],
  'new-epoch': ['lost-successors', 'rewind', 'rewound', 'copy-start'],
  elected: ['missed-rewind'],
  leading: ['uploaded', 'start', 'cutover', 'deletion', 'orphans', 'markers'],
} as const satisfies Record<LogOccasion['kind'], readonly string[]>

export type Stage = (typeof STAGES)[LogOccasion['kind']][number]

type Bounds = 'logStartOffset' | 'logEndOffset' | 'durableEndOffset' | 'highWatermark'
type Queries = 'latestEpoch' | 'endOffsetForEpoch' | 'producerCount' | 'hasOpenTransaction'

/** A read-only view of a log. */
interface LogFacts extends TransactionFacts, Pick<PartitionLog, Bounds | Queries> {
  readonly cleaner: Pick<PartitionLog['cleaner'], 'isCompacted' | 'gapsEndOffset' | 'awaitsSuccessorsBefore'>
}

export interface LogStart {
  readonly occasion: LogOccasion
  readonly log: LogFacts
  readonly lineage: PartitionLineage
  /** The partition's records in the bucket. */
  readonly uploaded: TierPartition | null
  /** The first step of each earlier stage of this occasion that had one. */
  readonly done: { readonly [stage in Stage]?: Step }
}

/** `prepare-log.ts` asserts the invariants of a step before it changes the log. */
export type Step = { readonly offset: number } & (
  | { readonly kind: 'restart'; readonly reason: 'link-rewind' | 'divergence' | 'out-of-range' }
  /** Invariant: `offset >= logStartOffset`. A lower offset needs a `restart`. */
  | { readonly kind: 'truncate'; readonly reason: 'link-rewind' | 'divergence' }
  /** Starts the log at `offset`, and sets aside its committed records from `keptOffset` up to there. */
  | { readonly kind: 'skip-uploaded'; readonly keptOffset: number }
  /**
   * Appends empty batches up to `offset`, and then the markers. `isLoss`: the offsets had records.
   * Invariants: `offset >= logEndOffset`, and only a leader fills its log.
   */
  | { readonly kind: 'fill'; readonly markers: readonly Marker[]; readonly isLoss?: true }
  | { readonly kind: 'advance-start' | 'forget-producers' | 'lower-high-watermark' }
  /** Invariant: `offset === logEndOffset`. */
  | { readonly kind: 'close' | 'snapshot-producers' | 'forget-missing-tail' | 'caught-up' }
)
