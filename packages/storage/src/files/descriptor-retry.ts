/**
 * A file system that handles descriptor exhaustion. Most descriptors are only cached, so an operation that fails with
 * EMFILE or ENFILE is retried once after idle files are closed. The failed attempt has no side effects.
 */
import { ForwardingFileSystem } from '@kavka/kernel'
import type { FileSystem } from '@kavka/kernel'

export class DescriptorRetryFileSystem extends ForwardingFileSystem {
  #makeRoom: () => void = () => {}

  constructor(dependencies: { readonly disk: FileSystem }) {
    super(dependencies.disk)
  }

  /** Registers the callback that closes idle files. */
  onShortage(makeRoom: () => void): void {
    this.#makeRoom = makeRoom
  }

  override open: FileSystem['open'] = (path, mode) => this.#retried(() => this.disk.open(path, mode))
  override readFile: FileSystem['readFile'] = (path) => this.#retried(() => this.disk.readFile(path))
  override writeFile: FileSystem['writeFile'] = (path, content) =>
    this.#retried(() => this.disk.writeFile(path, content))
  override list: FileSystem['list'] = (path) => this.#retried(() => this.disk.list(path))
  override removeDirectory: FileSystem['removeDirectory'] = (path) =>
    this.#retried(() => this.disk.removeDirectory(path))
  override syncDirectory: FileSystem['syncDirectory'] = (path) => this.#retried(() => this.disk.syncDirectory(path))

  override syncDirectoryInBackground: FileSystem['syncDirectoryInBackground'] = async (path) => {
    try {
      await this.disk.syncDirectoryInBackground(path)
    } catch (error) {
      if (!isShortage(error)) throw error
      this.#makeRoom()
      await named(() => this.disk.syncDirectoryInBackground(path))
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
