import type { Scheduler } from '@kavka/kernel'

const SLICE_MS = 100

/** Handlers that never wait for I/O would otherwise block the event loop, and with it the heartbeats. */
export class TimeSlice {
  readonly #scheduler: Scheduler
  #endMs = 0

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  isOver(nowMs: number): boolean {
    return nowMs >= this.#endMs
  }

  /** Lets the event loop run, and starts the next slice. */
  async next(): Promise<void> {
    await new Promise<void>((resolve) => this.#scheduler.soon(resolve))
    this.#endMs = this.#scheduler.monotonicMs() + SLICE_MS
  }
}
