import type { Scheduler, TimerHandle } from '@kavka/kernel'

/** An event loop whose ticks the test ends, and whose time passes only when the test adds to `nowMs`. */
export class TickScheduler implements Scheduler {
  nowMs = 0
  /** They never fire by themselves. */
  readonly timers: { readonly delayMs: number; readonly callback: () => void }[] = []
  readonly #atTickEnd: (() => void)[] = []

  wallMs(): number {
    return this.nowMs
  }

  monotonicMs(): number {
    return this.nowMs
  }

  soon(callback: () => void): void {
    this.#atTickEnd.push(callback)
  }

  after(delayMs: number, callback: () => void): TimerHandle {
    this.timers.push({ delayMs, callback })
    return { cancel: () => {} }
  }

  readonly endTicks = (count: number): void => {
    for (let tick = 0; tick < count; tick++) for (const callback of this.#atTickEnd.splice(0)) callback()
  }
}
