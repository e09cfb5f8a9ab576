import type { LeaderEpoch, Offset, TopicPartition, Uuid } from '@kavka/protocol'
import type { LentMemory } from './log/read/read-memory.ts'
import type { CheckedRecords } from './log/batches/record-check.ts'
import type { LogConfig } from './log-config.ts'
import type { TruncationReason } from './log/deletion/deletion-reasons.ts'
import type { RetentionSegment } from './log/retention/retention-plan.ts'

/**
 * The log of one partition replica, as seen by the replication layer and the coordinators.
 *
 * Appends are synchronous: offsets are assigned and the records are readable immediately. The appends of one event-loop
 * tick are written together at its end and then synced together (group commit). `durableEndOffset` is the synced offset
 * with `flush.messages=1`, and otherwise the offset written to the page cache.
 */
export interface PartitionLog {
  readonly topicPartition: TopicPartition
  readonly topicId: Uuid
  readonly config: LogConfig

  /** The first offset that `read` can return. With tiered storage, the bucket can have earlier records. */
  readonly logStartOffset: Offset
  /** The offset of the next record. */
  readonly logEndOffset: Offset
  /** All records below this offset are as durable as the configuration requires. Acknowledgments must not exceed it. */
  readonly durableEndOffset: Offset
  /**
   * The largest leader epoch that has a record in the log or an assigned start offset. Null if the epoch history is
   * empty.
   */
  readonly latestEpoch: LeaderEpoch | null
  /**
   * The smaller of the high watermark and the first offset of the earliest unstable transaction. A transaction is
   * unstable if it is open, or if its marker is not yet below the high watermark.
   */
  readonly lastStableOffset: Offset
  /** The upper bound for consumers, retention and the last stable offset. The replication layer sets it. */
  readonly highWatermark: Offset

  readonly cleaner: LogCompaction

  updateHighWatermark(highWatermark: Offset): void

  /**
   * Validates batches from a client or coordinator and assigns offsets and the epoch in place. Clients can send only
   * one batch. With `transactionVersion` 2 or higher (KIP-890), a marker must have a newer epoch than its data, and a
   * producer without state must start at sequence 0. The default is 0. `checked` saves inspecting the records.
   */
  appendAsLeader(
    records: Buffer,
    leaderEpoch: LeaderEpoch,
    origin: AppendOrigin,
    transactionVersion?: number,
    checked?: CheckedRecords,
  ): LeaderAppendOutcome
  /**
   * Appends replicated batches unchanged and skips those below the log end offset. `leaderEpochMax` is the epoch of the
   * fetch; batches with a larger epoch come from a stale response and are not appended. A leader that copies
   * batches passes `cached`, because its followers read them next.
   */
  appendAsFollower(records: Buffer, leaderEpochMax: LeaderEpoch, caching?: 'cached'): FollowerAppendOutcome

  /**
   * Reads synchronously from the tail cache or the read cache, or else from the file. The data starts with the batch
   * that contains `startOffset`.
   */
  read(request: LogReadRequest): LogReadOutcome | Promise<LogReadOutcome>

  /** Records that `epoch` starts at the current log end (a new leader does this before it serves). */
  assignEpochStart(epoch: LeaderEpoch): void
  /**
   * Returns the largest known epoch that is at most `epoch`, and the start offset of the next epoch. Returns null if no
   * such information is available (KIP-101, KIP-279).
   */
  endOffsetForEpoch(epoch: LeaderEpoch): EpochEndOffset | null
  /** Returns the leader epoch that wrote this offset. Below the epoch history, it returns the oldest epoch. */
  epochAt(offset: number): number

  /**
   * Returns the first offset with a timestamp >= `timestampMs`, null if there is none, or `corrupt` if the lookup found
   * corruption. It ignores the records below `offsetMin`.
   */
  offsetForTimestamp(timestampMs: number, offsetMin?: number): Promise<TimestampedOffset | 'corrupt' | null>
  offsetOfMaxTimestamp(): Promise<TimestampedOffset | 'corrupt' | null>

