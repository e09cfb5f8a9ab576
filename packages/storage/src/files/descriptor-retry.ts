/**
 * A file system that handles descriptor exhaustion. Most descriptors are only cached, so an operation that fails with
 * EMFILE or ENFILE is retried once after idle files are closed. The failed attempt has no side effects.
 */
import type { FileSystem } from '@kavka/kernel'

export class DescriptorRetryFileSystem implements FileSystem {
  readonly #disk: FileSystem
  #makeRoom: () => void = () => {}

  constructor(dependencies: { readonly disk: FileSystem }) {
    this.#disk = dependencies.disk
  }

  /** Registers the callback that closes idle files. */
  onShortage(makeRoom: () => void): void {
    this.#makeRoom = makeRoom
  }

  get directReads(): FileSystem['directReads'] {
    return this.#disk.directReads
  }

  open: FileSystem['open'] = (path, mode) => this.#retried(() => this.#disk.open(path, mode))
  readFile: FileSystem['readFile'] = (path) => this.#retried(() => this.#disk.readFile(path))
  writeFile: FileSystem['writeFile'] = (path, content) => this.#retried(() => this.#disk.writeFile(path, content))
  exists: FileSystem['exists'] = (path) => this.#disk.exists(path)
  list: FileSystem['list'] = (path) => this.#retried(() => this.#disk.list(path))
  isDirectory: FileSystem['isDirectory'] = (path) => this.#disk.isDirectory(path)
  realPath: FileSystem['realPath'] = (path) => this.#disk.realPath(path)
  makeDirectory: FileSystem['makeDirectory'] = (path) => this.#disk.makeDirectory(path)
  rename: FileSystem['rename'] = (from, to) => this.#disk.rename(from, to)
  removeFile: FileSystem['removeFile'] = (path) => this.#disk.removeFile(path)
  removeDirectory: FileSystem['removeDirectory'] = (path) => this.#retried(() => this.#disk.removeDirectory(path))
  removeInBackground: FileSystem['removeInBackground'] = (path) => this.#disk.removeInBackground(path)
  sizeBytes: FileSystem['sizeBytes'] = (path) => this.#disk.sizeBytes(path)
  modifiedMs: FileSystem['modifiedMs'] = (path) => this.#disk.modifiedMs(path)
  setModifiedMs: FileSystem['setModifiedMs'] = (path, modifiedMs) => this.#disk.setModifiedMs(path, modifiedMs)
  syncDirectory: FileSystem['syncDirectory'] = (path) => this.#retried(() => this.#disk.syncDirectory(path))
  space: FileSystem['space'] = (path) => this.#disk.space(path)

  syncDirectoryInBackground: FileSystem['syncDirectoryInBackground'] = async (path) => {
    try {
      await this.#disk.syncDirectoryInBackground(path)
    } catch (error) {
      if (!isShortage(error)) throw error
      this.#makeRoom()
      await named(() => this.#disk.syncDirectoryInBackground(path))
    }
  }

  #retried<T>(operation: () => T): T {
    try {
      return operation()
    } catch (error) {
      if (!isShortage(error)) throw error
    }
    this.#makeRoom()
    try {
      return operation()
    } catch (error) {
      throw explained(error)
    }
  }
}

async function named(operation: () => Promise<void>): Promise<void> {
  try {
    await operation()
  } catch (error) {
    throw explained(error)
  }
}

export function isShortage(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException
  return code === 'EMFILE' || code === 'ENFILE'
}

/** Adds advice for the operator and keeps the error code. */
function explained(error: unknown): unknown {
  if (!isShortage(error)) return error
  const cause = error as NodeJS.ErrnoException
  const message = `${cause.message}: the process has no file descriptors left, even after closing idle files; raise its limit (ulimit -n)`
  return Object.assign(new Error(message, { cause }), { code: cause.code })
}
