/**
 * Removes files and directories only after `file.delete.delay.ms`, because readers may still use them. Files are
 * removed one at a time, because the same thread pool also syncs records, and all partitions of a deleted topic become
 * due at once.
 */
import { dirname } from 'node:path'
import type { FileSystem, Logger, Scheduler, TimerHandle } from '@kavka/kernel'
import { parseSegmentFile } from '../files/log-directory-names.ts'
import { eraseMarkedInBackground } from '../log/deletion/deletion-gate.ts'

interface PendingRemoval {
  /** One of the paths. They are all in the same log directory. */
  readonly path: string
  readonly timer: TimerHandle
  start(): void
}

export class DelayedRemovals {
  readonly #fs: FileSystem
  readonly #scheduler: Scheduler
  readonly #logger: Logger
  readonly #pending = new Set<PendingRemoval>()
  /** Renamed directories whose rename may not be durable yet. */
  readonly #unsyncedNames = new Set<string>()
  #lastRemoval: Promise<void> = Promise.resolve()
  #isCancelled = false

  constructor(dependencies: { readonly fs: FileSystem; readonly scheduler: Scheduler; readonly logger: Logger }) {
    this.#fs = dependencies.fs
    this.#scheduler = dependencies.scheduler
    this.#logger = dependencies.logger
  }

  files(paths: readonly string[], delayMs: number): void {
    if (paths.length > 0) this.#later(paths[0]!, delayMs, async () => paths)
  }

  /**
   * The rename is synced before any file is removed. Otherwise a power failure could restore the log with files
   * missing. The sync does not wait for the delay, because a log that returns would be kept as a stray.
   */
  directory(path: string, delayMs: number): void {
    this.#unsyncedNames.add(path)
    const syncName = async (): Promise<string[]> => {
      if (this.#unsyncedNames.has(path)) await this.#syncNamesBeside(path)
      return []
    }
    if (delayMs > 0) this.#later(path, 0, syncName)
    this.#later(path, delayMs, async () => {
      await syncName()
      return this.#fs.exists(path) ? [...this.#fs.list(path).map((name) => `${path}/${name}`), path] : []
    })
  }

  /**
   * Removes the deleted segments of a closed log whose directory has been renamed. Their pending removals have the old
   * paths, and no startup tidies a log that is not loaded. Throws file system errors.
   */
  leftoversIn(directory: string): void {
    const names = this.#fs.list(directory).filter((name) => parseSegmentFile(name)?.state === '.deleted')
    this.files(
      names.map((name) => `${directory}/${name}`),
      0,
    )
  }

  /** Ends the delay of the removals in a full log directory. */
  hurry(logDirectory: string): void {
    for (const removal of this.#pending) if (removal.path.startsWith(`${logDirectory}/`)) removal.start()
  }

  /** Cancels pending removals. The next startup removes those files. */
  cancel(): void {
    this.#isCancelled = true
    for (const { timer } of this.#pending) timer.cancel()
    this.#pending.clear()
  }

  /** `pathsOf` is called when the removal starts. */
  #later(path: string, delayMs: number, pathsOf: () => Promise<readonly string[]>): void {
    // A compaction can finish after `cancel` was called. A timer for its files would keep the process alive.
    if (this.#isCancelled) return
    const start = (): void => {
      removal.timer.cancel()
      this.#pending.delete(removal)
      this.#lastRemoval = this.#lastRemoval.then(() => this.#remove(pathsOf))
    }
    const removal: PendingRemoval = { path, start, timer: this.#scheduler.after(delayMs, start) }
    this.#pending.add(removal)
  }

  /** One sync covers all renames in the parent directory, such as all partitions of a deleted topic. */
  async #syncNamesBeside(path: string): Promise<void> {
    const parent = dirname(path)
    const covered = [...this.#unsyncedNames].filter((name) => dirname(name) === parent)
    await this.#fs.syncDirectoryInBackground(parent)
    for (const name of covered) this.#unsyncedNames.delete(name)
  }

  async #remove(pathsOf: () => Promise<readonly string[]>): Promise<void> {
    if (this.#isCancelled) return
    try {
      for (const path of await pathsOf()) if (!this.#isCancelled) await eraseMarkedInBackground(this.#fs, path)
    } catch (error) {
      this.#logger.warn({ err: error }, 'Failed to remove deleted files; the next startup will retry')
    }
  }
}