  /**
   * Removes all records at and above `endOffset`, which must not be below the log start offset. Epochs that start at or
   * above `endOffset` are dropped even if no record is removed. Otherwise a former leader that wrote nothing would keep
   * reporting an epoch that is unknown to the new leader. Committed records are set aside.
   */
  truncateTo(endOffset: Offset, reason?: 'divergence' | 'link-rewind'): void
  /**
   * Removes all records and restarts the log at `startOffset`, the leader's log start offset. Committed records at and
   * above `keptOffset`, which defaults to that offset, are set aside, unless the reason is `repair`.
   */
  truncateFullyAndStartAt(startOffset: Offset, reason: TruncationReason, keptOffset?: number): void
  /**
   * Used for DeleteRecords and by followers. Returns false if `startOffset` is not above the current log start offset.
   */
  advanceLogStartOffset(startOffset: Offset): boolean
  /** The log start offset that a restart after a crash would find. */
  readonly durableLogStartOffset: Offset
  /** Resolves with true once the current log start offset is durable, and with false if the log directory failed. */
  syncLogStartOffset(): Promise<boolean>

  /** A log without a replica applies retention as a leader does. */
  attachReplica(replica: LogReplica): void
  /** Called after a write or a sync moved `durableEndOffset`. One listener; set by the owner of the replica. */
  onDurable(listener: () => void): void
  /** Called when the log directory fails. All later appends fail with KAFKA_STORAGE_ERROR. */
  onFailed(listener: (cause: Error) => void): void

  /** Sets the single listener that is called when a read finds corruption and sets `corruption`. */
  onCorrupt(listener: () => void): void

  reconfigure(config: LogConfig): void
  /**
   * Set if durable records are corrupt or missing. The log stays available, and reads of corrupt data fail with
   * CORRUPT_MESSAGE. A repair clears this field, and so does `truncateFullyAndStartAt` for re-replication.
   */
  readonly corruption: LogCorruption | null
  /** Absent if the log can only be re-replicated. */
  readonly repair?: LogRepair
  /**
   * True if recovery could not read the log, so that its end and its producers are unknown. It rejects reads and
   * appends, and must not lead, until it is loaded again or emptied, or an operator gives up the unreadable bytes.
   */
  readonly awaitsRecovery?: boolean
  /** Absent if the log cannot be tiered. */
  readonly tiering?: LogTiering
  readonly sizeBytes: number
  readonly segmentCount: number
  readonly directory: string
  readonly activeProducers: readonly ProducerStateView[]
  /** The length of `activeProducers`. */
  readonly producerCount: number
  /** Returns true if the producer has an open transaction in this partition with this epoch. */
  hasOpenTransaction(producerId: number, producerEpoch: number): boolean
  /** The log accepts any sequence number from an unknown producer. */
  knowsProducer(producerId: number): boolean
  /** The batches below `offset` are copies and leave no producer state. Call it whenever the log is opened. */
  forgetProducersBelow(offset: Offset): void
  /** True if the batch at `baseOffset` is readable and has the records of `batch`. Synchronous. */
  hasBatch(baseOffset: Offset, batch: Buffer): boolean
  /** The oldest last-write timestamp among the open transactions, or null if none is open. */
  readonly quietestTransactionMs: number | null
  /**
   * True if corruption left the producer state incomplete. The log may then reject a valid sequence number or accept a
   * duplicate.
   */
  readonly hasProducerGap: boolean
  /** The state of the log directory. The caller of an append enforces it. */
  readonly space: SpaceState
  /** Describes a `space` other than `available` for clients and operators. */
  readonly spaceShortage: string | null
  /** Durable. True if the log was created in place of lost files. Loading sets it if the segments are missing. */
  isReplacement: boolean
}

/**
 * `full`: the directory takes no records from clients. Coordinators, transaction markers and the records that the ISR
 * waits for still have room. `exhausted`: it takes no records at all, and the rest is for deletions and a restart.
 */
export type SpaceState = 'available' | 'full' | 'exhausted'

/** The cleaner interface that replication uses to ensure that no replica misses a tombstone or a transaction marker. */
export interface LogCompaction {
  readonly isCompacted: boolean
  /** Compaction may have removed records below this offset, here or before the copy. It outlasts the cleanup policy. */
  readonly gapsEndOffset: number
  /** This replica is compacted below this offset; null when that is unknown. */
  readonly cleanedEndOffset: number | null
  /**
   * The highest offset that was passed to `allowRemovalBelow`. The value survives a restart, and a truncation lowers
   * it.
   */
  readonly cleanedByAllOffset: number
  /**
   * The offset of the last expired tombstone or marker that the most recent compaction had to keep. Null if there was
   * none.
   */
  readonly heldOffset: number | null
  /**
   * Tells the cleaner that every replica is compacted below `offset`. Until the first call, the cleaner keeps all
   * tombstones and markers.
   */
  allowRemovalBelow(offset: number): void
  /** While a follower catches up, the successors of its copied gaps are below this offset. It is 0 after a restart. */
  readonly awaitedEndOffset: number
  /** Tells the cleaner the leader's high watermark, after each append. */
  noteCommitted(highWatermark: number): void
  /** Tells the cleaner that this replica has the successors of all records that were removed before it copied them. */
  caughtUp(): void
  /** Tells the cleaner that this replica will never get the successors that it still lacks. */
  electedUnclean(): void
  /** True if the log has copied compacted batches before this leader epoch, and has not caught up since. */
  awaitsSuccessorsBefore(leaderEpoch: number): boolean
  /** Called after each completed compaction. One listener. */
  onCleaned(listener: () => void): void
}

