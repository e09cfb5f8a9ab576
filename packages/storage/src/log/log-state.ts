/**
 * The state of one log, shared by append, read, truncation, retention and checkpointing. Each piece has one owner
 * (`state/`, `corruption/`) that alone changes it. This class connects the owners, and provides the common steps:
 * availability checks, failure handling and progress notification.
 */
import { assert, replaceFileDurably } from '@kavka/kernel'
import type { Logger } from '@kavka/kernel'
import { topicPartitionName, ZERO_UUID } from '@kavka/protocol'
import type { Offset, TopicPartition, Uuid } from '@kavka/protocol'
import { INDEX_SUFFIXES } from '../files/log-directory-names.ts'
import { formatPartitionMetadata, isCorruptTopicId, PARTITION_METADATA_FILE } from '../files/partition-metadata.ts'
import { RollPolicy } from './append/roll-policy.ts'
import type { BatchWorkers } from './batch-workers/batch-workers.ts'
import type { LogConfig } from '../log-config.ts'
import type { LogCorruption, LogReplica } from '../partition-log.ts'
import type { LoadedLog } from './recovery/loaded-log.ts'
import { LogWriter } from './sync/log-writer.ts'
import type { LogWriterPorts } from './sync/log-writer.ts'
import type { ProducerSnapshots } from './producers/producer-snapshots.ts'
import type { ProducerLimit, ProducerState } from './producers/producer-state.ts'
import type { ReadCache } from './read/read-cache.ts'
import type { ReadMemory } from './read/read-memory.ts'
import type { ReadAhead } from './recovery/read-ahead.ts'
import type { Segment, SegmentOptions } from './segment/segment.ts'
import type { SegmentList } from './segment/segment-list.ts'
import type { LogTail, TailCache } from './read/tail-cache.ts'
import type { LogCheckpoints } from '../files/log-checkpoints.ts'
import type { DeletionGate } from './deletion/deletion-gate.ts'
import { LogIntegrity } from './corruption/log-integrity.ts'
import { CompactionProgress } from './state/compaction-progress.ts'
import { LogBounds } from './state/log-bounds.ts'
import { RecoveryPoints } from './state/recovery-points.ts'
import { LogPins } from './state/log-pins.ts'
import type { LostOffsets } from './state/lost-offsets.ts'
import { SegmentAccess } from './state/segment-access.ts'
import { StoredEpochs } from './state/stored-epochs.ts'
import { StoredSegments } from './state/stored-segments.ts'

export interface DiskLogOptions {
  readonly topicPartition: TopicPartition
  readonly topicId: Uuid
  readonly config: LogConfig
  readonly directory: string
  /** A function, because the setting is dynamic. */
  readonly producerIdExpirationMs: () => number
  /** This log's fraction of `segment.jitter.ms`, in [0, 1). */
  readonly jitter: number
  readonly checkpoints: LogCheckpoints
}

/** Shared by all logs of a log directory. */
export interface DiskLogPorts extends LogWriterPorts {
  readonly logger: Logger
  readonly gate: DeletionGate
  readonly tailCache: TailCache
  readonly readMemory: ReadMemory
  readonly readCache: ReadCache
  readonly readAhead: ReadAhead
  readonly producerLimit: ProducerLimit
  readonly batchWorkers?: BatchWorkers | undefined
  /** Creates a segment object for an existing or new file. */
  readonly segment: (options: SegmentOptions) => Segment
  /** Synchronously and durably writes the recorded recovery points of all logs. */
  readonly recordRecoveryPoints: () => void
  /** Synchronously and durably writes the log start offsets and high watermarks. */
  readonly recordBounds: () => void
  /** Writes the log start offsets in the background. Resolves with false if the log directory failed. */
  readonly syncLogStartOffsets: () => Promise<boolean>
  /** Synchronously and durably writes `replacedEndOffset` and `cleanedEndOffset`. */
  readonly recordCleanedOffsets: () => void
  /** Like `recordCleanedOffsets`, but only when the next records are written. */
  readonly recordCleanedOffsetsBeforeWrite: () => void
}

export class LogState {
  readonly options: DiskLogOptions
  readonly name: string
  readonly segments: SegmentList
  readonly bounds: LogBounds
  readonly recovery: RecoveryPoints
  readonly compaction: CompactionProgress
  readonly access = new SegmentAccess()
  readonly pins = new LogPins()
  readonly integrity: LogIntegrity
  readonly epochs: StoredEpochs
  readonly storedSegments: StoredSegments
  readonly producers: ProducerState
  readonly snapshots: ProducerSnapshots
  readonly lostOffsets: LostOffsets
  readonly tail: LogTail
  readonly writer: LogWriter
  #ports: DiskLogPorts
  #directory: string
  replica: LogReplica | null = null
  #topicId: Uuid
  #config: LogConfig
  /** Follows `#config`. */
  #rollPolicy: RollPolicy
  /** A loaded log has default settings until the metadata arrives. Its first records may be in the bucket. */
  #mayBeTiered: boolean
  #isClosed = false
  #durableListener: () => void = () => {}
  #durableNotified: number
  #replacements = 0

