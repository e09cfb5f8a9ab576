/**
 * Manages all logs of a node. It connects the log directories with retention, checkpoints and compaction, and is the
 * entry point for other packages.
 */
import { failure, isNearlyFull, success } from '@kavka/kernel'
import type { DiskSpace, FileSystem, Logger, Random, Result, Scheduler, TimerHandle } from '@kavka/kernel'
import { topicPartitionName } from '@kavka/protocol'
import type { Offset, TopicPartition, Uuid } from '@kavka/protocol'
import { DelayedRemovals } from './delayed-removals.ts'
import { BoundFileSystem } from '../files/bound-file-system.ts'
import { UNCLEAN_BROKER_EPOCH } from '../files/clean-shutdown.ts'
import { DescriptorRetryFileSystem } from '../files/descriptor-retry.ts'
import { withoutFileLock } from '../files/directory-lock.ts'
import type { LockFile, Processes } from '../files/directory-lock.ts'
import type { MountPointOf } from '../files/known-log-dirs.ts'
import { OpenFiles } from '../files/open-files.ts'
import { SpaceRetryFileSystem } from '../files/space-retry.ts'
import { StepwiseRenameFileSystem } from '../files/stepwise-rename.ts'
import { systemProcesses } from '../files/system-processes.ts'
import type { LogConfig } from '../log-config.ts'
import type { LogDirectoryStatus } from './log-directory-status.ts'
import type { LogDirectoryStore } from './log-directory-store.ts'
import type { LogManagerOptions } from './log-manager-options.ts'
import { LogCleaner } from './log-cleaner.ts'
import { abandonLogs, closeLogs, openLogs } from './log-lifecycle.ts'
import type { DirectoryContents } from './log-lifecycle.ts'
import { LogMoves } from './moves/log-moves.ts'
import { createLogPorts } from './log-ports.ts'
import { LogSpaces } from './log-spaces.ts'
import { LogTrash } from './log-trash.ts'
import { createRecordMemory } from './record-memory.ts'
import type { RecordMemory } from './record-memory.ts'
import { startUpkeep } from './log-upkeep.ts'
import { nodeProducerLimit } from './producer-bound.ts'
import type { BatchWorkers } from '../log/batch-workers/batch-workers.ts'
import { InlineCleaningRunner } from '../log/cleaner/cleaning-runner.ts'
import type { CleaningRunner } from '../log/cleaner/cleaning-runner.ts'
import { ReadCache } from '../log/read/read-cache.ts'
import type { DiskLog } from '../log/disk-log.ts'
import type { SyncQueue } from '../log/sync/sync-queue.ts'
import { TickEnd } from '../log/sync/tick-end.ts'
import type { JournalStatistics } from '../log/journal/journal.ts'
import { openLogDirectories } from './open-log-directories.ts'
import type { LogStartupError, OpenedLogDirectories } from './open-log-directories.ts'
import type { PartitionLog } from '../partition-log.ts'
import { PartitionLogs } from './partition-logs.ts'
import type { StorageError } from './partition-logs.ts'
import { RequestedCompactions } from './requested-compactions.ts'
import { RetentionRounds } from './retention-rounds.ts'
import { setAsideBytes } from './set-aside-directories.ts'
import type { ScrubberDependencies } from './scrub/directory-scrubber.ts'
import { Scrubber } from './scrub/scrubber.ts'
import { StrayLogs } from './stray-logs.ts'
import { DiskAccountants } from '../space/disk-accountant.ts'
import { TrashBin } from './trash-bin.ts'
import { DeletionGate } from '../log/deletion/deletion-gate.ts'
import type { ReplicaDeletionReason } from '../log/deletion/deletion-reasons.ts'

export interface LogManagerDeps {
  readonly fs: FileSystem
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
  /** Shared with the metadata store, which can be on the same disk. */
  readonly accountants?: DiskAccountants
  /** Defaults to the processes of this host. */
  readonly processes?: Processes
  /** Takes the kernel file lock. If this is omitted, only the processes that `processes` can see are locked out. */
  readonly lockFile?: LockFile
  /** Looks up mount points. If this is omitted, an unmounted disk cannot be distinguished from a replaced disk. */
  readonly mountPointOf?: MountPointOf
  /** Creates the runner for compaction. By default, compaction runs incrementally on this event loop. */
  readonly createCleaningRunner?: (inline: CleaningRunner) => CleaningRunner
  /** Searches large batches by timestamp. By default, the search runs on this event loop. */
  readonly batchWorkers?: BatchWorkers
}

export type DirectoryFailedListener = (directory: LogDirectoryStatus, cause: Error) => void

