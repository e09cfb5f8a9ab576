/** A virtual clock that skips idle time. After a leap, each overdue timer fires once, so periodic tasks stay cheap. */
import type { Scheduler, TimerHandle } from '@kavka/kernel'

/** The underlying scheduler keeps a cancelled timer until it is due, so distant timers are set in stages. */
const STAGE_MS = 5_000

interface Timer {
  readonly dueMs: number
  readonly callback: () => void
  handle: TimerHandle | null
}

export class LeapingClock implements Scheduler {
  readonly #base: Scheduler
  readonly #timers = new Set<Timer>()
  #skippedMs = 0

  constructor(base: Scheduler) {
    this.#base = base
  }

  get timerCount(): number {
    return this.#timers.size
  }

  wallMs(): number {
    return this.#base.wallMs() + this.#skippedMs
  }

  monotonicMs(): number {
    return this.#base.monotonicMs() + this.#skippedMs
  }

  after(delayMs: number, callback: () => void): TimerHandle {
    const timer: Timer = { dueMs: this.monotonicMs() + delayMs, callback, handle: null }
    this.#timers.add(timer)
    this.#arm(timer)
    return {
      cancel: () => {
        timer.handle?.cancel()
        this.#timers.delete(timer)
      },
    }
  }

  soon(callback: () => void): void {
    this.#base.soon(callback)
  }

  leap(durationMs: number): void {
    this.#skippedMs += durationMs
    for (const timer of [...this.#timers].toSorted((one, other) => one.dueMs - other.dueMs)) {
      timer.handle?.cancel()
      this.#arm(timer)
    }
  }

  #arm(timer: Timer): void {
    const leftMs = Math.max(0, timer.dueMs - this.monotonicMs())
    timer.handle = this.#base.after(Math.min(leftMs, STAGE_MS), () => {
      if (leftMs > STAGE_MS) return this.#arm(timer)
      this.#timers.delete(timer)
      timer.callback()
    })
  }
}
