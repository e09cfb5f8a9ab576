import { open, readdir, rename, stat, unlink } from 'node:fs/promises'
import { dirname, join, posix, resolve } from 'node:path'
import { isObjectKey, PRIVATE_FILE_MODE, restrictDirectory } from '@kavka/kernel'
import type { ObjectPage, ObjectRange, Random, Scheduler, StoredObject } from '@kavka/kernel'
import { codeOf, messageOf, StoreFailure } from '../backend.ts'
import type { Backend } from '../backend.ts'
import { directoriesUpTo, ignoring, makeDirectories, MISSING, pruneDirectories, syncDirectory } from './directories.ts'
import { OperationSlots } from './operation-slots.ts'
import { walkKeys } from './walk-keys.ts'

interface DirectoryOptions {
  readonly path: string
  readonly timeoutMs: number
  readonly pageSize: number
}

/**
 * Temporary files are in the root and are named `.tmp-RANDOM~DIRECTORY~…`. After a crash, the name identifies the
 * directories that were created for the object.
 */
const TEMPORARY = '.tmp-'
/** Kavka's entries in the root: tiered data and backups, bucket markers, probes and temporary files. */
const OWN_NAMES = /^(v1|markers|probe|\.tmp-.+)$/
/** A temporary file of this age is abandoned. If its writer still runs, the rename fails and so does the put. */
const ABANDONED_MS = 3_600_000
const KEYS_PER_OPERATION = 64
const RENAME_ATTEMPTS = 8

/** Stores each object as a file. Several processes can share the directory, also over a network mount. */
export class DirectoryBackend implements Backend {
  readonly #root: string
  readonly #pageSize: number
  readonly #scheduler: Scheduler
  readonly #random: Random
  readonly #slots: OperationSlots
  #hasSeenRoot = false
  #isRootDurable = false
  #nextSweepMs = -Infinity

  constructor(options: DirectoryOptions, { scheduler, random }: { scheduler: Scheduler; random: Random }) {
    this.#root = resolve(options.path)
    this.#pageSize = options.pageSize
    this.#scheduler = scheduler
    this.#random = random
    const slots = Number(process.env['UV_THREADPOOL_SIZE']) >= 16 ? 4 : 2
    this.#slots = new OperationSlots(slots, options.timeoutMs, scheduler)
  }

