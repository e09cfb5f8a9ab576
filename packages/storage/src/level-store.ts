/**
 * The production KeyValueStore: LevelDB through `level`, with every write synced. Keys are ASCII, so byte order equals
 * text order.
 */
import { chmod, readdir, stat } from 'node:fs/promises'
import { isDiskError, nodeFileSystem } from '@kavka/kernel'
import type { FileSystem, KeyValueStore, KeyValueWrite } from '@kavka/kernel'
import { Level } from 'level'
import { DurableNames } from './files/durable-names.ts'
import { storeCorruption } from './level-check/store-corruption.ts'

/** The files of a store are corrupt. The message is meant for the operator. */
export class CorruptStoreError extends Error {
  override readonly name = 'CorruptStoreError'
}

type NamesFileSystem = Pick<FileSystem, 'list' | 'syncDirectoryInBackground'>

type Batch = Array<
  | { readonly type: 'put'; readonly key: string; readonly value: Uint8Array }
  | { readonly type: 'del'; readonly key: string }
>

export class LevelStore implements KeyValueStore {
  readonly #level: Level<string, Uint8Array>
  readonly #names: DurableNames
  /** Writes are serialized, because a range deletion must see the keys of earlier writes. */
  #lastWrite: Promise<unknown> = Promise.resolve()

  private constructor(level: Level<string, Uint8Array>, names: DurableNames) {
    this.#level = level
    this.#names = names
  }

  /**
   * Opens the store in `directory` and creates it if it is missing. Throws if the store is corrupt. If another process
   * has it open, throws a `level` error whose `cause.code` is `LEVEL_LOCKED`.
   */
  static async open(directory: string, fs: NamesFileSystem = nodeFileSystem): Promise<LevelStore> {
    const corruption = await storeCorruption(directory)
    if (corruption !== null)
      throw new CorruptStoreError(
        `${directory} is corrupt: ${corruption.file} has ${corruption.reason} at byte ${corruption.at}`,
      )
    await restrictIfNew(directory)
    const level = new Level<string, Uint8Array>(directory, { keyEncoding: 'utf8', valueEncoding: 'view' })
    try {
      await level.open()
    } catch (error) {
      const cause = corruptionIn(error)
      throw cause === null
        ? error
        : new CorruptStoreError(`${directory} is corrupt: ${cause.message}`, { cause: error })
    }
    const names = new DurableNames(directory, { fs })
    await names.sync()
    return new LevelStore(level, names)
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
    const written = this.#lastWrite.then(() => this.#apply(writes))
    this.#lastWrite = written.catch(() => {})
    return written
  }

  async close(): Promise<void> {
    await this.#lastWrite
    await this.#level.close()
  }

  async #apply(writes: readonly KeyValueWrite[]): Promise<void> {
    const batch: Batch = []
    for (const write of writes) {
      if (write.kind === 'put') batch.push({ type: 'put', key: write.key, value: write.value })
      else if (write.kind === 'delete') batch.push({ type: 'del', key: write.key })
      else await this.#deleteRange(batch, write.from, write.to)
    }
    // With `sync`, LevelDB syncs its log before the promise resolves.
    await this.#level.batch(batch, { sync: true })
    await this.#names.sync()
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

/** Returns the cause of a `level` error if it reports corruption. */
function corruptionIn(error: unknown): { readonly message: string } | null {
  const { cause } = error as { readonly cause?: { readonly code?: string; readonly message: string } }
  return cause?.code === 'LEVEL_CORRUPTION' ? cause : null
}

/** The metadata contains credentials. The group keeps its access, which containers with changing user IDs rely on. */
async function restrictIfNew(directory: string): Promise<void> {
  try {
    if ((await readdir(directory)).length === 0) await chmod(directory, (await stat(directory)).mode & 0o7770)
  } catch (error) {
    // Some file systems have no modes, and LevelDB reports a directory that it cannot use.
    if (!isDiskError(error)) throw error
  }
}