  constructor(options: DiskLogOptions, loaded: LoadedLog, ports: DiskLogPorts) {
    const { checkpoints } = options
    this.options = options
    this.name = topicPartitionName(options.topicPartition)
    this.#ports = ports
    this.#directory = options.directory
    this.#topicId = options.topicId
    this.#config = options.config
    this.#rollPolicy = new RollPolicy(options.config, options.jitter, ports.scheduler)
    this.#mayBeTiered = options.config.remoteStorageEnable === true || loaded.logStartOffset > 0
    this.segments = loaded.segments
    this.bounds = new LogBounds(this.name, loaded, checkpoints.highWatermark, () => this.ports.recordBounds())
    this.recovery = new RecoveryPoints(loaded, () => this.ports.recordRecoveryPoints())
    this.compaction = new CompactionProgress(checkpoints, loaded.logEndOffset, (when) =>
      when === 'now' ? this.ports.recordCleanedOffsets() : this.ports.recordCleanedOffsetsBeforeWrite(),
    )
    this.integrity = new LogIntegrity(this, loaded.corruption)
    this.epochs = new StoredEpochs(loaded, options.directory, ports.fs)
    this.storedSegments = new StoredSegments(this, loaded.listedSegments)
    this.producers = loaded.producers
    this.snapshots = loaded.snapshots
    this.lostOffsets = loaded.lostOffsets
    this.tail = ports.tailCache.tail()
    this.writer = new LogWriter({ endOffset: loaded.logEndOffset, syncedEndOffset: loaded.recoveryPoint }, ports, this)
    this.#durableNotified = this.durableEndOffset
  }

  /** `ports` and `directory` change when the log moves to another log directory. */
  get ports(): DiskLogPorts {
    return this.#ports
  }

  get directory(): string {
    return this.#directory
  }

  get topicId(): Uuid {
    return this.#topicId
  }

  get config(): LogConfig {
    return this.#config
  }

