import type { Scheduler, TimerHandle } from '@kavka/kernel'

interface Waiter {
  readonly timer: TimerHandle
  readonly resolve: () => void
  readonly reject: (error: Error) => void
}

/**
 * A wake-up signal with timeouts. If the signal is raised while no caller is waiting, it is kept for the next caller
 * that waits.
 */
export class Signal {
  readonly #scheduler: Scheduler
  readonly #waiters = new Set<Waiter>()
  #isRaised = false

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  raise(): void {
    this.#isRaised = true
    this.#wake(({ resolve }) => resolve())
  }

  async wait(timeoutMs: number): Promise<void> {
    if (!this.#isRaised) {
      await new Promise<void>((resolve, reject) => {
        const timer = this.#scheduler.after(timeoutMs, () => {
          this.#waiters.delete(waiter)
          resolve()
        })
        const waiter: Waiter = { timer, resolve, reject }
        this.#waiters.add(waiter)
      })
    }
    this.#isRaised = false
  }

  close(reason: Error): void {
    this.#wake(({ reject }) => reject(reason))
  }

  #wake(tell: (waiter: Waiter) => void): void {
    for (const waiter of this.#waiters) {
      waiter.timer.cancel()
      tell(waiter)
    }
    this.#waiters.clear()
  }
}
