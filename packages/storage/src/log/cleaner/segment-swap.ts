/**
 * Replaces segments with their compacted segment. A crash at any point leaves either the old segments or the new one
 * (`swap-files.ts`). The directory is synced after every step, including the last, because the next pass reuses the
 * names. Syncs are asynchronous except in `finishNow`.
 */
import type { SetAside } from '../deletion/set-aside.ts'
import type { LogState } from '../log-state.ts'
import type { Segment } from '../segment/segment.ts'

interface SwapOptions {
  /** Runs in the tick in which readers switch to the new segment. */
  readonly onInstalled?: () => void
  /** Receives the replaced log files, which are otherwise deleted. */
  readonly aside?: SetAside | null
}

export class SegmentSwap {
  readonly #log: LogState
  readonly #replaced: readonly Segment[]
  /** Its `.cleaned` files are complete and synced. */
  readonly #cleaned: Segment
  readonly #options: SwapOptions
  readonly #left: (() => void)[]
  /** Files to remove after a delay. */
  readonly deletedPaths: string[] = []

  constructor(log: LogState, replaced: readonly Segment[], cleaned: Segment, options: SwapOptions = {}) {
    this.#options = options
    this.#log = log
    this.#replaced = replaced
    this.#cleaned = cleaned
    this.#left = [
      () => this.#announce(),
      () => this.#takeOver(),
      () => this.#removeOld(),
      () => this.#cleaned.moveTo(''),
    ]
  }

  async run(): Promise<void> {
    const { directory, ports } = this.#log
    this.#log.access.beginSwap(this)
    try {
      while (this.#next()) await ports.nameSyncs.sync(directory)
    } catch (error) {
      // If the log was deleted in the meantime, its directory has been renamed.
      if (!this.#log.isClosed) ports.logDirectory.fail(error)
    }
  }

  /** Completes the swap synchronously, before the log is truncated, moved or closed. */
  finishNow(): void {
    const { directory, ports } = this.#log
    this.#log.guarded(() => {
      ports.fs.syncDirectory(directory)
      while (this.#next()) ports.fs.syncDirectory(directory)
    })
  }

  /** Runs the next step. Returns false if none is left. */
  #next(): boolean {
    const step = this.#log.ports.logDirectory.failure === null ? this.#left.shift() : undefined
    step?.()
    if (this.#left.length === 0) this.#log.access.endSwap(this)
    return step !== undefined
  }

  /** After this rename, recovery would complete the swap. */
  #announce(): void {
    this.#cleaned.moveTo('.swap')
  }

  #takeOver(): void {
    const log = this.#log
    log.replaceSegments(this.#replaced, this.#cleaned)
    log.integrity.clearRemovedCorruption()
    for (const segment of this.#replaced) {
      log.writer.forget(segment)
      this.deletedPaths.push(...this.#log.ports.gate.markSegmentReplaced(segment, 'indexes'))
    }
    this.#options.onInstalled?.()
  }

  #removeOld(): void {
    const { fs, gate } = this.#log.ports
    for (const segment of this.#replaced) {
      if (fs.exists(segment.logPath)) this.#options.aside?.moveFile(segment.logPath, segment.baseOffset)
      this.deletedPaths.push(...gate.markSegmentReplaced(segment, 'log'))
    }
  }
}