  get rollPolicy(): RollPolicy {
    return this.#rollPolicy
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  get logStartOffset(): number {
    return this.bounds.logStartOffset
  }

  get logEndOffset(): number {
    return this.bounds.logEndOffset
  }

  get highWatermark(): number {
    return this.bounds.highWatermark
  }

  get replacedEndOffset(): number {
    return this.compaction.replacedEndOffset
  }

  get topicPartition(): TopicPartition {
    return this.options.topicPartition
  }

  get corruption(): LogCorruption | null {
    return this.integrity.corruption
  }

  /** `flush.messages=1`: a record is acknowledged when it is synced. */
  get isSyncedByRecord(): boolean {
    return this.config.flushMessages <= 1
  }

  get durableEndOffset(): number {
    const end = this.isSyncedByRecord ? this.writer.durableEndOffset : this.writer.pacedEndOffset
    return Math.min(end, this.logEndOffset)
  }

  /** Changes with every truncation and compaction. */
  get contentVersion(): number {
    return this.access.generation + this.#replacements
  }

  get lastStableOffset(): number {
    const { producers, highWatermark, logStartOffset } = this
    const firstUnstable = producers.firstUnstableOffset
    if (firstUnstable === null || firstUnstable >= highWatermark) return highWatermark
    return Math.max(firstUnstable, logStartOffset)
  }

  /** The offset up to which the segments are synced. */
  get recoveryPoint(): number {
    return Math.min(this.writer.syncedEndOffset, this.logEndOffset)
  }

  /** True if a replica of the partition is on a full disk, so that retention must free all that it can. */
  get needsSpace(): boolean {
    return this.ports.logDirectory.space.state !== 'available' || this.replica?.hasFullFollower() === true
  }

  /** Returns why the log is unavailable, or null if it is usable. */
  unavailable(): string | null {
    const { failure, path } = this.ports.logDirectory
    if (failure !== null) return `Log directory ${path} is offline: ${failure.message}`
    if (this.isClosed) return `The log of ${this.name} is closed`
    return this.integrity.awaitsRecovery
      ? `The log of ${this.name} is not recovered: ${this.corruption?.message}`
      : null
  }

  /** Replaces sealed segments with their compacted form. The tail cache must not serve what compaction removed. */
  replaceSegments(replaced: readonly Segment[], cleaned: Segment): void {
    const { segments } = this
    segments.replace(replaced, cleaned)
    this.#replacements++
    this.tail.evictBelow(segments.all[segments.indexFor(cleaned.baseOffset) + 1]!.baseOffset)
  }

  /** Runs file operations. A disk error fails the log directory and returns null. */
  guarded<T>(operation: () => T): T | null {
    try {
      return operation()
    } catch (error) {
      this.ports.logDirectory.fail(error)
      return null
    }
  }

  moveHighWatermark(highWatermark: number): void {
    this.bounds.moveHighWatermark(highWatermark)
    this.producers.onHighWatermark(this.highWatermark as Offset)
  }

  /** Returns false if `startOffset` is not above the current start or the log is unavailable. */
  advanceLogStart(startOffset: number): boolean {
    const { logEndOffset, name } = this
    assert(startOffset <= logEndOffset, 'log start beyond the log end', { startOffset, logEndOffset, log: name })
    if (startOffset <= this.logStartOffset || this.unavailable() !== null) return false
    this.bounds.advanceLogStart(startOffset)
    if (this.highWatermark < startOffset) this.moveHighWatermark(startOffset)
    this.epochs.dropBelow(startOffset)
    return true
  }

  get mayBeTiered(): boolean {
    return this.#mayBeTiered
  }

  reconfigure(config: LogConfig): void {
    this.#config = config
    this.#rollPolicy = new RollPolicy(config, this.options.jitter, this.ports.scheduler)
    this.#mayBeTiered = config.remoteStorageEnable === true
  }

  /** Durably sets the topic ID of a directory whose `partition.metadata` file is missing or corrupt. */
  adoptTopicId(topicId: Uuid): void {
    const isUnknown = this.#topicId === ZERO_UUID || isCorruptTopicId(this.#topicId, topicId)
    assert(isUnknown, 'a topic id never changes', { log: this.name })
    const path = `${this.directory}/${PARTITION_METADATA_FILE}`
    this.guarded(() => replaceFileDurably(this.ports.fs, path, formatPartitionMetadata(topicId)))
    this.#topicId = topicId
  }

  /** Rejects all further operations. */
  close(): void {
    this.access.finishSwap()
    this.#isClosed = true
  }

  /** Creates an empty segment and its files. */
  newSegment(baseOffset: number): Segment {
    const { indexIntervalBytes } = this.config
    const segment = this.ports.segment({ directory: this.directory, baseOffset, sizeBytes: 0, indexIntervalBytes })
    segment.create()
    return segment
  }

  /** Includes a new log's directory entries and `partition.metadata` in the next sync. */
  coverNames(): void {
    this.writer.coverDirectory(this.directory)
    this.writer.coverDirectory(this.ports.logDirectory.path)
    this.writer.coverPath(`${this.directory}/${PARTITION_METADATA_FILE}`)
  }

  /** Makes a new log's directory and topic ID durable now, without waiting for the sync of its first records. */
  syncIdentity(): void {
    const { fs, logDirectory } = this.ports
    replaceFileDurably(fs, `${this.directory}/${PARTITION_METADATA_FILE}`, formatPartitionMetadata(this.topicId))
    fs.syncDirectory(logDirectory.path)
  }

  /** Includes the segment and its indexes in the next sync. */
  coverSegment(segment: Segment): void {
    this.writer.coverSegment(segment)
    for (const path of segment.indexPaths()) this.writer.coverPath(path)
  }

  /**
   * Also true if all records are below the log start offset, because the producers of those records can still retry
   * their last batch.
   */
  get hasProducersToKeep(): boolean {
    return this.producers.endOffset > this.segments.first.baseOffset
  }

  /** Returns the path of the new snapshot, which is not synced, or null if none is needed. */
  writeSnapshot(): string | null {
    if (!this.hasProducersToKeep) return null
    return this.snapshots.take(this.producers, this.#mayBeTiered ? 'all' : 'latest')
  }

  takeSnapshot(): void {
    const path = this.writeSnapshot()
    if (path === null) return
    this.writer.coverPath(path)
    this.writer.coverDirectory(this.directory)
  }

  /** The records at and above `endOffset` have been removed from the files. */
  truncated(endOffset: number): void {
    this.access.truncated(endOffset)
    this.#endWritesAt(endOffset)
    this.bounds.truncated(endOffset)
    this.lostOffsets.dropFrom(endOffset)
  }

  /** All records have been removed from the files. See `LogBounds.emptied`. */
  emptied(baseOffset: number, logStartOffset: number): void {
    this.access.truncated(0)
    this.#endWritesAt(baseOffset)
    this.integrity.emptied()
    this.compaction.emptied()
    this.bounds.emptied(baseOffset, logStartOffset)
    this.lostOffsets.dropFrom(baseOffset)
  }

  /** If the log later reaches a durable offset that was reported before a truncation, it is reported again. */
  #endWritesAt(endOffset: number): void {
    this.writer.truncated(endOffset)
    this.#durableNotified = Math.min(this.#durableNotified, this.durableEndOffset)
  }

  onDurable(listener: () => void): void {
    this.#durableListener = listener
  }

  notifyDurable(): void {
    const durable = this.durableEndOffset
    if (durable === this.#durableNotified) return
    this.#durableNotified = durable
    this.#durableListener()
  }

  /** Continues with the identical, durable files in `directory`. The state in memory stays valid. */
  relocate(directory: string, ports: DiskLogPorts): void {
    this.forgetFiles()
    this.#directory = directory
    this.#ports = ports
    for (const segment of this.segments.all) segment.relocate(directory)
    this.snapshots.relocate(directory)
    this.epochs.relocate(directory)
    this.lostOffsets.relocate(directory)
    this.writer.relocate(ports)
  }

  /** Call this before the directory is renamed or removed. The next access then reopens the files by path. */
  forgetFiles(): void {
    const suffixes = ['.log', ...INDEX_SUFFIXES] as const
    for (const segment of this.segments.all) {
      for (const suffix of suffixes) this.ports.files.forget(segment.path(suffix))
    }
  }
}
