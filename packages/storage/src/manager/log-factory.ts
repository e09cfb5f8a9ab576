/** Builds the `DiskLog` of a partition: loads it from its directory, or creates that directory. */
import type { FileSystem, Logger, Random } from '@kavka/kernel'
import { topicPartitionName } from '@kavka/protocol'
import type { TopicPartition, Uuid } from '@kavka/protocol'
import { leavingDirectoryName } from '../files/log-directory-names.ts'
import { formatPartitionMetadata, PARTITION_METADATA_FILE } from '../files/partition-metadata.ts'
import { NO_CHECKPOINTS } from '../files/log-checkpoints.ts'
import type { LogCheckpoints } from '../files/log-checkpoints.ts'
import { isNodeDirectory } from './found-logs.ts'
import type { HeldLog } from './held-logs.ts'
import type { LogConfig } from '../log-config.ts'
import type { LogDirectoryStore } from './log-directory-store.ts'
import type { LogManagerOptions } from './log-manager-options.ts'
import { DiskLog } from '../log/disk-log.ts'
import type { LoadedLog } from '../log/recovery/loaded-log.ts'
import type { LoadOptions } from '../log/recovery/load-options.ts'
import { loadLog, loadLogAtOnce, newLog } from '../log/recovery/log-loader.ts'
import type { DiskLogOptions, DiskLogPorts } from '../log/log-state.ts'

interface LogFactoryDependencies {
  readonly fs: FileSystem
  readonly random: Random
  readonly logger: Logger
  readonly ports: ReadonlyMap<LogDirectoryStore, DiskLogPorts>
}

type Options = Pick<LogManagerOptions, 'configOf' | 'producerIdExpirationMs'>

type OwnLogOptions = Pick<DiskLogOptions, 'topicPartition' | 'topicId' | 'config' | 'checkpoints'>

export class LogFactory {
  readonly #options: Options
  readonly #dependencies: LogFactoryDependencies
  readonly #fs: FileSystem
  readonly #ports: ReadonlyMap<LogDirectoryStore, DiskLogPorts>
  /** The options of the logs that await recovery. Such a log does not change, so they stay valid. */
  readonly #unrecovered = new WeakMap<DiskLog, LoadOptions>()

  constructor(options: Options, dependencies: LogFactoryDependencies) {
    this.#options = options
    this.#dependencies = dependencies
    this.#fs = dependencies.fs
    this.#ports = dependencies.ports
  }

  /** Loads the log in `directory`. */
  async load(
    store: LogDirectoryStore,
    topicId: Uuid,
    saved: TopicPartition & LogCheckpoints,
    directory: string,
    lastRun: Pick<LoadOptions, 'shutdown' | 'isEpochStartCurrent' | 'isLogStartLost'> = {
      shutdown: 'unclean',
      isEpochStartCurrent: false,
      isLogStartLost: false,
    },
  ): Promise<DiskLog> {
    const { topic, partition } = saved
    const topicPartition = { topic, partition }
    const config = this.#options.configOf(topic)
    const { indexIntervalBytes } = config
    const name = topicPartitionName(topicPartition)
    const incompleteEndOffset = store.journal.incompleteEndOffset({ topicId, name })
    const options = { ...saved, ...lastRun, directory, partition: name, indexIntervalBytes, incompleteEndOffset }
    const loading = { ...options, topicPartition, topicId }
    return this.#fromLoaded(store, loading, config, await loadLog(loading, this.#ports.get(store)!))
  }

  /** Returns the replacement of an abandoned log that awaited recovery. */
  reload({ log, store }: HeldLog): DiskLog {
    const first = this.#unrecovered.get(log)!
    // The first attempt has changed derived files, so they cannot be trusted as after a clean shutdown.
    const shutdown = first.shutdown === 'clean' ? 'killed' : first.shutdown
    const options = { ...first, directory: log.directory, topicId: log.topicId, shutdown } as const
    return this.#fromLoaded(store, options, log.config, loadLogAtOnce(options, this.#ports.get(store)!))
  }

