/** Detects that the application has not polled for `max.poll.interval.ms`. Time inside a poll does not count. */
import type { Scheduler, TimerHandle } from '@kavka/kernel'

export class PollInterval {
  readonly #scheduler: Scheduler
  readonly #intervalMs: number
  readonly #expired: () => void
  /** Null during a poll, before the first poll and after expiry. */
  #deadlineMs: number | null = null
  #timer: TimerHandle | null = null
  #isStopped = false

  constructor(scheduler: Scheduler, intervalMs: number, expired: () => void) {
    this.#scheduler = scheduler
    this.#intervalMs = intervalMs
    this.#expired = expired
  }

  /** Checks the deadline too, because a handler that blocks the event loop delays the timer. */
  pollStarted(): void {
    const isLate = this.#deadlineMs !== null && this.#scheduler.monotonicMs() >= this.#deadlineMs
    this.#deadlineMs = null
    if (isLate) this.#expired()
  }

  pollEnded(): void {
    if (this.#isStopped) return
    this.#deadlineMs = this.#scheduler.monotonicMs() + this.#intervalMs
    if (this.#timer === null) this.#check()
  }

  stop(): void {
    this.#isStopped = true
    this.#deadlineMs = null
    this.#timer?.cancel()
  }

  /** One timer serves many polls: it is set again for the remaining time. */
  #check(): void {
    this.#timer = null
    if (this.#deadlineMs === null) return
    const leftMs = this.#deadlineMs - this.#scheduler.monotonicMs()
    if (leftMs > 0) {
      this.#timer = this.#scheduler.after(Math.min(leftMs, this.#intervalMs), () => this.#check())
      return
    }
    this.#deadlineMs = null
    this.#expired()
  }
}
