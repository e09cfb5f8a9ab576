/**
 * Schedules log syncs. Each log syncs independently, and syncs that acknowledgments wait for have priority. Completions
 * are reported at the end of the tick, so a follower acknowledges them in one frame and the next sync covers that
 * tick's writes.
 */
import { assert } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'

export interface SyncedLog {
  /**
   * Starts an asynchronous sync. The promise never rejects. If the sync fails, the failure is reported to the log
   * directory before the promise resolves.
   */
  beginSync(): Promise<void>
  /** Reports the result of the completed sync. */
  endSync(): void
}

export interface SyncQueueOptions {
  /** Limited because each sync holds files open and the thread pool is small. */
  readonly logsAtOnceMax: number
}

export class SyncQueue {
  readonly #logsAtOnceMax: number
  readonly #scheduler: Scheduler
  /** Each set is in order of arrival. */
  readonly #awaited = new Set<SyncedLog>()
  /** They take turns with `#awaited`, so that thousands of new segments do not stop the writes to other logs. */
  readonly #awaitedWithNames = new Set<SyncedLog>()
  readonly #unawaited = new Set<SyncedLog>()
  readonly #turns = [this.#awaited, this.#awaitedWithNames]
  #running = 0
  /** The running background syncs. */
  readonly #runningBackground = new Set<SyncedLog>()
  /** Completed syncs that have not been reported yet. */
  #done: SyncedLog[] = []
  #isStartRequested = false
  #listener: (elapsedMs: number) => void = () => {}

  constructor(options: SyncQueueOptions, dependencies: { readonly scheduler: Scheduler }) {
    assert(options.logsAtOnceMax >= 1, 'at least one log must be synced at a time')
    this.#logsAtOnceMax = options.logsAtOnceMax
    this.#scheduler = dependencies.scheduler
  }

  /** Called after each sync with the time it took. */
  onSynced(listener: (elapsedMs: number) => void): void {
    this.#listener = listener
  }

  /** Requests a sync that acknowledgments wait for. A log has at most one request outstanding. */
  request(log: SyncedLog, coversNames = false): void {
    const waiting = coversNames ? this.#awaitedWithNames : this.#awaited
    waiting.add(log)
    this.#startSoon()
  }

  /** As `request`, for a sync that no acknowledgment waits for. */
  requestBackground(log: SyncedLog): void {
    this.#unawaited.add(log)
    this.#startSoon()
  }

  /** Deferred, so that all logs written in this tick are queued before priorities apply. */
  #startSoon(): void {
    if (this.#isStartRequested) return
    this.#isStartRequested = true
    void Promise.resolve().then(() => {
      this.#isStartRequested = false
      // Reserve one slot for background syncs, which busy logs would otherwise starve.
      const reserved = this.#unawaited.size > 0 && this.#runningBackground.size === 0 && this.#logsAtOnceMax > 1 ? 1 : 0
      while (this.#running < this.#logsAtOnceMax - reserved) {
        const waiting = this.#turns.find(({ size }) => size > 0)
        if (waiting === undefined) break
        if (waiting === this.#turns[0]) this.#turns.reverse()
        this.#start(waiting, this.#running + 1)
      }
      for (const log of this.#start(this.#unawaited, this.#logsAtOnceMax)) this.#runningBackground.add(log)
    })
  }

  /** Returns the logs whose sync was started. */
  #start(waiting: Set<SyncedLog>, runningMax: number): SyncedLog[] {
    const begun: SyncedLog[] = []
    for (const log of waiting) {
      if (this.#running >= runningMax) break
      waiting.delete(log)
      this.#begin(log)
      begun.push(log)
    }
    return begun
  }

  #begin(log: SyncedLog): void {
    this.#running++
    const startedMs = this.#scheduler.monotonicMs()
    void log.beginSync().then(() => {
      this.#running--
      this.#runningBackground.delete(log)
      this.#listener(this.#scheduler.monotonicMs() - startedMs)
      if (this.#done.length === 0) this.#scheduler.soon(() => this.#tell())
      this.#done.push(log)
      if (this.#awaited.size + this.#awaitedWithNames.size + this.#unawaited.size > 0) this.#startSoon()
    })
  }

  #tell(): void {
    const done = this.#done
    this.#done = []
    for (const log of done) log.endSync()
  }
}