  put(key: string, parts: readonly Uint8Array[]): Promise<void> {
    return this.#run(async () => {
      await this.#createRoot()
      await this.#sweep()
      const path = join(this.#root, key)
      const unique = Buffer.from(this.#random.bytes(12)).toString('hex')
      const temporary = join(this.#root, [TEMPORARY + unique, ...key.split('/').slice(0, -1)].join('~').slice(0, 255))
      try {
        await writeDurably(temporary, parts)
        await this.#moveIntoPlace(temporary, path)
      } catch (error) {
        await pruneDirectories(dirname(path), this.#root)
        await unlink(temporary).catch(() => {})
        throw error
      }
      // Another process may have created a parent directory without having synced it yet.
      for (const directory of [...directoriesUpTo(dirname(path), this.#root), this.#root])
        await syncDirectory(directory)
    })
  }

  get(key: string, range: ObjectRange | undefined): Promise<Buffer> {
    return this.#run(async () => {
      const content = await ignoring([...MISSING, 'EISDIR'], readRange(join(this.#root, key), range))
      if (content === undefined) {
        const cause = (await this.#hasRoot()) ? 'the object does not exist' : 'the directory does not exist'
        throw new StoreFailure('not-found', cause)
      }
      this.#hasSeenRoot = true
      return content
    })
  }

  async delete(keys: readonly string[]): Promise<void> {
    for (let start = 0; start < keys.length; start += KEYS_PER_OPERATION) {
      const batch = keys.slice(start, start + KEYS_PER_OPERATION)
      await this.#run(async () => {
        if (!(await this.#hasRoot())) return
        await this.#sweep()
        for (const key of batch) await ignoring([...MISSING, 'EISDIR'], unlink(join(this.#root, key)))
        for (const directory of new Set(batch.map((key) => dirname(join(this.#root, key)))))
          await ignoring(MISSING, syncDirectory(await pruneDirectories(directory, this.#root)))
      })
    }
  }

  list(prefix: string, token: string | undefined): Promise<ObjectPage> {
    return this.#run(async () => {
      const objects: StoredObject[] = []
      if (!(await this.#hasRoot())) return { objects, next: undefined }
      for await (const key of walkKeys(this.#root, prefix, token ?? '')) {
        if (objects.length === this.#pageSize) return { objects, next: objects.at(-1)!.key }
        const stats = await ignoring(MISSING, stat(join(this.#root, key)))
        if (stats !== undefined) objects.push({ key, size: stats.size, modifiedMs: Math.floor(stats.mtimeMs) })
      }
      return { objects, next: undefined }
    })
  }

  close(): void {
    this.#slots.close()
  }

  async #run<T>(operation: () => Promise<T>): Promise<T> {
    try {
      return await this.#slots.run(operation)
    } catch (error) {
      throw error instanceof StoreFailure ? error : failureOfFile(error)
    }
  }

  /** A root that disappears was probably unmounted. Its objects are not lost, and new ones must not go elsewhere. */
  async #hasRoot(): Promise<boolean> {
    const wasSeen = this.#hasSeenRoot
    const stats = await ignoring(['ENOENT'], stat(this.#root))
    if (stats === undefined && wasSeen)
      throw new StoreFailure('unavailable', `the directory ${this.#root} has disappeared. Check that it is mounted`)
    if (stats?.isDirectory() === false)
      throw new StoreFailure('misconfigured', `${this.#root} is not a directory. Check kavka.bucket.url`)
    this.#hasSeenRoot ||= stats !== undefined
    return stats !== undefined
  }

  async #createRoot(): Promise<void> {
    if (!(await this.#hasRoot())) await makeDirectories(this.#root)
    this.#hasSeenRoot = true
    if (this.#isRootDurable) return
    await restrictDirectory(this.#root, OWN_NAMES)
    // A parent that this user cannot read was not created by a node.
    for (const directory of directoriesUpTo(this.#root))
      await ignoring(['EACCES', 'EPERM', 'EROFS'], syncDirectory(dirname(directory)))
    this.#isRootDurable = true
  }

  /** A concurrent delete can prune the target directory between its creation and the rename. */
  async #moveIntoPlace(temporary: string, path: string): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      try {
        await makeDirectories(dirname(path), this.#root)
        return await rename(temporary, path)
      } catch (error) {
        if (codeOf(error) !== 'ENOENT' || attempt === RENAME_ATTEMPTS) throw error
      }
    }
  }

  /** Removes the leftovers of crashed writers. Only writes sweep, so that a reader never modifies the directory. */
  async #sweep(): Promise<void> {
    if (this.#scheduler.monotonicMs() < this.#nextSweepMs) return
    this.#nextSweepMs = this.#scheduler.monotonicMs() + ABANDONED_MS
    for (const name of (await readdir(this.#root)).filter((entry) => entry.startsWith(TEMPORARY))) {
      const stats = await ignoring(MISSING, stat(join(this.#root, name)))
      if (stats === undefined || this.#scheduler.wallMs() - stats.mtimeMs < ABANDONED_MS) continue
      const directory = posix.join(...name.split('~').slice(1))
      if (isObjectKey(directory)) await pruneDirectories(join(this.#root, directory), this.#root)
      await ignoring([...MISSING, 'EACCES', 'EPERM'], unlink(join(this.#root, name)))
    }
  }
}

async function writeDurably(path: string, parts: readonly Uint8Array[]): Promise<void> {
  const size = parts.reduce((sum, part) => sum + part.length, 0)
  const file = await open(path, 'wx', PRIVATE_FILE_MODE)
  try {
    // Node.js continues a short write by itself. It returns a short count only if the continuation fails.
    const written = size === 0 ? 0 : (await file.writev(parts.filter((part) => part.length > 0))).bytesWritten
    if (written !== size)
      throw new StoreFailure('unavailable', `only ${written} of ${size} bytes were written. Check the free space`)
    await file.sync()
  } finally {
    await file.close()
  }
}

/** Resolves with undefined for a directory. */
async function readRange(path: string, range: ObjectRange | undefined): Promise<Buffer | undefined> {
  const file = await open(path, 'r')
  try {
    const stats = await file.stat()
    if (!stats.isFile()) return undefined
    const { position, length } = range ?? { position: 0, length: stats.size }
    const sizeBytes = Math.max(0, Math.min(length, stats.size - position))
    const content = range?.allocate?.(sizeBytes) ?? Buffer.allocUnsafe(sizeBytes)
    for (let filled = 0; filled < content.length;) {
      const { bytesRead } = await file.read(content, filled, content.length - filled, position + filled)
      if (bytesRead === 0) throw new StoreFailure('unavailable', 'the file was truncated during the read')
      filled += bytesRead
    }
    return content
  } finally {
    await file.close()
  }
}

function failureOfFile(error: unknown): StoreFailure {
  const [code, message] = [codeOf(error), messageOf(error)]
  if (['EACCES', 'EPERM', 'EROFS'].includes(code))
    return new StoreFailure(
      'denied',
      `${message}. Check the owner, mode and mount options of the directory`,
      'permission',
    )
  if (['ENOTDIR', 'EISDIR', 'ELOOP', 'ENAMETOOLONG', 'EXDEV'].includes(code))
    return new StoreFailure('misconfigured', `${message}. Check kavka.bucket.url`)
  return new StoreFailure('unavailable', message)
}