/** The ways to clear `PartitionLog.corruption` without emptying the log. */
export interface LogRepair {
  /** The number of offsets that were given up since the log was opened. */
  readonly lostOffsetCount: number
  /**
   * The lost offsets above the log start offset, and the time since the newest loss. Null if there are none. The
   * count is 0 if an unknown number of records may have been lost since the log was opened.
   */
  readonly loss: { readonly offsetCount: number; readonly ageMs: number } | null
  /** The offsets that this replica or its leaders have ever given up. They can be below the log start offset. */
  readonly lostRanges: readonly OffsetRange[]
  /**
   * Replaces the corrupt bytes of one segment with batches from `source`, or with an empty batch if the records are
   * lost. The original file is set aside. The repair waits for unreadable bytes that `source` lacks.
   */
  replaceCorruptBatches(source: (missing: MissingBatches) => Promise<ReplicaBatches>): Promise<'repaired' | 'postponed'>
  /** For another replica's repair, after a read of these offsets has found corruption. */
  intactBatches(missing: OffsetRange): ReplicaBatches
  /** For a new leader: if committed records are missing at the end, appends an empty batch with their offsets. */
  skipMissingTail(leaderEpoch: LeaderEpoch): void
  /** For a follower, which gets the records that are missing at the end from its leader. */
  forgetMissingTail(): void
}

/**
 * The access that tiered storage and the backup need to copy a log to a bucket, and to continue a log whose start is
 * there.
 */
export interface LogTiering {
  /** Oldest first. The last one is the active segment. `writtenMs` is the time of the last write to the segment. */
  segments(): readonly (RetentionSegment & { readonly writtenMs: number })[]
  /** Closes the active segment if it has records. */
  roll(): void
  /** Returns the aborted transactions that overlap [start, end), or null if they cannot be determined. */
  abortedRanges(start: number, end: number): readonly AbortedRange[] | null
  /**
   * Returns the producer snapshot at the base offset of a segment, which must not be above the last stable offset.
   * Returns null if that state is unknown.
   */
  producersAt(baseOffset: number): Buffer | null
  /** True if the log is empty, starts above offset 0, and knows nothing of the producers of the earlier records. */
  readonly lacksProducers: boolean
  /**
   * Durably gives such a log a result of `producersAt(offset)`, and applies the batches that it has appended meanwhile.
   * Null stands for no producers. It does nothing if the log has rolled, starts elsewhere, or has that state.
   */
  loadProducers(snapshot: Buffer | null, offset: number): void
  /** Returns those of the producers that have no transaction marker at or above `offset`, or null if it is unknown. */
  producersWithoutMarker(producerIds: readonly number[], offset: number): readonly number[] | null
  /** Advances the log start offset to `startOffset`, and sets aside committed records from `keptOffset` up to it. */
  setAsideBefore(startOffset: number, keptOffset: number): void
  /** Keeps the committed records readable as they are now. */
  pin(): PinnedLog
}

/**
 * The records of a log from its current start. Until the release, DeleteRecords does not hide them, later records do
 * not replace them, and retention waits for up to ten minutes. A pin does not protect them from a truncation.
 */
export interface PinnedLog {
  readonly startOffset: number
  /** Tombstones and markers below this offset may be missing. */
  readonly cleanedByAllOffset: number
  /** Lets retention delete the records below `offset`. */
  skipTo(offset: number): void
  release(): void
}

export interface AbortedRange extends AbortedTransaction {
  /** The offset of the abort marker. */
  readonly lastOffset: number
}

export interface OffsetRange {
  readonly firstOffset: number
  readonly endOffset: number
}

export interface MissingBatches extends OffsetRange {
  /** The epochs of the last missing record and of the record after it. */
  readonly leaderEpochs: readonly number[]
}

