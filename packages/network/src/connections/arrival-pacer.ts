/**
 * Spreads the first requests of new connections over event-loop ticks. Thousands of clients that connect at once would
 * otherwise be served in a single tick, which delays timers, replication and established clients. Closes after a mass
 * disconnect use the same queue, so they free their connection slots before the clients' next requests.
 */
import type { Scheduler } from '@kavka/kernel'

/** A connection counts as new for this many requests. That covers authentication, metadata and joining a group. */
export const PACED_REQUESTS = 8
export const READS_PER_TICK = 64
/** Fewer reads than `READS_PER_TICK` within this time need no pacing, and nothing is scheduled for them. */
const CALM_MS = 100

export class ArrivalPacer {
  readonly #scheduler: Scheduler
  readonly #deferred = new Set<() => void>()
  #reads = 0
  #countedSinceMs = -Infinity

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  /** Returns true if the caller may proceed now. Otherwise `later` is called at the end of this or a later tick. */
  admit(later: () => void): boolean {
    if (this.#deferred.size === 0) {
      const nowMs = this.#scheduler.monotonicMs()
      if (nowMs - this.#countedSinceMs > CALM_MS) [this.#reads, this.#countedSinceMs] = [0, nowMs]
      if (this.#reads++ < READS_PER_TICK) return true
      this.#scheduler.soon(() => this.#serve())
    }
    this.#deferred.add(later)
    return false
  }

  #serve(): void {
    const due: (() => void)[] = []
    for (const later of this.#deferred) if (due.push(later) === READS_PER_TICK) break
    for (const later of due) this.#deferred.delete(later)
    this.#reads = 0
    if (this.#deferred.size > 0) this.#scheduler.soon(() => this.#serve())
    for (const later of due) later()
  }
}
