import type { Result } from '@kavka/kernel'
import type { TierPartition } from '@kavka/controller'
import type { LogReadOutcome, LogReadRequest, MissingBatches, ReplicaBatches, TimestampedOffset } from '@kavka/storage'
import type { PartitionView } from './api.ts'

/** Returns the tier of a replica whose topic has `remote.storage.enable`, or null while the topic has no tier. */
export type TierOf = (partition: PartitionView) => PartitionTier | null

/** `consistent`: the records are uploaded or deleted. `diverged`: the bucket lacks some. `pending`: retry later. */
export type TierVerdict = 'consistent' | 'diverged' | 'pending'

/** The records of one partition that are in the bucket. The tiering package implements it. */
export interface PartitionTier {
  /** The state in the current metadata, or null if no leader has committed one. */
  readonly state: TierPartition | null
  /**
   * Never waits: it returns downloaded records, or starts a download and returns an outcome with `isLoading`. Returns
   * null if the bucket has no records at or after the start offset.
   */
  read(request: LogReadRequest): LogReadOutcome | null
  /** The error of a read that found a missing or corrupt object. The call repeats that read, to notice a repair. */
  knownLoss(): string | null
  /** Resolves when a download ends, or after `timeoutMs`. */
  nextDownload(timeoutMs: number): Promise<void>
  /** Finds the first record below `endOffset` that has at least this timestamp. The error is a protocol error code. */
  offsetForTimestamp(timestampMs: number, endOffset: number): Promise<Result<TimestampedOffset | null, number>>
  /** Called when the replica becomes the leader. */
  elected(): void
  /** On a leader: durably raises the log start offset of the partition. Resolves with a protocol error code. */
  raiseStartOffset(offset: number, timeoutMs: number): Promise<number>
  /**
   * On a follower whose leader's log starts at `offset`. After false, the tier deletes the local records itself, once
   * this broker has found the leader's uploads in its own bucket.
   */
  mayDeleteLocallyBefore(offset: number): boolean
  /** Compares the local log up to its record at `offset`, which has this leader epoch, with the bucket. Never waits. */
  compare(offset: number, epoch: number): TierVerdict
  /** For the repair of a corrupt local segment. */
  batchesFor(missing: MissingBatches): Promise<ReplicaBatches>
  /** Starts to load the producer state of a log that lacks it (`LogTiering.lacksProducers`). */
  loadProducers(): void
}
