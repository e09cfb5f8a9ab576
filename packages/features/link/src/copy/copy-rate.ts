/** Measures and throttles the bytes that one broker fetches for a link. */
import { SlidingRate, TokenBucket } from '@kavka/kernel'
import type { Allowance, Clock } from '@kavka/kernel'

export class CopyRate {
  /** Bytes per second. 0 is unlimited. */
  throttle = 0
  totalBytes = 0
  readonly #clock: Clock
  readonly #bucket = new TokenBucket()
  readonly #recent = new SlidingRate({ windowsMax: 6, windowMs: 1_000 })

  constructor(clock: Clock) {
    this.#clock = clock
  }

  get burstBytes(): number {
    return this.throttle === 0 ? Infinity : Math.ceil(this.throttle / 4)
  }

  get perSecond(): number {
    return Math.round(this.#recent.perSecond(this.#clock.monotonicMs()))
  }

  take(sizeBytes: number): void {
    const nowMs = this.#clock.monotonicMs()
    this.totalBytes += sizeBytes
    this.#recent.record(sizeBytes, nowMs)
    if (this.throttle > 0) this.#bucket.take(sizeBytes, this.#allowance, nowMs)
  }

  waitMs(): number {
    return this.throttle === 0 ? 0 : this.#bucket.waitMs(0, this.#allowance, this.#clock.monotonicMs())
  }

  get #allowance(): Allowance {
    return { perSecond: this.throttle, burst: this.burstBytes }
  }
}
