/** A LogManager with an in-memory disk and a virtual clock, for tests. */
import { seededRandom, silentLogger } from '@kavka/kernel'
import type { FileSystem, Logger, Random, Scheduler } from '@kavka/kernel'
import type { NodeId, TopicPartition, Uuid } from '@kavka/protocol'
import { MemoryFileSystem, VirtualScheduler, topicDefaults } from '@kavka/testkit'
import type { LogConfig } from '../log-config.ts'
import { LogManager } from '../manager/log-manager.ts'
import { logManagerDefaults } from '../manager/log-manager-options.ts'
import type { LogManagerOptions } from '../manager/log-manager-options.ts'
import type { DiskLog } from '../log/disk-log.ts'
import { DiskAccountants } from '../space/disk-accountant.ts'

export const PARTITION: TopicPartition = { topic: 'golden', partition: 0 }
export const TOPIC_ID = 'ASNFZ4mrze_-3LqYdlQyEA' as Uuid
export const LOG_DIR = '/data'

export interface LogFixtureOptions {
  readonly config?: Partial<LogConfig>
  readonly manager?: Partial<LogManagerOptions>
  readonly wallMsAtStart?: number
  readonly logger?: Logger
  readonly seed?: number
  readonly capacityBytes?: number
  /** By default, even seeds have direct reads. */
  readonly hasDirectReads?: boolean
  /** By default, every third seed has a Windows drive. */
  readonly isWindowsDrive?: boolean
}

/** With most seeds, a single log uses a small journal, which fills up and leaves some writes to the log. */
export function journalForSeed(seed: number): LogManagerOptions['journal'] {
  const { journal } = logManagerDefaults
  if (seed % 7 < 2) return journal
  const slowDisk = {
    syncMs: seed % 3,
    excessMs: 0,
    writeBytesMax: 600,
    backlogBytes: 500,
    backloggedWriteBytesMax: 300,
  }
  return { ...journal, fileBytes: 2_048, filesMax: seed % 7, writeBytesMax: 700, slowDisk, soleWritesMax: Infinity }
}

export class LogFixture {
  readonly fs: MemoryFileSystem
  readonly scheduler: VirtualScheduler
  readonly random: Random
  /** Those of the current process. */
  accountants = new DiskAccountants()
  readonly #options: LogFixtureOptions
  #processId = 1
  #bootCount = 1
  /** The current process's view of the disk. */
  #disk: FileSystem | null = null
  #manager: LogManager | null = null

  constructor(options: LogFixtureOptions = {}) {
    this.#options = options
    this.scheduler = new VirtualScheduler({ wallMsAtStart: options.wallMsAtStart ?? 1_700_000_500_000 })
    this.fs = new MemoryFileSystem(
      {
        syncDelayMs: 1,
        capacityBytes: options.capacityBytes ?? 2 ** 40,
        hasDirectReads: options.hasDirectReads ?? (options.seed ?? 1) % 2 === 0,
        isWindowsDrive: options.isWindowsDrive ?? (options.seed ?? 1) % 3 === 0,
      },
      { scheduler: this.scheduler },
    )
    this.random = seededRandom(options.seed ?? 1)
  }

  get config(): LogConfig {
    return { ...topicDefaults, ...this.#options.config }
  }

  get manager(): LogManager {
    if (this.#manager === null) throw new Error('not open')
    return this.#manager
  }

  get managerOptions(): LogManagerOptions {
    return {
      ...logManagerDefaults,
      logDirs: [LOG_DIR],
      clusterId: 'test-cluster',
      nodeId: 1 as NodeId,
      reserveUnitBytes: 1_024,
      configOf: () => this.config,
      cleaner: () => ({ ...logManagerDefaults.cleaner(), isEnabled: true }),
      ...this.#options.manager,
    }
  }

  /** Advances the clock if startup waits for syncs. */
  async tryOpen(): ReturnType<typeof LogManager.open> {
    const { random } = this
    const id = this.#processId
    const scheduler = this.#livingScheduler(id)
    this.#disk ??= this.#livingDisk(id)
    const fs = this.#disk
    const incarnation = (other: number): string | null => (other === id ? 'now' : null)
    const processes = { id, host: 'test', bootId: `boot-${this.#bootCount}`, incarnation }
    const { logger = silentLogger } = this.#options
    const accountants = (this.accountants = new DiskAccountants())
    const opening = LogManager.open(this.managerOptions, { fs, scheduler, random, logger, processes, accountants })
    let isSettled = false
    void Promise.allSettled([opening]).then(() => (isSettled = true))
    await this.scheduler.runUntil(() => isSettled)
    return opening
  }

  /** Returns a scheduler whose callbacks do not run after the process has died. */
  #livingScheduler(processId: number): Scheduler {
    const { scheduler } = this
    const whileAlive = (callback: () => void) => () => {
      if (processId === this.#processId) callback()
    }
    return {
      wallMs: () => scheduler.wallMs(),
      monotonicMs: () => scheduler.monotonicMs(),
      after: (delayMs, callback) => scheduler.after(delayMs, whileAlive(callback)),
      soon: (callback) => scheduler.soon(whileAlive(callback)),
    }
  }

  /** Returns a file system whose operations fail after the process has died. */
  #livingDisk(processId: number): FileSystem {
    const isAlive = (): boolean => processId === this.#processId
    return new Proxy(this.fs, {
      get: (fs, name) => {
        const member = Reflect.get(fs, name) as unknown
        if (typeof member !== 'function') return member
        return (...parameters: unknown[]) => {
          if (!isAlive()) throw Object.assign(new Error(`EIO: the process is dead, ${String(name)}`), { code: 'EIO' })
          return member.apply(fs, parameters) as unknown
        }
      },
    })
  }

  async open(): Promise<LogManager> {
    const opened = await this.tryOpen()
    if (!opened.ok) throw new Error(opened.error.message)
    this.#manager = opened.value
    return opened.value
  }

  /** Returns the fixture's log, creating it if necessary. */
  async log(): Promise<DiskLog> {
    if (this.#manager === null) await this.open()
    const created = this.manager.getOrCreate(PARTITION, TOPIC_ID, this.config)
    if (!created.ok) throw new Error(created.error.message)
    const log = created.value as DiskLog
    // Allows tombstone removal, as the leader of a single-replica partition does.
    const allowRemoval = (): void => log.cleaner.allowRemovalBelow(log.cleaner.cleanedEndOffset ?? 0)
    log.cleaner.onCleaned(allowRemoval)
    allowRemoval()
    return log
  }

  /** Applies retention to all logs synchronously, without time slices. */
  applyRetention(): void {
    for (const log of this.manager.logs()) while ((log as DiskLog).applyRetention().length > 0);
  }

  /** Waits for the current writes and syncs. */
  async settle(): Promise<void> {
    await this.scheduler.advance(20)
  }

  /** Advances the clock while closing, because syncs take time. */
  async close(brokerEpoch = 7): Promise<void> {
    let isClosed = false
    const closing = this.manager.close(brokerEpoch).then(() => {
      isClosed = true
    })
    await this.scheduler.runUntil(() => isClosed)
    await closing
    this.#manager = null
  }

  /** Simulates kill -9. The page cache survives, and the next open is a new process. */
  kill(): void {
    this.fs.abandonOpenFiles()
    this.#died()
  }

  /** Simulates a power failure. The next open is a new process. */
  crash(random?: Random): void {
    if (random === undefined) this.fs.crash()
    else this.fs.crash(random)
    this.#bootCount++
    this.#died()
  }

  #died(): void {
    this.#processId++
    this.#manager = null
    this.#disk = null
  }
}
