/**
 * The production KeyValueStore: LevelDB through `level`, with every write synced. Keys are ASCII, so byte order equals
 * text order.
 */
import { existsSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { nodeFileSystem, restrictDirectory, silentLogger } from '@kavka/kernel'
import type { FileSystem, KeyValueStore, KeyValueWrite, Logger, Scheduler, TimerHandle } from '@kavka/kernel'
import { Level } from 'level'
import { DurableNames } from './files/durable-names.ts'
import { PositionRecorder } from './level-check/position-recorder.ts'
import { storeCorruption } from './level-check/store-corruption.ts'
import { recordTables, replacedTable } from './level-check/table-checksums.ts'
import { isInTables, logNameOf, readPosition, shortfall } from './level-check/write-position.ts'

/** The files of a store are corrupt or incomplete. The message is meant for the operator. */
export class CorruptStoreError extends Error {
  override readonly name = 'CorruptStoreError'
}

/** A file in the store's directory. A second file, beside the directory, has this name as its extension. */
const POSITION_FILE = 'write-position'
/** An idle store must notice the loss of its log before a crash loses the copy in memory too. */
const LOG_CHECK_INTERVAL_MS = 1_000

type NamesFileSystem = Pick<FileSystem, 'list' | 'syncDirectoryInBackground'>

export interface LevelStoreOptions {
  readonly fs?: NamesFileSystem
  /**
   * Given by the node that owns the store. The store then reports a directory that was replaced with an older copy, and
   * checks its log while it is idle. A command that opens a store, which may be a backup, creates no file beside it.
   */
  readonly owner?: { readonly logger: Logger; readonly scheduler: Scheduler } | undefined
}

/** On Node.js, `level` is `classic-level`. Its types omit the methods that browsers lack. */
interface Compactable {
  compactRange(start: string, end: string): Promise<void>
}

/** The file that LevelDB appends to. */
interface ActiveLog {
  readonly logNumber: number
  readonly inode: number
  readonly sizeBytes: number
}

type Batch = Array<
  | { readonly type: 'put'; readonly key: string; readonly value: Uint8Array }
  | { readonly type: 'del'; readonly key: string }
>

export class LevelStore implements KeyValueStore {
  readonly #level: Level<string, Uint8Array>
  readonly #directory: string
  readonly #names: DurableNames
  readonly #recorder: PositionRecorder
  readonly #logger: Logger
  /** As it was after the last successful write. It is durable up to its size. */
  #log: ActiveLog = { logNumber: 0, inode: 0, sizeBytes: 0 }
  #timer: TimerHandle | null = null
  /** Set if the log is lost and could not be saved. All later writes fail with it. */
  #loss: CorruptStoreError | null = null
  /** Writes are serialized, because a range deletion must see the keys of earlier writes. */
  #lastWrite: Promise<unknown> = Promise.resolve()

  private constructor(
    level: Level<string, Uint8Array>,
    directory: string,
    recorder: PositionRecorder,
    { fs = nodeFileSystem, owner }: LevelStoreOptions,
  ) {
    this.#level = level
    this.#directory = directory
    this.#names = new DurableNames(directory, { fs })
    this.#recorder = recorder
    this.#logger = owner?.logger ?? silentLogger
  }

  /**
   * Opens the store in `directory` and creates it if it is missing. Throws, and changes nothing, if the store is
   * corrupt or lacks earlier writes. If another process has it open, throws a `level` error whose `cause.code` is
   * `LEVEL_LOCKED`.
   */
  static async open(directory: string, options: LevelStoreOptions = {}): Promise<LevelStore> {
    const { owner } = options
    await verify(directory)
    const outside = owner === undefined ? [] : [`${directory}.${POSITION_FILE}`]
    // A new store numbers its logs from the beginning, so the position of its predecessor must be gone first.
    if (!existsSync(join(directory, 'CURRENT'))) await new PositionRecorder(directory, outside).sync()
    else if (owner !== undefined) await reportOlderCopy(directory, outside[0]!, owner.logger)
    // A new or restored store reuses the table numbers of its predecessor.
    await recordTables(directory)
    await restrictDirectory(directory)
    const level = new Level<string, Uint8Array>(directory, { keyEncoding: 'utf8', valueEncoding: 'view' })
    try {
      await level.open()
    } catch (error) {
      const cause = corruptionIn(error)
      throw cause === null
        ? error
        : new CorruptStoreError(`${directory} is corrupt: ${cause.message}`, { cause: error })
    }
    const recorder = new PositionRecorder(directory, [join(directory, POSITION_FILE), ...outside])
    const store = new LevelStore(level, directory, recorder, options)
    await store.#notePosition()
    await recorder.sync()
    await recordTables(directory)
    if (owner !== undefined) store.#watchLog(owner.scheduler)
    return store
  }

  async get(key: string): Promise<Uint8Array | null> {
    const value: Uint8Array | undefined = await this.#level.get(key)
    return value ?? null
  }

  async range(from: string, to: string): Promise<ReadonlyArray<readonly [string, Uint8Array]>> {
    if (from >= to) return []
    return await this.#level.iterator({ gte: from, lt: to }).all()
  }

  write(writes: readonly KeyValueWrite[]): Promise<void> {
    return this.#enqueue(() => this.#apply(writes))
  }

  async close(): Promise<void> {
    this.#timer?.cancel()
    await this.#checkLog()
    await this.#recorder.sync()
    await this.#level.close()
    if (this.#loss === null && this.#recorder.isInPlace) await recordTables(this.#directory)
  }

  #enqueue(task: () => Promise<void>): Promise<void> {
    const done = this.#lastWrite.then(task)
    this.#lastWrite = done.catch(() => {})
    return done
  }

  async #apply(writes: readonly KeyValueWrite[]): Promise<void> {
    // A write would extend a truncated log to its former size, and so hide the truncation.
    await this.#rescueLog()
    const batch: Batch = []
    for (const write of writes) {
      if (write.kind === 'put') batch.push({ type: 'put', key: write.key, value: write.value })
      else if (write.kind === 'delete') batch.push({ type: 'del', key: write.key })
      else await this.#deleteRange(batch, write.from, write.to)
    }
    // With `sync`, LevelDB syncs its log before the promise resolves.
    await this.#level.batch(batch, { sync: true })
    await this.#notePosition()
  }

  /** Call only when everything in the logs is synced. */
  async #notePosition(): Promise<void> {
    const names = await this.#names.sync()
    const newest = Math.max(...names.map((name) => Number(/^(\d+)\.log$/.exec(name)?.[1] ?? 0)))
    const log = newest > this.#log.logNumber ? this.#statLog(newest) : this.#intactLog()
    if (log === null) return this.#rescueLog()
    this.#log = log
    this.#recorder.advance(log)
  }

  #statLog(logNumber: number): ActiveLog | null {
    const found = statSync(join(this.#directory, logNameOf(logNumber)), { throwIfNoEntry: false })
    return found === undefined ? null : { logNumber, inode: found.ino, sizeBytes: found.size }
  }

  #intactLog(): ActiveLog | null {
    const log = this.#statLog(this.#log.logNumber)
    return log?.inode === this.#log.inode && log.sizeBytes >= this.#log.sizeBytes ? log : null
  }

  #watchLog(scheduler: Scheduler): void {
    this.#timer = scheduler.after(LOG_CHECK_INTERVAL_MS, () => {
      this.#watchLog(scheduler)
      void this.#checkLog()
    })
  }

  /** A failure needs no report here. The next write repeats it, and the next `open` finds the log incomplete. */
  #checkLog(): Promise<void> {
    return this.#enqueue(() => this.#rescueLog()).catch(() => {})
  }

  /** LevelDB has the content of its active log in memory. If another program has changed the file, this saves it. */
  async #rescueLog(): Promise<void> {
    if (this.#loss !== null) throw this.#loss
    // After a failed write, LevelDB itself may have retired the log.
    if (this.#intactLog() !== null || (await isInTables(this.#directory, this.#log.logNumber))) return
    // A compaction would overwrite and delete the files of the other directory.
    if (!this.#recorder.isInPlace) throw new Error(`${this.#directory} is no longer the directory that was opened`)
    const path = join(this.#directory, logNameOf(this.#log.logNumber))
    // Any compaction starts by moving the memory into a table. It reports no error, so the manifest must confirm it.
    await (this.#level as unknown as Compactable).compactRange('', '')
    if (!(await isInTables(this.#directory, this.#log.logNumber))) {
      this.#loss = new CorruptStoreError(
        `${path} was removed or changed by another program, and could not be written again`,
      )
      throw this.#loss
    }
    this.#logger.error(
      { event: 'metadata-file-rewritten', path },
      `${path} was removed or changed by another program. Its content was written again from memory, and nothing is lost. Exclude ${this.#directory} from clean-up jobs`,
    )
    await this.#notePosition()
  }

  /**
   * Adds deletions for the stored keys in the range, and for the keys in the range that this batch has already written.
   */
  async #deleteRange(batch: Batch, from: string, to: string): Promise<void> {
    if (from >= to) return
    const stored = await this.#level.keys({ gte: from, lt: to }).all()
    const added = batch.map(({ key }) => key).filter((key) => key >= from && key < to)
    for (const key of new Set([...stored, ...added])) batch.push({ type: 'del', key })
  }
}

async function verify(directory: string): Promise<void> {
  // The position is read first, because another process may be writing to the store.
  const positionFile = join(directory, POSITION_FILE)
  const position = await readPosition(positionFile)
  const corruption = await storeCorruption(directory)
  if (corruption !== null)
    throw new CorruptStoreError(
      `${directory} is corrupt: ${corruption.file} has ${corruption.reason} at byte ${corruption.at}`,
    )
  const replaced = await replacedTable(directory)
  if (replaced !== null) throw new CorruptStoreError(`${directory} is corrupt: ${replaced}`)
  const problem = position && (await shortfall(directory, position))
  if (problem !== null)
    throw new CorruptStoreError(`${directory} lacks metadata that was written according to ${positionFile}: ${problem}`)
}

/** The operator may restore a backup, which brings its own position file. Only the file outside can tell. */
async function reportOlderCopy(directory: string, positionFile: string, logger: Logger): Promise<void> {
  const position = await readPosition(positionFile)
  const problem = position && (await shortfall(directory, position))
  if (problem === null) return
  logger.error(
    { event: 'metadata-log-restored', path: directory },
    `${directory} is not the metadata log that this node last wrote according to ${positionFile}: ${problem}. This is expected after a restore from a backup. ` +
      'Later changes to topics, settings, users and ACLs are lost, unless another controller has them',
  )
}

/** Returns the cause of a `level` error if it reports corruption. */
function corruptionIn(error: unknown): { readonly message: string } | null {
  const { cause } = error as { readonly cause?: { readonly code?: string; readonly message: string } }
  return cause?.code === 'LEVEL_CORRUPTION' ? cause : null
}
