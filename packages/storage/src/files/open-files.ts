/** A bounded cache of open segment files, so that thousands of partitions do not need thousands of descriptors. */
import { dirname } from 'node:path'
import { assert, isDiskError } from '@kavka/kernel'
import type { FileSystem } from '@kavka/kernel'
import { BadBlockFile } from './bad-block-file.ts'
import { missingFile } from './missing-file.ts'

interface OpenFile {
  readonly file: BadBlockFile
  /** The number of asynchronous operations in flight on this file. The file is closed only when it is unused. */
  users: number
  /** The file was renamed or deleted. It is closed when its last user releases it. */
  forgotten: boolean
  /** The reference bit of the clock eviction algorithm. Setting it is the only cost on the hot path. */
  wasUsed: boolean
}

export interface BorrowedFile {
  readonly file: BadBlockFile
  /** Call once, when the operation is over. */
  release(): void
}

export class OpenFiles {
  readonly #fs: FileSystem
  #openMax: number
  /** In eviction order. */
  readonly #open = new Map<string, OpenFile>()
  /**
   * The clock hand. Invariant: all entries of `#open` are ahead of it. A new iterator for each eviction would have to
   * skip the slots of all earlier evictions.
   */
  #hand: MapIterator<[string, OpenFile]> | null = null

  constructor(options: { readonly openFilesMax: number }, dependencies: { readonly fs: FileSystem }) {
    assert(options.openFilesMax >= 1, 'at least one file must be open at a time')
    this.#openMax = options.openFilesMax
    this.#fs = dependencies.fs
  }

  get count(): number {
    return this.#open.size
  }

  isOpen(path: string): boolean {
    return this.#open.has(path)
  }

  /** See `BadBlockFile`. Null if the file is not open. */
  unreadablePosition(path: string): number | null {
    return this.#open.get(path)?.file.unreadablePosition ?? null
  }

  /** If an unreadable block has become readable, returns true, and the next use reads all blocks again. */
  async retryUnreadable(path: string): Promise<boolean> {
    if (this.unreadablePosition(path) === null) return false
    const borrowed = this.borrow(path)
    const hasRecovered = await borrowed.file.hasRecovered().finally(() => borrowed.release())
    if (hasRecovered) this.forget(path)
    return hasRecovered
  }

  /** Creates an empty file. Throws EEXIST if the path exists. */
  create(path: string): void {
    // A file that has disappeared can still be open. Its successor must not write to that descriptor.
    this.forget(path)
    this.#add(path, 'create')
  }

  /** Returns a file that is valid only during this tick. A file that has disappeared is a `missingFile`. */
  file(path: string): BadBlockFile {
    return this.#use(path).file
  }

  /** Keeps the file open during an asynchronous operation. */
  borrow(path: string): BorrowedFile {
    const open = this.#use(path)
    open.users++
    return { file: open.file, release: () => this.#release(open) }
  }

  /** Call this before a rename or removal, so that the next use reopens the path. */
  forget(path: string): void {
    const open = this.#open.get(path)
    if (open === undefined) return
    this.#open.delete(path)
    // An iterator that does not advance retains every table that the map has outgrown.
    this.#hand = null
    open.forgotten = true
    if (open.users === 0) open.file.close()
  }

  closeIfIdle(path: string): void {
    if (this.#open.get(path)?.users === 0) this.forget(path)
  }

  /** Closes all unused files. They are reopened on demand. */
  closeIdle(): void {
    this.#closeIdleAbove(0)
  }

  /** Halves the cache after the process has run out of descriptors, which sockets also use. */
  giveBack(): void {
    this.#openMax = Math.max(1, this.#open.size >> 1)
    this.#closeIdleAbove(this.#openMax - 1)
  }

  closeAll(): void {
    for (const path of [...this.#open.keys()]) this.forget(path)
  }

  #use(path: string): OpenFile {
    const known = this.#open.get(path)
    if (known !== undefined) {
      known.wasUsed = true
      return known
    }
    try {
      return this.#add(path, 'read-write')
    } catch (error) {
      if (!isDiskError(error) || error.code !== 'ENOENT' || !this.#fs.isDirectory(dirname(path))) throw error
      // It is not cached, so the next use finds a file that has been put back.
      return { file: new BadBlockFile(missingFile(path, error), this.#fs), users: 0, forgotten: true, wasUsed: false }
    }
  }

  #add(path: string, mode: 'create' | 'read-write'): OpenFile {
    this.#closeIdleAbove(this.#openMax - 1)
    const file = new BadBlockFile(this.#fs.open(path, mode), this.#fs)
    const open: OpenFile = { file, users: 0, forgotten: false, wasUsed: false }
    this.#open.set(path, open)
    return open
  }

  #closeIdleAbove(count: number): void {
    // A recently used file is moved to the end of the list. If this loop reaches the file a second time, the file
    // counts as unused.
    for (let visitsLeft = 2 * this.#open.size; this.#open.size > count && visitsLeft > 0; visitsLeft--) {
      const [path, open] = (this.#hand ??= this.#open.entries()).next().value!
      this.#open.delete(path)
      if (open.users === 0 && !open.wasUsed) {
        open.file.close()
        continue
      }
      if (open.users === 0) open.wasUsed = false
      this.#open.set(path, open)
    }
  }

  #release(open: OpenFile): void {
    assert(open.users > 0, 'file released more often than borrowed', { path: open.file.path })
    open.users--
    if (open.forgotten && open.users === 0) open.file.close()
    else this.#closeIdleAbove(this.#openMax)
  }
}