export class LogManager {
  readonly #options: LogManagerOptions
  readonly #deps: LogManagerDeps
  readonly #stores: readonly LogDirectoryStore[]
  /** Directories whose disks failed before they could be identified. */
  readonly #unusable: readonly LogDirectoryStatus[]
  readonly #files: OpenFiles
  readonly #fs: FileSystem
  readonly #syncQueues: readonly SyncQueue[]
  readonly #logs: PartitionLogs
  readonly #removals: DelayedRemovals
  readonly #retention: RetentionRounds
  readonly #strays: readonly StrayLogs[]
  #cleaner: LogCleaner | null = null
  #scrubber: Scrubber | null = null
  #timers: readonly TimerHandle[] = []
  readonly #failedListeners: DirectoryFailedListener[] = []
  readonly #bins: ReadonlyMap<LogDirectoryStore, TrashBin>
  readonly space: LogSpaces
  readonly trash: LogTrash
  readonly readCache: ReadCache
  readonly #memory: RecordMemory
  /** The moves between log directories. */
  readonly moves: LogMoves
  readonly compactions: RequestedCompactions

  private constructor(
    { stores, unusable }: OpenedLogDirectories,
    options: LogManagerOptions,
    deps: LogManagerDeps & { readonly tickEnd: TickEnd; readonly spaces: LogSpaces },
    room: DescriptorRetryFileSystem,
  ) {
    const { scheduler, random, logger, tickEnd, batchWorkers } = deps
    this.#options = options
    this.#deps = deps
    this.#stores = stores
    this.space = deps.spaces
    this.#unusable = unusable
    const fs = new StepwiseRenameFileSystem(options, { disk: room })
    this.#fs = fs
    this.#files = new OpenFiles({ openFilesMax: options.openFilesMax }, { fs })
    room.onShortage(() => this.#files.giveBack())
    this.#removals = new DelayedRemovals({ fs, scheduler, logger })
    this.readCache = new ReadCache(options.readCache, { scheduler })
    this.#memory = createRecordMemory(options)
    const removeSoon = (path: string): void => this.#removals.files([path], 0)
    const gate = new DeletionGate({ fs, files: this.#files, random, logger, removeSoon })
    const producerLimit = nodeProducerLimit(() => this.#logs.all().map(({ log }) => log), options.producersMax)
    const shared = { ...this.#memory, files: this.#files, readCache: this.readCache, producerLimit }
    const ports = createLogPorts(options, stores, { ...shared, gate, fs, scheduler, logger, tickEnd, batchWorkers })
    this.#syncQueues = [...ports].flatMap(([{ journal }, { syncQueue }]) => [syncQueue, journal.syncQueue])
    this.moves = new LogMoves({
      ...deps,
      stores,
      fs,
      gate,
      removals: this.#removals,
      bytesPerSecond: options.moveBytesPerSecond,
      isAnyOffline: () => this.directories.some(({ state }) => state === 'offline'),
      find: (topicPartition) => this.#logs.get(topicPartition),
      relocate: (log, target) => this.#logs.relocate(log, target),
    })
    this.#logs = new PartitionLogs(options, {
      moves: this.moves,
      fs,
      random,
      logger,
      ports,
      gate,
      removals: this.#removals,
      directories: () => this.directories,
      spaceOf: (path) => this.spaceOf(path),
      interruptedMove: (store, topicId, partition) => this.#bins.get(store)!.interruptedMove(topicId, partition),
    })
    const strandedMoves = (): ReadonlySet<string> => this.moves.strandedPaths
    const binPorts = { fs, gate, random, logger, removals: this.#removals, strandedMoves }
    this.#strays = stores.map(({ directory }) => new StrayLogs(directory, { fs, scheduler, logger, strandedMoves }))
    this.#bins = new Map(stores.map((store) => [store, new TrashBin(store, binPorts)]))
    this.trash = new LogTrash([...this.#bins.values()], { logs: this.#logs, fs, scheduler, logger })
    const { evictor } = this.trash
    this.space.serve({ stores, evictor, removals: this.#removals, applyRetention: () => this.#freeSpace() })
    this.#retention = new RetentionRounds({
      scheduler,
      logs: () => this.#allLogs(),
      deleteSome: (log) => this.#deleteOldSegments(log),
    })
    this.compactions = new RequestedCompactions({
      fs,
      stores,
      removals: this.#removals,
      find: (topicPartition) => this.#logs.get(topicPartition),
      startCleaner: () => this.cleaner.start(),
    })
    for (const store of stores) store.directory.onFailed((cause) => this.#onStoreFailed(store, cause))
  }

  /**
   * Locks the directories, validates or creates `meta.properties`, and loads every log, with recovery after an unclean
   * shutdown. A directory whose disk fails goes offline without affecting the others.
   */
  static async open(options: LogManagerOptions, deps: LogManagerDeps): Promise<Result<LogManager, LogStartupError>> {
    const bound = new BoundFileSystem({ disk: deps.fs, clock: deps.scheduler })
    const spaces = new LogSpaces(options, {
      ...deps,
      fs: bound,
      accountants: deps.accountants ?? new DiskAccountants(),
    })
    const retrying = new SpaceRetryFileSystem({ disk: bound, remedies: (path, bytes) => spaces.remedies(path, bytes) })
    const room = new DescriptorRetryFileSystem({ disk: retrying })
    const { fs: disk, processes = systemProcesses, lockFile = withoutFileLock, mountPointOf = () => null } = deps
    const shared = { ...deps, spaces, tickEnd: new TickEnd(deps) }
    const opened = openLogDirectories(options, { ...shared, fs: room, bound, disk, processes, lockFile, mountPointOf })
    if (!opened.ok) return opened
    const manager = new LogManager(opened.value, options, shared, room)
    manager.moves.recover()
    const problem = await openLogs(manager.#contents)
    if (problem !== null) {
      abandonLogs(manager.#contents)
      return failure(problem)
    }
    spaces.start()
    manager.#startTimers(bound)
    // Most partitions are idle, and their files are reopened on demand.
    manager.#files.closeIdle()
    return success(manager)
  }

  get previousBrokerEpoch(): number {
    const [epoch, ...others] = new Set(this.#stores.map((store) => store.previousBrokerEpoch))
    return epoch === undefined || others.length > 0 ? UNCLEAN_BROKER_EPOCH : epoch
  }

  get directories(): readonly LogDirectoryStatus[] {
    return [...this.#stores.map((store) => store.status), ...this.#unusable]
  }

  /** The number of offsets that each log has skipped since startup, for the logs that have lost any. */
  *lostOffsetCounts(): Iterable<readonly [TopicPartition, number]> {
    for (const { log } of this.#logs.named())
      if (log.repair.lostOffsetCount > 0) yield [log.topicPartition, log.repair.lostOffsetCount]
  }

  /** The size of the set-aside records of each online log directory. */
  setAsideSizes(): (readonly [directory: string, sizeBytes: number])[] {
    return this.#stores.flatMap(({ directory: { path, state } }) => {
      const sizeBytes = state === 'online' ? setAsideBytes(this.#fs, path) : null
      return sizeBytes === null ? [] : [[path, sizeBytes] as const]
    })
  }

  /** The stray and set-aside logs, halves of moves and `*.corrupt` files of each log directory. */
  strayPaths(): (readonly [directory: string, paths: readonly string[]])[] {
    return this.#strays.map((strays) => [strays.directory.path, strays.paths()])
  }

  journals(): (readonly [directory: string, statistics: JournalStatistics])[] {
    return this.#stores.map(({ directory, journal }) => [directory.path, journal.statistics])
  }

  isCordoned(path: string): boolean {
    return this.#options.isCordoned(path)
  }

  /** Returns null if the disk cannot be queried. */
  spaceOf(path: string): DiskSpace | null {
    try {
      const { totalBytes, usableBytes } = this.#fs.space(path)
      return { totalBytes, freeBytes: usableBytes + this.trash.evictor.reclaimableBytes(path) }
    } catch {
      return null
    }
  }

  /** Whether every directory that accepts new replicas is on a nearly full disk. */
  get isNearlyFull(): boolean {
    return this.#stores.every(({ directory: { path, state } }) => {
      const space = state === 'online' && !this.isCordoned(path) ? this.spaceOf(path) : null
      return space === null || isNearlyFull(space)
    })
  }

  /** Sets the single listener that receives the duration of each log sync. */
  onSynced(listener: (elapsedMs: number) => void): void {
    for (const queue of this.#syncQueues) queue.onSynced(listener)
  }

  get(topicPartition: TopicPartition): PartitionLog | null {
    return this.#logs.get(topicPartition)?.log ?? null
  }

  *logs(): Iterable<PartitionLog> {
    for (const { log } of this.#logs.named()) yield log
  }

  /** See `PartitionLogs.getOrCreate`. */
  getOrCreate(
    topicPartition: TopicPartition,
    topicId: Uuid,
    config: LogConfig,
    assigned: Uuid | null = null,
    isCatchingUp = false,
  ): Result<PartitionLog, StorageError> {
    return this.#logs.getOrCreate(topicPartition, topicId, config, assigned, isCatchingUp)
  }

  /** See `PartitionLogs.retryRecovery`. */
  retryRecovery(topicPartition: TopicPartition): Promise<void> {
    return this.#logs.retryRecovery(topicPartition)
  }

  /** See `PartitionLogs.forgetOffline`. */
  forgetOffline(topicPartition: TopicPartition): boolean {
    return this.#logs.forgetOffline(topicPartition)
  }

  /** Renames the directory to `-delete` and removes it after `file.delete.delay.ms`. */
  delete(topicPartition: TopicPartition, reason: ReplicaDeletionReason): void {
    this.#logs.delete(topicPartition, reason)
  }

  /** Renames the directory of an unassigned log with the suffix `-stray` and leaves it for the operator to handle. */
  markStray(topicPartition: TopicPartition): void {
    this.#logs.markStray(topicPartition)
  }

  /** Returns the value read from `replication-offset-checkpoint` at startup, or 0. */
  checkpointedHighWatermark(topicPartition: TopicPartition): Offset {
    return this.#logs.get(topicPartition)?.store.highWatermarks.get(topicPartitionName(topicPartition)) ?? (0 as Offset)
  }

  /** Returns the ID of the log directory that holds the partition, or null if there is no log. */
  directoryIdOf(topicPartition: TopicPartition): Uuid | null {
    return this.#logs.get(topicPartition)?.store.directory.directoryId ?? null
  }

  onDirectoryFailed(listener: DirectoryFailedListener): void {
    this.#failedListeners.push(listener)
  }

  /** The log cleaner and its metrics. */
  get cleaner(): LogCleaner {
    return this.#cleaner!
  }

  /** `close` stops the scrubber. */
  createScrubber(deps: ScrubberDependencies): Scrubber {
    return (this.#scrubber ??= new Scrubber(this.#stores, this.#logs, this.#fs, deps))
  }

  #freeSpace(): void {
    this.#retention.begin((log) => log.needsSpace)
  }

  /** Deletes a few expired segments of a log. Returns false if there are none. */
  #deleteOldSegments(log: DiskLog): boolean {
    const paths = log.applyRetention()
    if (paths.length > 0) this.#removals.files(paths, log.config.fileDeleteDelayMs)
    return paths.length > 0
  }

  /** Syncs all logs, seals indexes, writes snapshots and checkpoints, and finally writes the clean shutdown marker. */
  async close(brokerEpoch: number): Promise<void> {
    this.#stopTimers()
    await this.space.stop()
    await Promise.all([this.moves.stop(), this.#cleaner?.stop(), this.#scrubber?.stop(), this.trash.close()])
    await closeLogs(this.#contents, brokerEpoch)
  }

  get #contents(): DirectoryContents {
    const shared = { fs: this.#fs, files: this.#files, readCache: this.readCache }
    return { ...this.#deps, ...shared, stores: this.#stores, logs: this.#logs, bins: this.#bins }
  }

  #startTimers(bound: BoundFileSystem): void {
    const subjects = {
      stores: this.#stores,
      logs: () => this.#allLogs(),
      memory: this.#memory,
      reviewSpace: () => this.space.review(),
      freeSpace: (log: DiskLog) => this.#retention.add(log),
      verifyDirectory: (path: string) => bound.verify(path),
      applyRetention: () => {
        this.#retention.begin()
        for (const strays of this.#strays) strays.warn()
      },
    }
    const { fs, scheduler, random, logger, createCleaningRunner } = { ...this.#deps, fs: this.#fs }
    this.#timers = startUpkeep(this.#options, subjects, scheduler)
    this.#cleaner = new LogCleaner({
      settings: this.#options.cleaner,
      stores: this.#stores,
      fs,
      scheduler,
      random,
      logger,
      createRunner: () => {
        const inline = new InlineCleaningRunner({ fs, scheduler })
        return createCleaningRunner?.(inline) ?? inline
      },
      remove: (paths, delayMs) => this.#removals.files(paths, delayMs),
    })
  }

  /** Ends at a shutdown, because a job in time slices may outlast its timer. */
  *#allLogs(): Iterable<DiskLog> {
    for (const { log } of this.#logs.named()) if (this.#timers.length > 0) yield log
  }

  #stopTimers(): void {
    for (const timer of this.#timers) timer.cancel()
    this.#timers = []
    this.#retention.stop()
    for (const strays of this.#strays) strays.stop()
    this.#removals.cancel()
  }

  #onStoreFailed(store: LogDirectoryStore, cause: Error): void {
    for (const listener of this.#failedListeners) listener(store.status, cause)
  }
}
