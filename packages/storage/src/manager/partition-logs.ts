/**
 * The partition logs of this node. Loads them at startup, creates them on assignment, and renames them when they are
 * deleted or stray.
 */
import { failure, success } from '@kavka/kernel'
import type { DiskSpace, FileSystem, Logger, Random, Result } from '@kavka/kernel'
import { ErrorCode, topicPartitionName, ZERO_UUID } from '@kavka/protocol'
import type { Offset, TopicPartition, Uuid } from '@kavka/protocol'
import type { DelayedRemovals } from './delayed-removals.ts'
import { isCorruptTopicId } from '../files/partition-metadata.ts'
import { trashedDirectoryName } from '../files/trash-manifest.ts'
import type { LogCheckpoints } from '../files/log-checkpoints.ts'
import { findLogs, isNodeDirectory, readTopicId } from './found-logs.ts'
import type { FoundLog } from './found-logs.ts'
import { chooseDirectory } from './directory-choice.ts'
import { HeldLogs } from './held-logs.ts'
import type { HeldLog } from './held-logs.ts'
import type { LogConfig } from '../log-config.ts'
import type { LogDirectoryStatus } from './log-directory-status.ts'
import type { LogDirectoryStore } from './log-directory-store.ts'
import { LogFactory } from './log-factory.ts'
import type { LogManagerOptions } from './log-manager-options.ts'
import type { LogMoves } from './moves/log-moves.ts'
import type { DiskLog } from '../log/disk-log.ts'
import type { DiskLogPorts } from '../log/log-state.ts'
import { forEachConcurrently } from './for-each-concurrently.ts'
import type { PartitionLog } from '../partition-log.ts'
import type { DeletionGate } from '../log/deletion/deletion-gate.ts'
import type { ReplicaDeletionReason } from '../log/deletion/deletion-reasons.ts'

export interface StorageError {
  readonly errorCode: number
  readonly message: string
  /** The ID of the unavailable log directory that holds the log, if the metadata names another one. */
  readonly movedTo?: Uuid
}

export interface PartitionLogsDependencies {
  readonly fs: FileSystem
  readonly random: Random
  readonly logger: Logger
  /** The shared resources of each log directory. */
  readonly ports: ReadonlyMap<LogDirectoryStore, DiskLogPorts>
  readonly gate: DeletionGate
  readonly removals: DelayedRemovals
  readonly moves: Pick<LogMoves, 'resume' | 'forget' | 'strayLeftovers' | 'takePreferred' | 'unavailableTarget'>
  /** Includes directories whose disks failed before they could be identified. */
  readonly directories: () => readonly LogDirectoryStatus[]
  readonly spaceOf: (directory: string) => DiskSpace | null
  /** Returns the checkpoints of a log that was moving into or out of the trash during a crash. */
  readonly interruptedMove: (store: LogDirectoryStore, topicId: Uuid, partition: number) => LogCheckpoints | null
}

type Options = Pick<LogManagerOptions, 'configOf' | 'isCordoned' | 'producerIdExpirationMs' | 'recoveriesAtOnceMax'>

export class PartitionLogs {
  readonly #options: Options
  readonly #dependencies: PartitionLogsDependencies
  readonly #fs: FileSystem
  readonly #ports: ReadonlyMap<LogDirectoryStore, DiskLogPorts>
  readonly #logs = new HeldLogs()
  /** Its logs are not among the node's logs until they are passed to `hold`. */
  readonly factory: LogFactory

  constructor(options: Options, dependencies: PartitionLogsDependencies) {
    this.#options = options
    this.#dependencies = dependencies
    this.#fs = dependencies.fs
    this.#ports = dependencies.ports
    this.factory = new LogFactory(options, dependencies)
  }

  get(topicPartition: TopicPartition): HeldLog | undefined {
    return this.#logs.get(topicPartitionName(topicPartition))
  }

  /** Returns one log per partition. */
  named(): Iterable<HeldLog> {
    return this.#logs.named()
  }

  /** Includes duplicate logs found at startup. */
  ofTopic(topicId: Uuid): readonly HeldLog[] {
    return this.#logs.ofTopic(topicId)
  }

