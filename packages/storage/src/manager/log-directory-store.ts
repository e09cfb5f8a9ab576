/** The manager's view of one log directory: its lock, identity, checkpoint files and logs. */
import { success } from '@kavka/kernel'
import type { FileSystem, Logger, Random, Result, Scheduler } from '@kavka/kernel'
import { topicPartitionName, ZERO_UUID } from '@kavka/protocol'
import type { Offset, Uuid } from '@kavka/protocol'
import { parseOffset, parseTopicId } from '../files/checkpoint-text.ts'
import type { PartitionValue } from '../files/checkpoint-text.ts'
import { hasCleanShutdown, readBrokerEpoch, UNCLEAN_BROKER_EPOCH } from '../files/clean-shutdown.ts'
import { lockDirectory, wasKilledSinceBoot } from '../files/directory-lock.ts'
import type { LockPorts } from '../files/directory-lock.ts'
import { repeatWrite } from '../files/space-retry.ts'
import { META_PROPERTIES_FILE } from '../files/meta-properties.ts'
import { LOG_START_OFFSET_FILE, PartitionCheckpointFile } from '../files/partition-checkpoint-file.ts'
import { hasRebootMarker, setRebootMarker } from '../files/reboot-marker.ts'
import { rollBackInterruptedRenames } from '../files/stepwise-rename.ts'
import { CheckpointQueue } from './checkpoint-queue.ts'
import { CompactionCheckpoints } from './compaction-checkpoints.ts'
import { DepartedNames } from './departed-names.ts'
import { identify } from './directory-identity.ts'
import { StoreStatus } from './log-directory-status.ts'
import type { LogDirectoryStatus } from './log-directory-status.ts'
import type { LogManagerOptions } from './log-manager-options.ts'
import type { DiskLog } from '../log/disk-log.ts'
import { Journal } from '../log/journal/journal.ts'
import type { TickEnd } from '../log/sync/tick-end.ts'
import { LogDirectory } from '../log-directory.ts'
import { forEachConcurrently } from './for-each-concurrently.ts'
import type { DiskAccountant } from '../space/disk-accountant.ts'
import type { LogCheckpoints } from '../files/log-checkpoints.ts'

/** Kept low, so that checkpoints do not delay record syncs. */
const CHECKPOINTS_AT_ONCE = 4

export interface StorePorts extends LockPorts {
  readonly fs: FileSystem
  readonly random: Random
  readonly logger: Logger
  readonly scheduler: Scheduler
  readonly tickEnd: TickEnd
  readonly spaces: { add(directory: string): DiskAccountant; remedies(path: string, bytes: number): Iterable<void> }
}

interface DirectoryLock {
  readonly unlock: () => void
  readonly wasKilled: boolean
}

/** Each sync holds a file descriptor. */
const NAME_SYNCS_AT_ONCE = 64

export class LogDirectoryStore {
  readonly directory: LogDirectory
  readonly logs = new Set<DiskLog>()
  readonly journal: Journal
  readonly shutdown: 'clean' | 'unclean'
  /** The previous process ended uncleanly, and the host has not rebooted since. */
  readonly wasKilled: boolean
  #previousBrokerEpoch: number
  readonly recoveryPoints: Map<string, Offset>
  readonly logStartOffsets: Map<string, Offset>
  readonly topicIds: ReadonlyMap<string, Uuid>
  readonly compaction: CompactionCheckpoints
  /** The values read at startup. */
  readonly highWatermarks: Map<string, Offset>
  /** The high watermarks of logs whose directories were missing at startup. */
  readonly #vanished = new Map<string, Offset>()
  readonly #withRecordedId = new WeakSet<DiskLog>()
  readonly #departed = new DepartedNames()
  #checkpointing: Promise<void> | null = null
  readonly #recoveryPointFile: PartitionCheckpointFile<Offset>
  readonly #highWatermarkFile: PartitionCheckpointFile<Offset>
  readonly #logStartFile: PartitionCheckpointFile<Offset>
  #logStartWrite: Promise<void> = Promise.resolve()
  #nextLogStartWrite: Promise<void> | null = null
  #isClosing = false
  /** A backup of the topic IDs in case a `partition.metadata` file is corrupt. Kafka ignores this file. */
  readonly #topicIdFile: PartitionCheckpointFile<Uuid>
  readonly #unlock: () => void
  readonly #checkpointQueue: CheckpointQueue<DiskLog>

