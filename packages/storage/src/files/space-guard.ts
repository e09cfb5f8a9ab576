/**
 * A file system that makes room before a write would fail. It counts the written bytes, and asks for room whenever they
 * may have used up the free space. A write that still fails for lack of space is repeated as long as the trash or the
 * reserve can make room. This is safe because every write has an explicit position.
 */
import { ForwardingFile, ForwardingFileSystem, isOutOfSpace } from '@kavka/kernel'
import type { File, FileSystem } from '@kavka/kernel'

/** The owner of data that can be erased at any time. */
export interface Reclaimer {
  /** Makes room for a write if necessary. Returns the bytes that can be written before the next call. */
  makeRoom(bytes: number): number
  /** Erases something after a write to `path` has failed. Returns false if nothing is left. */
  reclaimFor(path: string): boolean
}

/** Releases reserved space for a failed write. `attempt` counts from 0. Returns false if none is left. */
type UseReserve = (path: string, bytes: number, attempt: number) => boolean

export class SpaceGuardFileSystem extends ForwardingFileSystem {
  readonly #useReserve: UseReserve
  #reclaimer: Reclaimer | null = null
  #uncheckedBytesLeft = 0
  /** The reclaimer's own writes are not guarded. */
  #isReclaiming = false

  constructor(dependencies: { readonly disk: FileSystem; readonly useReserve: UseReserve }) {
    super(dependencies.disk)
    this.#useReserve = dependencies.useReserve
  }

  onShortage(reclaimer: Reclaimer): void {
    this.#reclaimer = reclaimer
  }

  /** Checks the free space now. Other processes also use the disk, and more data may have become reclaimable. */
  check(): void {
    this.#makeRoom(0)
  }

  /** Erases something on the disk of `path`. Returns false if nothing is left. */
  reclaimFor(path: string): boolean {
    return this.#reclaim((reclaimer) => reclaimer.reclaimFor(path)) === true
  }

  override open: FileSystem['open'] = (path, mode) => {
    const file = this.#write(path, 0, () => this.disk.open(path, mode))
    return mode === 'read' ? file : new GuardedFile(file, this)
  }

  override writeFile: FileSystem['writeFile'] = (path, content) =>
    this.#write(path, content.length, () => this.disk.writeFile(path, content))

  override makeDirectory: FileSystem['makeDirectory'] = (path) =>
    this.#write(path, 0, () => this.disk.makeDirectory(path))

  override createDirectory: FileSystem['createDirectory'] = (path) =>
    this.#write(path, 0, () => this.disk.createDirectory(path))

  override rename: FileSystem['rename'] = (from, to, existing) =>
    this.#write(to, 0, () => this.disk.rename(from, to, existing))

  /** For GuardedFile: call this before a write. */
  count(bytes: number): void {
    this.#uncheckedBytesLeft -= bytes
    if (this.#uncheckedBytesLeft < 0) this.#makeRoom(bytes)
  }

  /** For GuardedFile: repeats a write that has failed with `error`, for as long as room can be made. */
  repeat<Result>(error: unknown, path: string, bytes: number, write: () => Result): Result {
    for (let attempt = 0; isOutOfSpace(error) && (this.reclaimFor(path) || this.#useReserve(path, bytes, attempt++));) {
      try {
        return write()
      } catch (next) {
        error = next
      }
    }
    throw error
  }

  #write<Result>(path: string, bytes: number, write: () => Result): Result {
    this.count(bytes)
    try {
      return write()
    } catch (error) {
      return this.repeat(error, path, bytes, write)
    }
  }

  #makeRoom(bytes: number): void {
    this.#uncheckedBytesLeft = this.#reclaim((reclaimer) => reclaimer.makeRoom(bytes)) ?? 0
  }

  #reclaim<Result>(work: (reclaimer: Reclaimer) => Result): Result | null {
    if (this.#reclaimer === null || this.#isReclaiming) return null
    this.#isReclaiming = true
    try {
      return work(this.#reclaimer)
    } finally {
      this.#isReclaiming = false
    }
  }
}

class GuardedFile extends ForwardingFile {
  readonly #guard: SpaceGuardFileSystem

  constructor(file: File, guard: SpaceGuardFileSystem) {
    super(file)
    this.#guard = guard
  }

  override writevSync(buffers: readonly Uint8Array[], position: number): void {
    let bytes = 0
    for (const { length } of buffers) bytes += length
    this.#guard.count(bytes)
    try {
      this.file.writevSync(buffers, position)
    } catch (error) {
      this.#guard.repeat(error, this.path, bytes, this.file.writevSync.bind(this.file, buffers, position))
    }
  }
}
