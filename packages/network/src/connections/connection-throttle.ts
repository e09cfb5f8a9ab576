/** Tracks how long a connection is muted because its client has exceeded a quota. */
import type { Scheduler, TimerHandle } from '@kavka/kernel'
import type { Pause } from './pipeline.ts'

const CHECK_INTERVAL_MS = 1_000

export class ConnectionThrottle {
  readonly #scheduler: Scheduler
  readonly #ended: () => void
  #current: { readonly untilMs: number; readonly timer: TimerHandle } | null = null

  constructor(scheduler: Scheduler, ended: () => void) {
    this.#scheduler = scheduler
    this.#ended = ended
  }

  get isActive(): boolean {
    return this.#current !== null
  }

  /** Keeps the throttle that ends last. */
  extend(pause: Pause): void {
    const untilMs = this.#scheduler.monotonicMs() + pause.lengthMs
    if (this.#current !== null && this.#current.untilMs >= untilMs) return
    this.cancel()
    this.#waitUntil(untilMs, pause)
  }

  cancel(): void {
    this.#current?.timer.cancel()
    this.#current = null
  }

  /**
   * Checks again periodically, because a small quota can mute a connection for hours and the quota may be raised in the
   * meantime.
   */
  #waitUntil(untilMs: number, pause: Pause): void {
    const leftMs = untilMs - this.#scheduler.monotonicMs()
    const timer = this.#scheduler.after(Math.min(leftMs, CHECK_INTERVAL_MS), () => {
      if (this.#scheduler.monotonicMs() < untilMs && !pause.isSettled()) return this.#waitUntil(untilMs, pause)
      this.#current = null
      this.#ended()
    })
    this.#current = { untilMs, timer }
  }
}
