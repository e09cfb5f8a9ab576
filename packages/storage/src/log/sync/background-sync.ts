/** Asynchronous syncs that tolerate files deleted by truncation or retention in the meantime. */
import type { FileSystem } from '@kavka/kernel'
import type { OpenFiles } from '../../files/open-files.ts'

/** Syncs through the descriptor that is used for writing. */
export function syncOpenFile(files: OpenFiles, fs: FileSystem, path: string): Promise<void> {
  return unlessGone(async () => {
    if (!files.isOpen(path) && !fs.exists(path)) return
    const borrowed = files.borrow(path)
    try {
      await borrowed.file.sync()
    } finally {
      borrowed.release()
    }
  })
}

/** Opens the file for each sync, because index and snapshot files can be replaced. */
export function syncFile(fs: FileSystem, path: string): Promise<void> {
  return unlessGone(async () => {
    const file = fs.open(path, 'read-write')
    try {
      await file.sync()
    } finally {
      file.close()
    }
  })
}

/** Blocks the event loop. */
export function syncFileNow(fs: FileSystem, path: string): void {
  const file = fs.open(path, 'read-write')
  try {
    file.syncSync()
  } finally {
    file.close()
  }
}

/** Directory syncs. Concurrent requests for the same directory share one sync. */
export class NameSyncs {
  readonly #fs: FileSystem
  /** The running sync and the queued one. Changes made after the running sync started need the queued one. */
  readonly #running = new Map<string, { readonly current: Promise<void>; next: Promise<void> | null }>()

  constructor(dependencies: { readonly fs: FileSystem }) {
    this.#fs = dependencies.fs
  }

  /** Resolves when the directory's current entries are durable. */
  sync(directory: string): Promise<void> {
    const running = this.#running.get(directory)
    if (running === undefined) return this.#start(directory)
    running.next ??= running.current.then(
      () => this.#start(directory),
      () => this.#start(directory),
    )
    return running.next
  }

  isRunning(directory: string): boolean {
    return this.#running.has(directory)
  }

  #start(directory: string): Promise<void> {
    const current = unlessGone(() => this.#fs.syncDirectoryInBackground(directory)).finally(() => {
      // Keep the entry if another sync is queued, so the directory never appears synced in between.
      if (this.#running.get(directory)?.next === null) this.#running.delete(directory)
    })
    this.#running.set(directory, { current, next: null })
    return current
  }
}

async function unlessGone(sync: () => Promise<void>): Promise<void> {
  try {
    await sync()
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
  }
}