export type ReplicaBatches =
  /** The first of the missing batches. */
  | { readonly kind: 'batches'; readonly records: Buffer }
  /** The first batch is not available. A replica that is corrupt there may have the batches from `nextOffset` on. */
  | { readonly kind: 'none'; readonly nextOffset?: number }
  /** A replica that may have the batches does not respond. */
  | { readonly kind: 'unknown' }

/** The source of an append. Only client batches get the full validation. */
export type AppendOrigin = 'client' | 'coordinator' | 'transaction-marker'

export type LeaderAppendOutcome =
  | {
      readonly kind: 'appended'
      readonly firstOffset: Offset
      readonly lastOffset: Offset
      /** The broker's time with LogAppendTime, else -1. */
      readonly logAppendTimeMs: number
      readonly logStartOffset: Offset
    }
  /** A retry of one of the producer's last five batches. Nothing is stored, and the original offsets are returned. */
  | {
      readonly kind: 'duplicate'
      readonly firstOffset: Offset
      readonly lastOffset: Offset
      readonly logAppendTimeMs: number
      readonly logStartOffset: Offset
    }
  | {
      readonly kind: 'refused'
      /** A Kafka protocol error code. */
      readonly errorCode: number
      readonly message: string
      readonly recordErrors: readonly { readonly batchIndex: number; readonly message: string }[]
    }

export type FollowerAppendOutcome =
  | { readonly kind: 'appended'; readonly logEndOffset: Offset }
  | { readonly kind: 'refused'; readonly errorCode: number; readonly message: string }

export interface LogReadRequest {
  readonly startOffset: Offset
  /** Batches are returned while they start below this offset. */
  readonly endOffsetMax: Offset
  readonly bytesMax: number
  /** `at-least-one-batch`: the first batch is returned whole even when larger than `bytesMax` (KIP-74). */
  readonly minimum: 'at-least-one-batch' | 'none'
  /**
   * `files` bypasses both caches, for a caller that checks the disk. `pinned` bypasses the read cache, and can start
   * below the log start offset while the segment exists.
   */
  readonly source?: 'files' | 'pinned'
  /** With `read_committed`, the result includes `aborted`, and the read fails if that list cannot be determined. */
  readonly isolation?: 'read_uncommitted' | 'read_committed'
}

export type LogReadOutcome =
  /**
   * `records` are immutable views that can be passed to a socket. If `memory` is set, release it after their last use.
   */
  | {
      readonly kind: 'read'
      readonly records: readonly Buffer[]
      readonly sizeBytes: number
      readonly nextOffset: Offset
      readonly memory?: LentMemory
      /**
       * Set if a `read_committed` read returns records: the aborted transactions that overlap them (KIP-98). The list
       * can have extra entries, but omits none.
       */
      readonly aborted?: readonly AbortedTransaction[]
      /** Set if there are no records because they are being downloaded. The partition's watchers are told of them. */
      readonly isLoading?: true
    }
  | { readonly kind: 'offset-out-of-range' }
  | { readonly kind: 'failed'; readonly errorCode: number; readonly message: string }

/** The location of corruption in a log. */
export interface LogCorruption {
  /** `missing-tail`: the log is intact, but ends before an offset that a checkpoint records. */
  readonly found: 'at-start' | 'by-read' | 'missing-tail'
  readonly path: string
  /** The byte position in that file. */
  readonly position: number
  /** The first offset that cannot be served. */
  readonly offset: Offset
  /** The disk did not return the bytes. They may be intact, so only an operator can give them up. */
  readonly isUnreadable?: boolean
  /** An error message with the file and position. */
  readonly message: string
}

export interface EpochEndOffset {
  readonly epoch: LeaderEpoch
  readonly endOffset: Offset
}

export interface TimestampedOffset {
  readonly offset: Offset
  readonly timestampMs: number
  readonly leaderEpoch: LeaderEpoch | null
}

export interface AbortedTransaction {
  readonly producerId: number
  readonly firstOffset: Offset
}

export interface ProducerStateView {
  readonly producerId: number
  readonly producerEpoch: number
  readonly lastSequence: number
  readonly lastTimestampMs: number
  readonly coordinatorEpoch: number
  readonly currentTransactionStartOffset: number
}

/** The facts about a replica that its log needs before it deletes records. */
export interface LogReplica {
  /** Only a leader deletes by time. A follower deletes the records below the leader's log start offset. */
  isLeader(): boolean
  /** True on a leader if a follower on a full disk still has records of this log. */
  hasFullFollower(): boolean
  /** Called after retention has raised the log start offset. */
  onRetention(): void
  /** The records below this offset precede an unclean election, so they are set aside as if they were committed. */
  uncleanEndOffset(): number
}
