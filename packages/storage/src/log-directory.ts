/** The state of one `log.dirs` entry and its failure listeners. A failed directory stays offline until a restart. */
import { isDiskError, isOutOfSpace } from '@kavka/kernel'
import type { Logger } from '@kavka/kernel'
import type { Uuid } from '@kavka/protocol'
import type { DiskAccountant } from './space/disk-accountant.ts'

export class LogDirectory {
  readonly path: string
  readonly directoryId: Uuid
  readonly space: DiskAccountant
  readonly #logger: Logger
  #failure: Error | null = null
  readonly #listeners = new Set<(cause: Error) => void>()

  constructor(
    options: { readonly path: string; readonly directoryId: Uuid },
    dependencies: { readonly logger: Logger; readonly space: DiskAccountant },
  ) {
    this.path = options.path
    this.directoryId = options.directoryId
    this.space = dependencies.space
    this.#logger = dependencies.logger
  }

  get state(): 'online' | 'offline' {
    return this.#failure === null ? 'online' : 'offline'
  }

  get failure(): Error | null {
    return this.#failure
  }

  /** Returns a function that unsubscribes. */
  onFailed(listener: (cause: Error) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /**
   * Takes the directory offline. After a failed write or sync the state on disk is unknown (ATC'20, "Can applications
   * recover from fsync failures?"), so nothing is retried or acknowledged. Other errors are rethrown, so that a bug is
   * not mistaken for a disk failure.
   */
  fail(cause: unknown): void {
    if (!isDiskError(cause)) throw cause
    if (this.#failure !== null) return
    this.#failure = cause
    this.#logger.error(
      { err: cause, directory: this.path },
      isOutOfSpace(cause)
        ? 'Log directory is full, and its reserve is used up; taking it offline'
        : 'Log directory failed; taking it offline',
    )
    for (const listener of [...this.#listeners]) listener(cause)
  }
}
