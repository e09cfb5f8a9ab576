import { SlidingRate } from './sliding-rate.ts'
import type { SlidingRateOptions } from './sliding-rate.ts'

/** The mean of the values recorded in a sliding window. */
export class SlidingMean {
  readonly sum: SlidingRate
  readonly count: SlidingRate

  constructor(options: SlidingRateOptions) {
    this.sum = new SlidingRate(options)
    this.count = new SlidingRate(options)
  }

  record(value: number, nowMs: number): void {
    this.sum.record(value, nowMs)
    this.count.record(1, nowMs)
  }

  /** Returns 0 if nothing was recorded. */
  value(nowMs: number): number {
    return this.sum.total(nowMs) / Math.max(1, this.count.total(nowMs))
  }
}