  private constructor(directory: LogDirectory, lock: DirectoryLock, options: LogManagerOptions, ports: StorePorts) {
    const { fs, logger } = ports
    this.directory = directory
    this.journal = new Journal(options.journal, { ...ports, logDirectory: directory })
    this.#checkpointQueue = new CheckpointQueue(this.logs, options.unsaved)
    this.#unlock = lock.unlock
    this.wasKilled = lock.wasKilled
    const { path } = directory
    this.#recoveryPointFile = new PartitionCheckpointFile(`${path}/recovery-point-offset-checkpoint`, parseOffset, {
      fs,
    })
    this.#highWatermarkFile = new PartitionCheckpointFile(`${path}/replication-offset-checkpoint`, parseOffset, { fs })
    this.#logStartFile = new PartitionCheckpointFile(`${path}/${LOG_START_OFFSET_FILE}`, parseOffset, { fs })
    this.#topicIdFile = new PartitionCheckpointFile(`${path}/topic-id-checkpoint`, parseTopicId, { fs })
    this.compaction = new CompactionCheckpoints(path, this.logs, { fs, logger })
    this.recoveryPoints = this.#recoveryPointFile.readOrEmpty(logger)
    this.highWatermarks = this.#highWatermarkFile.readOrEmpty(logger)
    this.logStartOffsets = this.#logStartFile.readOrEmpty(logger, 'deleted records can then reappear')
    this.topicIds = this.#topicIdFile.readOrEmpty(logger)
    this.shutdown = hasCleanShutdown(fs, path) ? 'clean' : 'unclean'
    this.#previousBrokerEpoch = readBrokerEpoch(fs, path)
  }

  /** Locks and identifies an existing directory, or returns an error message. Throws file system errors. */
  static open(path: string, options: LogManagerOptions, ports: StorePorts): Result<LogDirectoryStore, string> {
    const { fs, logger } = ports
    const space = ports.spaces.add(path)
    const wasKilled = wasKilledSinceBoot(path, ports) && !hasRebootMarker(fs, path)
    if (!wasKilled && !hasCleanShutdown(fs, path) && fs.exists(`${path}/${META_PROPERTIES_FILE}`))
      setRebootMarker(fs, path, true)
    const locked = lockWithReserve(path, ports)
    if (!locked.ok) return locked
    using onFailure = new DisposableStack()
    onFailure.defer(locked.value)
    const identified = identify(path, options, ports)
    if (!identified.ok) return identified
    // A killed process may have replaced checkpoints or removed the clean shutdown marker only in the page cache. Sync,
    // or a power failure could restore the old files.
    if (!hasCleanShutdown(fs, path)) fs.syncDirectory(path)
    rollBackInterruptedRenames(fs, path)
    const directory = new LogDirectory({ path, directoryId: identified.value }, { logger, space })
    const store = new LogDirectoryStore(directory, { unlock: locked.value, wasKilled }, options, ports)
    onFailure.move()
    return success(store)
  }

  /** -1 after an unclean shutdown, or if startup has found records missing. The controller then trusts no replica. */
  get previousBrokerEpoch(): number {
    return this.#previousBrokerEpoch
  }

  /** See `LoadOptions`. Every release rewrites the high watermarks within seconds, so they identify the last one. */
  get isEpochStartCurrent(): boolean {
    return this.shutdown === 'clean' || this.#highWatermarkFile.hadChecksum
  }

  /** See `LoadOptions`. A clean shutdown always writes the file. */
  get isLogStartLost(): boolean {
    return this.#logStartFile.wasLost || (this.shutdown === 'clean' && !this.#logStartFile.exists)
  }

  get status(): LogDirectoryStatus {
    return new StoreStatus(this.directory, this.logs)
  }

  /**
   * Call this when the logs are loaded. A roll syncs nothing, so a power failure must not be able to restore a deleted
   * segment among newer ones. The next startup also needs `isEpochStartCurrent` to notice a lost first segment.
   */
  async prepareForAppends(): Promise<void> {
    await forEachConcurrently([...this.logs], NAME_SYNCS_AT_ONCE, (log) => log.flusher.syncFoundNames())
    if (!this.#highWatermarkFile.hadChecksum) this.#highWatermarkFile.replace(this.#highWatermarks())
  }

  /** Synchronously and durably writes the current recovery points. */
  recordRecoveryPoints(): void {
    this.#recoveryPointFile.replace(this.#entries((log) => log.flusher.recordedPoint))
  }

  /** Advances the recovery points of the logs. A concurrent call joins the running checkpoint. */
  checkpointRecoveryPoints(logs: readonly DiskLog[], isRecorded = true): Promise<void> {
    this.#checkpointing ??= this.#checkpointLogs(logs, isRecorded).finally(() => {
      this.#checkpointing = null
    })
    return this.#checkpointing
  }

  /** Queues all logs with new records for a checkpoint. */
  beginCheckpoints(): Promise<void> {
    this.#checkpointQueue.intervalPassed()
    return this.continueCheckpoints()
  }

  async continueCheckpoints(): Promise<void> {
    this.#forgetRepaired()
    const step = this.#checkpointing === null ? this.#checkpointQueue.nextStep() : null
    if (step !== null) await this.checkpointRecoveryPoints(step.logs, step.isRecorded)
  }

  /** Call this after the logs are closed. */
  async closeJournal(): Promise<void> {
    try {
      if (this.directory.state === 'online') this.#forgetRepaired()
    } catch (error) {
      this.directory.fail(error)
    }
    await this.journal.close(new Set(Array.from(this.logs, ({ directory }) => directory)))
  }

  #forgetRepaired(): void {
    this.journal.forgetRepaired(() => [...this.logs].filter((log) => log.needsRecovery))
  }

  /** If a partition directory disappears, its topic ID shows that the high watermark is not that of a deleted topic. */
  async checkpointHighWatermarks(): Promise<void> {
    const added = [...this.logs].filter((log) => !this.#withRecordedId.has(log))
    for (const log of added) this.#withRecordedId.add(log)
    await Promise.all([
      this.#highWatermarkFile.replaceInBackground(this.#highWatermarks()),
      added.length > 0 ? this.#topicIdFile.replaceInBackground(this.#topicIds()) : null,
    ])
  }

  /** One write runs at a time, and all callers that arrive meanwhile share the next one. */
  checkpointLogStartOffsets(): Promise<void> {
    this.#nextLogStartWrite ??= this.#logStartWrite.then(() => {
      this.#nextLogStartWrite = null
      if (this.#isClosing || this.directory.state !== 'online') return undefined
      return this.#logStartFile.replaceInBackground(this.#movedStarts())
    })
    this.#logStartWrite = this.#nextLogStartWrite.catch(() => {})
    return this.#nextLogStartWrite
  }

  get isCheckpointing(): boolean {
    return this.#checkpointing !== null
  }

  /** Resolves when no recovery point checkpoint is running. */
  async settled(): Promise<void> {
    await this.#checkpointing?.catch(() => {})
  }

  /** Synchronously and durably writes all checkpoints at the end of a clean shutdown. */
  writeCheckpoints(): void {
    this.#isClosing = true
    this.#topicIdFile.replace(this.#topicIds())
    this.#recoveryPointFile.replace(this.#entries((log) => log.flusher.takeRecoveryPoint()))
    this.recordBounds()
    this.compaction.writeAll()
  }

  /** Durably adds a log that is moving here to the checkpoint files. */
  admit(log: DiskLog, highWatermark: Offset): void {
    const name = topicPartitionName(log.topicPartition)
    this.logs.add(log)
    this.highWatermarks.set(name, highWatermark)
    try {
      this.journal.revoke(log)
      if (this.#departed.mayInclude(name)) return this.forgetDeparted(name)
      this.recordRecoveryPoints()
      this.recordBounds()
      this.compaction.writeAll()
    } catch (error) {
      this.release(log)
      this.directory.fail(error)
      throw error
    }
  }

  release(log: DiskLog): void {
    this.logs.delete(log)
    this.noteDeparted(topicPartitionName(log.topicPartition))
  }

  noteDeparted(name: string): void {
    this.#departed.add(name)
    this.highWatermarks.delete(name)
  }

  /** Returns the high watermark of this topic's log if its directory was missing at startup, or else 0. Only once. */
  takeVanishedHighWatermark(name: string, topicId: Uuid): number {
    const highWatermark = this.#vanished.get(name) ?? 0
    this.#vanished.delete(name)
    return this.topicIds.get(name) === topicId ? highWatermark : 0
  }

  /** Marks partitions that are in the checkpoint files but have no log as departed. */
  noteFound(): void {
    const found = new Map(Array.from(this.logs, (log) => [topicPartitionName(log.topicPartition), log.topicId]))
    for (const [name, highWatermark] of this.highWatermarks) {
      // A directory with another topic ID has taken the place of the log that the checkpoints describe.
      const isInPlace = found.has(name) && found.get(name) === (this.topicIds.get(name) ?? found.get(name))
      if (highWatermark > 0 && !isInPlace) this.#vanished.set(name, highWatermark)
    }
    if (this.#vanished.size > 0 || [...this.logs].some((log) => log.needsRecovery))
      this.#previousBrokerEpoch = UNCLEAN_BROKER_EPOCH
    const ofCleaner = this.compaction.all.map(({ stored }) => stored)
    for (const file of [this.recoveryPoints, this.highWatermarks, this.logStartOffsets, this.topicIds, ...ofCleaner]) {
      for (const name of file.keys()) if (!found.has(name)) this.noteDeparted(name)
    }
  }

  /**
   * Removes stale checkpoint entries before a partition name is reused for a recreated topic. After a crash, the old
   * entries would otherwise be applied to the new log.
   */
  forgetDeparted(name: string): void {
    if (!this.#departed.mayInclude(name)) return
    this.recordRecoveryPoints()
    this.recordBounds()
    this.#topicIdFile.replace(this.#topicIds())
    this.compaction.writeAll()
    this.#departed.clear()
  }

  /** A lock file that cannot be removed is ignored once this process has exited. */
  unlock(): void {
    try {
      this.#unlock()
    } catch (error) {
      this.directory.fail(error)
    }
  }

  async #checkpointLogs(logs: readonly DiskLog[], isRecorded: boolean): Promise<void> {
    const due = logs.filter((log) => log.flusher.isCheckpointDue)
    await forEachConcurrently(due, CHECKPOINTS_AT_ONCE, (log) => log.flusher.checkpoint())
    if (this.directory.state === 'offline' || !isRecorded) return
    await this.#topicIdFile.replaceInBackground(this.#topicIds())
    // Read the recovery points before the write starts. A concurrent truncation then sees that it must lower the
    // recovery point, and the truncation's write takes precedence.
    await this.#recoveryPointFile.replaceInBackground(this.#entries((log) => log.flusher.takeRecoveryPoint()))
  }

  /** Returns the entries of a partition as they were read at startup. */
  storedCheckpoints(name: string): LogCheckpoints {
    return {
      recoveryPoint: this.recoveryPoints.get(name) ?? 0,
      logStartOffset: this.logStartOffsets.get(name) ?? 0,
      highWatermark: this.highWatermarks.get(name) ?? 0,
      ...this.compaction.storedOf(name),
    }
  }

  /** Returns the entries that a checkpoint would write now. */
  currentCheckpoints(log: DiskLog): LogCheckpoints {
    const { cleanedEndOffset, replacedEndOffset, inheritedEndOffset, cleanedByAllOffset } = log.cleaner
    return {
      recoveryPoint: log.flusher.recordedPoint,
      logStartOffset: log.logStartOffset,
      highWatermark: this.highWatermarkOf(log),
      cleanedEndOffset,
      replacedEndOffset,
      inheritedEndOffset,
      cleanedByAllOffset,
    }
  }

  /**
   * Keeps the startup value until replication updates it, because the node can stop before it receives metadata. It
   * is also kept while it is the evidence for a missing tail.
   */
  highWatermarkOf(log: DiskLog): Offset {
    // Recovery takes the value as evidence of durability, and a follower's high watermark can precede its sync.
    if (log.isHighWatermarkKnown && !log.hasMissingTail)
      return Math.min(log.highWatermark, log.durableEndOffset) as Offset
    return this.highWatermarks.get(topicPartitionName(log.topicPartition)) ?? log.highWatermark
  }

  #highWatermarks(): PartitionValue<Offset>[] {
    return this.#entries((log) => this.highWatermarkOf(log))
  }

  #movedStarts(): PartitionValue<Offset>[] {
    const moved = [...this.logs].filter((log) => log.logStartOffset !== log.firstSegmentOffset)
    return moved.map((log) => ({ topicPartition: log.topicPartition, value: log.logStartOffset }))
  }

  /** Synchronously and durably writes the high watermarks and log start offsets. */
  recordBounds(): void {
    this.#highWatermarkFile.replace(this.#highWatermarks())
    this.#logStartFile.replace(this.#movedStarts())
  }

  #topicIds(): PartitionValue<Uuid>[] {
    return this.#entries((log) => log.topicId).filter(({ value }) => value !== ZERO_UUID)
  }

  #entries<T extends string | number>(valueOf: (log: DiskLog) => T): PartitionValue<T>[] {
    return [...this.logs].map((log) => ({ topicPartition: log.topicPartition, value: valueOf(log) }))
  }
}

/** The lock does not go through the file system that uses the reserve. */
function lockWithReserve(path: string, ports: StorePorts): ReturnType<typeof lockDirectory> {
  try {
    return lockDirectory(path, ports)
  } catch (error) {
    return repeatWrite(error, ports.spaces.remedies(`${path}/`, 0), () => lockDirectory(path, ports))
  }
}
