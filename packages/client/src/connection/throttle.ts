/** Holds the requests of a connection for the `throttle_time_ms` of its responses (KIP-219). */
import type { Scheduler, TimerHandle } from '@kavka/kernel'

export class Throttle {
  /** Resolves when requests may be sent again. Null while the connection is not throttled. */
  ended: Promise<void> | null = null
  readonly #scheduler: Scheduler
  #resolve = (): void => {}
  #timer: TimerHandle | null = null
  #untilMs = -Infinity

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  /** Returns the remaining throttle time. */
  extend(throttleTimeMs: number): number {
    const nowMs = this.#scheduler.monotonicMs()
    if (nowMs + throttleTimeMs <= this.#untilMs) return this.#untilMs - nowMs
    this.#untilMs = nowMs + throttleTimeMs
    this.ended ??= new Promise((resolve) => (this.#resolve = resolve))
    this.#timer?.cancel()
    this.#timer = this.#scheduler.after(throttleTimeMs, () => this.end())
    return throttleTimeMs
  }

  end(): void {
    this.#timer?.cancel()
    this.ended = null
    this.#resolve()
  }
}
