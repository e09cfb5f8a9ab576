/** Limits the concurrency and the byte rate of a broker's uploads, or of its downloads. */
import { LONG_MAX, TokenBucket } from '@kavka/kernel'
import type { Scheduler, Signal } from '@kavka/kernel'

/** A changed quota takes effect after at most this long. */
const QUOTA_CHECK_MS = 1_000

export interface TransferLimitsDependencies {
  readonly scheduler: Scheduler
  /** Ends every wait. */
  readonly stopped: Signal
  readonly concurrencyMax: () => number
  readonly bytesPerSecond: () => number
}

export class TransferLimits {
  readonly #dependencies: TransferLimitsDependencies
  readonly #tokens = new TokenBucket()
  readonly #waiting = new Set<() => void>()
  #running = 0

  constructor(dependencies: TransferLimitsDependencies) {
    this.#dependencies = dependencies
  }

  /** Starts the tasks in the order of the calls. */
  async run<T>(task: () => Promise<T>): Promise<T> {
    await new Promise<void>((resolve) => {
      this.#waiting.add(resolve)
      this.#admit()
    })
    try {
      return await task()
    } finally {
      this.#running--
      this.#admit()
    }
  }

  /** Waits until the earlier transfers are paid for, and then charges this one. */
  async throttle(sizeBytes: number): Promise<void> {
    const { scheduler, stopped, bytesPerSecond } = this.#dependencies
    for (let perSecond = bytesPerSecond(); perSecond < LONG_MAX && stopped.count === 0; perSecond = bytesPerSecond()) {
      const allowance = { perSecond, burst: perSecond }
      const waitMs = this.#tokens.waitMs(0, allowance, scheduler.monotonicMs())
      if (waitMs === 0) return this.#tokens.take(sizeBytes, allowance, scheduler.monotonicMs())
      await stopped.until(() => stopped.count > 0, scheduler, Math.min(waitMs, QUOTA_CHECK_MS))
    }
  }

  #admit(): void {
    for (const start of this.#waiting) {
      if (this.#running >= this.#dependencies.concurrencyMax()) return
      this.#waiting.delete(start)
      this.#running++
      start()
    }
  }
}