  all(): readonly HeldLog[] {
    return this.#logs.all()
  }

  /** Loads every log in the directory. Returns an error message if the node cannot start, or else null. */
  async open(store: LogDirectoryStore): Promise<string | null> {
    const problems: string[] = []
    await forEachConcurrently(
      findLogs(store.directory.path, this.#fs),
      this.#options.recoveriesAtOnceMax,
      async (found) => {
        const problem = problems.length === 0 ? await this.#openLog(store, found) : null
        if (problem !== null) problems.push(problem)
      },
    )
    if (problems.length > 0) return problems[0]!
    store.noteFound()
    await store.prepareForAppends()
    return null
  }

  /**
   * Returns the existing log if its topic ID matches, or creates a new log. `assigned` is the replica's log directory
   * in the metadata. No log is created if the assigned directory may be one of the offline directories. If startup
   * found several logs for the partition, the first call selects one and discards the others. `isCatchingUp` means
   * that the controller does not count on this replica to have any records.
   */
  getOrCreate(
    topicPartition: TopicPartition,
    topicId: Uuid,
    config: LogConfig,
    assigned: Uuid | null = null,
    isCatchingUp = false,
  ): Result<PartitionLog, StorageError> {
    const name = topicPartitionName(topicPartition)
    const duplicates = this.#logs.settle(name, topicId, assigned, isCatchingUp)
    if (duplicates === null)
      return storageError(
        `${name} exists in several log directories (${this.#placesOf(name)}), and the metadata assigns none of them: keep the one with the newest segments in place, and move the others away without deleting them`,
      )
    for (const duplicate of duplicates) this.#leave(duplicate, topicId)
    const known = this.#logs.get(name)
    if (known !== undefined) return this.#existing(known, topicId, config)
    const movedTo = this.#dependencies.moves.unavailableTarget(name, topicId, assigned)
    if (movedTo !== null) {
      const message = `${name} was being moved to log directory ${movedTo}, and one of the two disks is unavailable`
      return failure({ errorCode: ErrorCode.KAFKA_STORAGE_ERROR, message, movedTo })
    }
    const online = [...this.#ports.keys()].filter((store) => store.directory.state === 'online')
    if (online.length === 0) return storageError(`No log directory is online to hold ${name}`)
    const named = online.find(({ directory }) => directory.directoryId === assigned)
    const offline = this.#dependencies.directories().find(({ state }) => state === 'offline')
    if (named === undefined && assigned !== null && offline !== undefined) {
      return storageError(
        `${name} is assigned to log directory ${assigned}, which may be the offline directory ${offline.path}`,
      )
    }
    const store = named ?? this.#chosen(name, online, isCatchingUp)
    const directory = `${store.directory.path}/${name}`
    try {
      const conflict = this.#fs.exists(directory) ? this.factory.conflictAt(directory, store) : null
      if (conflict !== null) return storageError(`${name} cannot be created: ${conflict}`)
      const { log, highWatermark } = this.factory.create(store, topicPartition, topicId, config)
      return success(this.hold({ log, store }, highWatermark).log)
    } catch (error) {
      store.directory.fail(error)
      return storageError(`${name} cannot be created in ${store.directory.path}: ${(error as Error).message}`)
    }
  }

  /**
   * Forgets the log of a failed disk, so that a new one can be created. No file is deleted. Returns false if the log is
   * on a disk that works.
   */
  forgetOffline(topicPartition: TopicPartition): boolean {
    const held = this.get(topicPartition)
    if (held?.store.directory.state === 'online') return false
    this.#dependencies.moves.strayLeftovers(topicPartitionName(topicPartition))
    if (held !== undefined) this.release(held)
    return true
  }

  /** Makes a log continue with its files in `store`. */
  relocate(log: DiskLog, store: LogDirectoryStore): void {
    const name = topicPartitionName(log.topicPartition)
    this.#logs.replace(name, { log, store })
    log.relocate(`${store.directory.path}/${name}`, this.#ports.get(store)!)
  }

  /** Renames the directory to `-delete` and removes it after `file.delete.delay.ms`. */
  delete(topicPartition: TopicPartition, reason: ReplicaDeletionReason): void {
    const held = this.get(topicPartition)
    if (held !== undefined) this.remove(held, reason)
  }

  /**
   * Falls back to a cordoned directory, because a manual assignment may name a broker that has no other with space.
   */
  #chosen(name: string, online: readonly LogDirectoryStore[], isCatchingUp: boolean): LogDirectoryStore {
    const open = online.filter(({ directory }) => !this.#options.isCordoned(directory.path))
    const preferred = this.#dependencies.moves.takePreferred(name)
    if (preferred !== undefined && open.includes(preferred)) return preferred
    const allowed = open.length > 0 ? open : online
    const roomy = online.filter(({ directory }) => directory.space.state === 'available')
    const stores = [allowed.filter((store) => roomy.includes(store)), roomy].find(({ length }) => length > 0) ?? allowed
    if (stores.length === 1) return stores[0]!
    const { spaceOf } = this.#dependencies
    const candidates = stores.map((store) => ({
      store,
      logCount: store.logs.size,
      space: spaceOf(store.directory.path),
    }))
    return chooseDirectory(candidates, isCatchingUp).store
  }

  remove(held: HeldLog, reason: ReplicaDeletionReason): void {
    const { log, store } = held
    const path = this.#moveAway(held, (directory) => {
      // A replay would take a log with the same topic ID in the trash for this one.
      if (this.#fs.exists(`${store.directory.path}/${trashedDirectoryName(log.topicId, log.topicPartition)}`))
        store.journal.revoke(log)
      return this.#dependencies.gate.markDirectoryDeleted(directory, reason)
    })
    if (path !== null) this.#dependencies.removals.directory(path, held.log.config.fileDeleteDelayMs)
  }

  /** Renames the directory of an unassigned log with the suffix `-stray` and leaves it for the operator to handle. */
  markStray(topicPartition: TopicPartition): void {
    const held = this.get(topicPartition)
    if (held !== undefined) this.#moveToStray(held)
  }

  markHeldStray(held: HeldLog): void {
    this.#markStray(held, 'Marking a log as stray because this log directory has a copy of it that is at least as long')
  }

  async #openLog(store: LogDirectoryStore, { name, path, topicPartition }: FoundLog): Promise<string | null> {
    const topicId = readTopicId(path, store.shutdown, store.topicIds.get(name) ?? null, {
      fs: this.#fs,
      logger: this.#dependencies.logger,
    })
    if (!topicId.ok) return topicId.error
    if (topicId.value === ZERO_UUID && isNodeDirectory(path, this.#fs)) return null
    const moved = this.#dependencies.interruptedMove(store, topicId.value, topicPartition.partition)
    const checkpoints = moved ?? store.storedCheckpoints(name)
    const unclean = store.wasKilled ? 'killed' : 'unclean'
    const shutdown = moved === null && store.shutdown === 'clean' ? 'clean' : unclean
    const isEpochStartCurrent = moved === null && store.isEpochStartCurrent
    const log = await this.factory.load(store, topicId.value, { ...checkpoints, ...topicPartition }, path, {
      shutdown,
      isEpochStartCurrent,
      isLogStartLost: moved === null && store.isLogStartLost,
    })
    const held = this.hold({ log, store }, moved?.highWatermark)
    if (hasOrphanedRecords(held))
      this.#markStray(
        held,
        'Marking a log as stray because its topic ID was lost in a crash and the topic may have been recreated',
      )
    return null
  }

  /** Loads a log that awaits recovery again, if its blocks have become readable. The new log replaces it. */
  async retryRecovery(topicPartition: TopicPartition): Promise<void> {
    const held = this.get(topicPartition)
    if (held?.log.awaitsRecovery !== true || !(await held.log.repair.isReadableAgain())) return
    const { log, store } = held
    if (this.get(topicPartition) !== held || !log.awaitsRecovery || log.isClosed) return
    log.abandon()
    try {
      const next = this.factory.reload(held)
      this.#dependencies.moves.forget(held)
      this.#logs.replace(log.name, { log: next, store }, log)
      store.logs.delete(log)
      store.logs.add(next)
    } catch (error) {
      store.directory.fail(error)
    }
  }

  /** `highWatermark` replaces the checkpointed value. */
  hold(held: HeldLog, highWatermark?: number): HeldLog {
    const name = topicPartitionName(held.log.topicPartition)
    if (highWatermark !== undefined) held.store.highWatermarks.set(name, highWatermark as Offset)
    this.#logs.add(name, held)
    held.store.logs.add(held.log)
    return held
  }

  /** Closes the log without writing and forgets it. The caller moves its directory. */
  release(held: HeldLog): void {
    const { log, store } = held
    const name = topicPartitionName(log.topicPartition)
    this.#logs.remove(name, held)
    store.release(log)
    this.#dependencies.moves.forget(held)
    log.abandon()
  }

  #placesOf(name: string): string {
    return this.#logs
      .all()
      .flatMap(({ log }) => (topicPartitionName(log.topicPartition) === name ? log.directory : []))
      .join(', ')
  }

  /**
   * Discards a log that was not selected. An empty duplicate was created while the real log's disk was missing, so it
   * is deleted.
   */
  #leave(duplicate: HeldLog, topicId: Uuid): void {
    if (duplicate.log.topicId !== topicId)
      this.#markStray(duplicate, 'Marking a log as stray because it belongs to a deleted topic with the same name')
    else if (duplicate.log.logEndOffset > 0)
      this.#markStray(
        duplicate,
        'Marking a duplicate log as stray because the replica continues in another log directory',
      )
    else this.remove(duplicate, 'empty')
  }

  #markStray(held: HeldLog, reason: string): void {
    const { directory, topicId, logEndOffset } = held.log
    this.#dependencies.logger.warn({ path: directory, topicId, logEndOffset }, reason)
    this.#moveToStray(held)
  }

  #existing(known: HeldLog, topicId: Uuid, config: LogConfig): Result<PartitionLog, StorageError> {
    const { log, store } = known
    const name = topicPartitionName(log.topicPartition)
    if (store.directory.failure !== null)
      return storageError(
        `${name} is stored in ${store.directory.path}, which is offline: ${store.directory.failure.message}`,
      )
    if (log.topicId !== topicId) {
      if (log.topicId !== ZERO_UUID && !isCorruptTopicId(log.topicId, topicId)) {
        return failure({
          errorCode: ErrorCode.INCONSISTENT_TOPIC_ID,
          message: `${log.directory} holds topic id ${log.topicId}, not ${topicId}`,
        })
      }
      log.adoptTopicId(topicId)
      this.#logs.index(name, topicId)
    }
    log.reconfigure(config)
    this.#dependencies.moves.resume(known)
    return success(log)
  }

  #moveToStray(held: HeldLog): void {
    held.log.flusher.saveEpochs()
    this.#moveAway(held, (directory) => {
      const path = this.factory.strayPath(held.store, held.log.topicPartition)
      held.store.journal.revoke(held.log)
      this.#fs.rename(directory, path)
      this.#dependencies.removals.leftoversIn(path)
      return path
    })
  }

  /** Returns the new path, or null if the log directory has failed. */
  #moveAway(held: HeldLog, rename: (directory: string) => string): string | null {
    const { log, store } = held
    this.release(held)
    if (store.directory.state === 'offline') return null
    try {
      return rename(log.directory)
    } catch (error) {
      store.directory.fail(error)
      return null
    }
  }
}

/**
 * The topic ID is synced together with the first records. If a power failure lost the ID, none of the records had been
 * acknowledged. Giving the log the current topic ID could leak those records into another topic. (Kafka marks every log
 * without an ID as stray.) If the ID was corrupted later, it is restored from the checkpoint.
 */
function hasOrphanedRecords({ log, store }: HeldLog): boolean {
  return log.topicId === ZERO_UUID && store.shutdown === 'unclean' && log.logEndOffset > 0
}

function storageError(message: string): Result<PartitionLog, StorageError> {
  return failure({ errorCode: ErrorCode.KAFKA_STORAGE_ERROR, message })
}
