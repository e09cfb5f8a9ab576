/** One partition log on disk, byte-compatible with Kafka, and the manager of all logs of a node. */
export { CorruptStoreError, LevelStore } from './level-store.ts'
export type { LogConfig } from './log-config.ts'
export type {
  AbortedRange,
  AbortedTransaction,
  AppendOrigin,
  EpochEndOffset,
  FollowerAppendOutcome,
  LeaderAppendOutcome,
  LogCorruption,
  LogReadOutcome,
  LogReadRequest,
  LogTiering,
  PinnedLog,
  MissingBatches,
  PartitionLog,
  ProducerStateView,
  ReplicaBatches,
  SpaceState,
  TimestampedOffset,
} from './partition-log.ts'
export type { ReplicaDeletionReason } from './log/deletion/deletion-reasons.ts'
export { ReadMemory, SharedMemory } from './log/read/read-memory.ts'
export type { LentMemory } from './log/read/read-memory.ts'
export type { CleaningRunner } from './log/cleaner/cleaning-runner.ts'
export { ThreadedCleaningRunner } from './log/cleaner/thread/threaded-cleaning-runner.ts'
export { DiskAccountants } from './space/disk-accountant.ts'
export { openWithReserve } from './space/reopening-store.ts'
export { LogManager } from './manager/log-manager.ts'
export type { Scrubber } from './manager/scrub/scrubber.ts'
export { boundProducers } from './manager/producer-bound.ts'
export { logManagerDefaults } from './manager/log-manager-options.ts'
export type { LogManagerOptions, LogCleanerSettings } from './manager/log-manager-options.ts'
export { noteOwner, readOwner } from './files/meta-properties.ts'
export { BoundFileSystem } from './files/bound-file-system.ts'
export { hostRecordPath } from './files/host-record.ts'
export { KnownDisks } from './manager/known-disks.ts'
export type { KnownDisksOptions } from './manager/known-disks.ts'
export type { MountPointOf } from './files/known-log-dirs.ts'
export type { LockFile, Processes } from './files/directory-lock.ts'
export { systemProcesses } from './files/system-processes.ts'
export { recordCheckOf, targetCodecId, unpackedBytesMax } from './log/batches/record-check.ts'
export type { CheckedRecords, RecordCheck, RecordCheckResult } from './log/batches/record-check.ts'
export { runBatchTask } from './log/batch-workers/batch-tasks.ts'
export type { BatchWorkers } from './log/batch-workers/batch-workers.ts'
export { ScheduledBatchWorkers } from './log/batch-workers/scheduled-batch-workers.ts'
export { ThreadedBatchWorkers } from './log/batch-workers/threaded-batch-workers.ts'
export type { LogTrash, TrashedReplica, VerifiedReplica, WantedLog } from './manager/log-trash.ts'
export type { TrashEviction } from './manager/trash-evictor.ts'
export { isCorruptTopicId } from './files/partition-metadata.ts'
export { planRetention } from './log/retention/retention-plan.ts'
export type { RetentionSegment } from './log/retention/retention-plan.ts'
export { BatchView } from './log/batches/batch-view.ts'
export { searchBatch } from './log/batches/timestamp-search.ts'
