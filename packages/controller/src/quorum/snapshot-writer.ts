/**
 * Serializes a snapshot in time slices. A snapshot of a million partitions takes seconds, and all nodes take it at the
 * same offset. In a single event-loop tick, it would pause the whole cluster for longer than the fetch timeout.
 */
import type { Scheduler, TimerHandle } from '@kavka/kernel'

const PAUSE_MS = 1

export class SnapshotWriter {
  readonly #scheduler: Scheduler
  readonly #guarded: (step: () => void) => void
  #timer: TimerHandle | null = null

  /** `guarded` runs each later time slice and handles its exceptions. */
  constructor(scheduler: Scheduler, guarded: (step: () => void) => void) {
    this.#scheduler = scheduler
    this.#guarded = guarded
  }

  get isWriting(): boolean {
    return this.#timer !== null
  }

  /** A snapshot that has only one chunk is complete before this method returns. */
  start(source: Iterable<Uint8Array>, done: (bytes: Uint8Array) => void): void {
    const iterator = source[Symbol.iterator]()
    const chunks: Uint8Array[] = []
    const step = (): void => {
      this.#timer = null
      do {
        const next = iterator.next()
        if (next.done === true) return done(chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks))
        chunks.push(next.value)
      } while (chunks.length === 1)
      this.#timer = this.#scheduler.after(PAUSE_MS, () => this.#guarded(step))
    }
    step()
  }

  cancel(): void {
    this.#timer?.cancel()
    this.#timer = null
  }
}
