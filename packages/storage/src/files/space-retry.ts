/**
 * A file system that repeats a write after a lack of space, as long as room can be made. This is safe because every
 * write has an explicit position.
 */
import { ForwardingFile, ForwardingFileSystem, isOutOfSpace } from '@kavka/kernel'
import type { File, FileSystem } from '@kavka/kernel'

/** Frees more space for a failed write with each step. */
type Remedies = (path: string, bytes: number) => Iterable<void>

/** Repeats a write that has failed with `error`, once after each remedy. */
export function repeatWrite<Result>(error: unknown, remedies: Iterable<void>, write: () => Result): Result {
  const steps = remedies[Symbol.iterator]()
  while (isOutOfSpace(error) && steps.next().done !== true)
    try {
      return write()
    } catch (next) {
      error = next
    }
  throw error
}

export class SpaceRetryFileSystem extends ForwardingFileSystem {
  readonly #remedies: Remedies

  constructor(dependencies: { readonly disk: FileSystem; readonly remedies: Remedies }) {
    super(dependencies.disk)
    this.#remedies = dependencies.remedies
  }

  override open: FileSystem['open'] = (path, mode) => {
    const file = this.#write(path, 0, () => this.disk.open(path, mode))
    return mode === 'read' ? file : new SpaceRetryFile(file, this.#remedies)
  }

  override writeFile: FileSystem['writeFile'] = (path, content) =>
    this.#write(path, content.length, () => this.disk.writeFile(path, content))

  override makeDirectory: FileSystem['makeDirectory'] = (path) =>
    this.#write(path, 0, () => this.disk.makeDirectory(path))

  override createDirectory: FileSystem['createDirectory'] = (path) =>
    this.#write(path, 0, () => this.disk.createDirectory(path))

  override rename: FileSystem['rename'] = (from, to, existing) =>
    this.#write(to, 0, () => this.disk.rename(from, to, existing))

  #write<Result>(path: string, bytes: number, write: () => Result): Result {
    try {
      return write()
    } catch (error) {
      return repeatWrite(error, this.#remedies(path, bytes), write)
    }
  }
}

class SpaceRetryFile extends ForwardingFile {
  readonly #remedies: Remedies

  constructor(file: File, remedies: Remedies) {
    super(file)
    this.#remedies = remedies
  }

  override writevSync(buffers: readonly Uint8Array[], position: number): void {
    try {
      this.file.writevSync(buffers, position)
    } catch (error) {
      const bytes = buffers.reduce((sum, { length }) => sum + length, 0)
      repeatWrite(error, this.#remedies(this.path, bytes), this.file.writevSync.bind(this.file, buffers, position))
    }
  }
}
