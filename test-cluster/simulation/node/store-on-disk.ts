/**
 * Makes the simulated metadata store take the disk space that LevelDB takes, and fail as LevelDB does without it. The
 * files contain only zeros, and no name ends in `.log`, because the checks would take such a file for a segment.
 */
import { isDiskError } from '@kavka/kernel'
import type { KeyValueStore, KeyValueWrite } from '@kavka/kernel'
import type { MemoryFileSystem } from '@kavka/testkit'

const OWN_FILE = /^(\d+\.(wal|ldb|dbtmp)|MANIFEST-\d+)$/
/** LevelDB's default `writeBufferSize`. */
const LOG_BYTES_MAX = 4 * 2 ** 20
const RECORD_HEADER_BYTES = 19
const MANIFEST_BYTES = 100

export class StoreOnDisk implements KeyValueStore {
  readonly #store: KeyValueStore
  readonly #disk: MemoryFileSystem
  readonly #directory: string
  #logPath = ''
  /** The log ends in a partial record after a failed write, so only a new handle can write again. */
  #failure: Error | null = null
  #lastWrite: Promise<unknown> = Promise.resolve()

  private constructor(store: KeyValueStore, disk: MemoryFileSystem, directory: string) {
    this.#store = store
    this.#disk = disk
    this.#directory = directory
  }

  /** `store` outlives the handle, so that the same process can open it again. */
  static async open(store: KeyValueStore, disk: MemoryFileSystem, directory: string): Promise<StoreOnDisk> {
    const opened = new StoreOnDisk(store, disk, directory)
    try {
      opened.#startLog()
    } catch (error) {
      const cause = levelErrorOf(error)
      throw Object.assign(new Error('Database failed to open', { cause }), { code: 'LEVEL_DATABASE_NOT_OPEN' })
    }
    return opened
  }

  get(key: string): Promise<Uint8Array | null> {
    return this.#store.get(key)
  }

  range(from: string, to: string): ReturnType<KeyValueStore['range']> {
    return this.#store.range(from, to)
  }

  write(writes: readonly KeyValueWrite[]): Promise<void> {
    try {
      if (this.#failure === null) this.#append(writes)
    } catch (error) {
      this.#failure = levelErrorOf(error)
    }
    if (this.#failure !== null) return Promise.reject(this.#failure)
    const written = this.#store.write(writes)
    this.#lastWrite = written.catch(() => {})
    return written
  }

  async close(): Promise<void> {
    await this.#lastWrite
  }

  #append(writes: readonly KeyValueWrite[]): void {
    if (this.#disk.sizeBytes(this.#logPath) > LOG_BYTES_MAX) this.#startLog()
    let bytes = RECORD_HEADER_BYTES
    for (const write of writes)
      bytes += write.kind === 'put' ? write.key.length + write.value.length : RECORD_HEADER_BYTES
    this.#extend(this.#logPath, 'read-write', bytes)
  }

  /** Turns the log into a table. The old files are removed only after the new ones are complete. */
  #startLog(): void {
    const disk = this.#disk
    const directory = this.#directory
    const old = disk.list(directory).filter((name) => OWN_FILE.test(name))
    const number = 1 + Math.max(0, ...old.map((name) => Number(/\d+/.exec(name)![0])))
    const logs = old.filter((name) => name.endsWith('.wal'))
    const tableBytes = logs.reduce((sum, name) => sum + disk.sizeBytes(`${directory}/${name}`), 0)
    const files = [
      [`${number}.ldb`, tableBytes],
      [`${number}.wal`, 0],
      [`MANIFEST-${number}`, MANIFEST_BYTES],
      [`${number}.dbtmp`, 1],
    ] as const
    try {
      for (const [name, bytes] of files) this.#extend(`${directory}/${name}`, 'create', bytes)
    } catch (error) {
      for (const [name] of files) if (disk.exists(`${directory}/${name}`)) disk.removeFile(`${directory}/${name}`)
      throw error
    }
    // Compaction keeps the number of tables small.
    const tables = old.filter((name) => name.endsWith('.ldb')).slice(-3)
    for (const name of [...old, `${number}.dbtmp`]) if (!tables.includes(name)) disk.removeFile(`${directory}/${name}`)
    disk.syncDirectory(directory)
    this.#logPath = `${directory}/${number}.wal`
  }

  #extend(path: string, mode: 'create' | 'read-write', bytes: number): void {
    const file = this.#disk.open(path, mode)
    try {
      file.writevSync([Buffer.alloc(bytes)], file.sizeBytes())
      file.syncSync()
    } finally {
      file.close()
    }
  }
}

function levelErrorOf(error: unknown): Error {
  if (!isDiskError(error)) throw error
  const reason = error.code === 'ENOSPC' ? 'No space left on device' : error.message
  return Object.assign(new Error(`IO error: ${error.path}: ${reason}`), { code: 'LEVEL_IO_ERROR' })
}