  /** Returns why an existing directory cannot hold a new log, or null if it can. */
  conflictAt(directory: string, store: LogDirectoryStore): string | null {
    const other = [...store.logs].find((log) => log.directory.toLowerCase() === directory.toLowerCase())
    if (other !== undefined)
      return `this file system ignores case, and ${other.directory} holds another topic. Use a different topic name`
    if (!this.#fs.isDirectory(directory)) return `${directory} is not a directory. Move it away`
    return isNodeDirectory(directory, this.#fs) ? `${directory} belongs to a node` : null
  }

  /** `highWatermark` is set if the log replaces one whose directory has disappeared. */
  create(
    store: LogDirectoryStore,
    topicPartition: TopicPartition,
    topicId: Uuid,
    config: LogConfig,
  ): { log: DiskLog; highWatermark?: number } {
    const partition = topicPartitionName(topicPartition)
    const directory = `${store.directory.path}/${partition}`
    store.forgetDeparted(partition)
    store.journal.revoke({ topicId, name: partition })
    this.#createDirectory(store, topicPartition)
    this.#fs.writeFile(`${directory}/${PARTITION_METADATA_FILE}`, formatPartitionMetadata(topicId))
    const { indexIntervalBytes } = config
    const made = newLog({ directory, partition, indexIntervalBytes }, this.#ports.get(store)!)
    const own = { topicPartition, topicId, config, checkpoints: NO_CHECKPOINTS }
    const missingEndOffset = store.takeVanishedHighWatermark(partition, topicId)
    if (missingEndOffset === 0) return { log: this.#newDiskLog(store, own, made, directory) }
    const incomplete = { ...made, corruption: { places: [], missingEndOffset } }
    return { log: this.#newDiskLog(store, own, incomplete, directory), highWatermark: missingEndOffset }
  }

  /** Only the startup can load a log, so a log that has appeared since then becomes a stray log. */
  #createDirectory(store: LogDirectoryStore, topicPartition: TopicPartition): void {
    const partition = topicPartitionName(topicPartition)
    const directory = `${store.directory.path}/${partition}`
    if (this.#fs.exists(directory)) {
      if (this.#fs.list(directory).length === 0) return
      const path = this.strayPath(store, topicPartition)
      this.#fs.rename(directory, path)
      // Otherwise a power failure could give the old directory its name back.
      this.#fs.syncDirectory(store.directory.path)
      this.#dependencies.logger.warn(
        { event: 'existing-directory-kept', partition, path },
        `Cannot create partition ${partition} in ${directory}, because that directory appeared while the node was running. Renamed it to ${path} and created an empty log. See "Recover stray partitions" in docs/diagnose/recovery.md`,
      )
    }
    this.#fs.createDirectory(directory)
  }

  strayPath(store: LogDirectoryStore, topicPartition: TopicPartition): string {
    const id = Buffer.from(this.#dependencies.random.bytes(16)).toString('hex')
    return `${store.directory.path}/${leavingDirectoryName(topicPartition, id, 'stray')}`
  }

  #newDiskLog(store: LogDirectoryStore, own: OwnLogOptions, loaded: LoadedLog, directory: string): DiskLog {
    const { producerIdExpirationMs } = this.#options
    const jitter = this.#dependencies.random.unit()
    return new DiskLog({ ...own, directory, producerIdExpirationMs, jitter }, loaded, this.#ports.get(store)!)
  }

  #fromLoaded(store: LogDirectoryStore, options: LoadOptions, config: LogConfig, loaded: LoadedLog): DiskLog {
    const { topicPartition, topicId, directory } = options
    const log = this.#newDiskLog(store, { topicPartition, topicId, config, checkpoints: options }, loaded, directory)
    if (log.awaitsRecovery) this.#unrecovered.set(log, options)
    return log
  }
}
