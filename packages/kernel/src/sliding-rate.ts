import { assert } from './assert.ts'

export interface SlidingRateOptions {
  /** The number of retained windows, including the current one (`quota.window.num`). */
  readonly windowsMax: number
  readonly windowMs: number
}

interface Window {
  readonly startMs: number
  total: number
  max: number
}

/**
 * Measures a rate over sliding windows, as Kafka does for quotas. The measured period is never shorter than the length
 * of all windows except one, so a burst after an idle period does not appear as a high rate.
 */
export class SlidingRate {
  readonly #options: SlidingRateOptions
  /** Oldest first. Empty windows are not stored. */
  #windows: Window[] = []

  constructor(options: SlidingRateOptions) {
    assert(options.windowsMax > 0 && options.windowMs > 0, 'a rate has windows', { ...options })
    this.#options = options
  }

  record(amount: number, nowMs: number): void {
    this.#forgetOld(nowMs)
    const last = this.#windows.at(-1)
    if (last !== undefined && nowMs - last.startMs < this.#options.windowMs) {
      last.total += amount
      last.max = Math.max(last.max, amount)
    } else this.#windows.push({ startMs: nowMs, total: amount, max: amount })
  }

  total(nowMs: number): number {
    this.#forgetOld(nowMs)
    return this.#windows.reduce((sum, { total }) => sum + total, 0)
  }

  /** The largest single amount, or 0. */
  max(nowMs: number): number {
    this.#forgetOld(nowMs)
    return Math.max(0, ...this.#windows.map(({ max }) => max))
  }

  perSecond(nowMs: number): number {
    return (this.total(nowMs) * 1_000) / this.#spanMs(nowMs)
  }

  isIdle(nowMs: number): boolean {
    this.#forgetOld(nowMs)
    return this.#windows.length === 0
  }

  #spanMs(nowMs: number): number {
    const { windowsMax, windowMs } = this.#options
    const elapsedMs = nowMs - (this.#windows[0]?.startMs ?? nowMs)
    const missing = Math.max(0, windowsMax - 1 - Math.floor(elapsedMs / windowMs))
    return Math.max(windowMs, elapsedMs + missing * windowMs)
  }

  #forgetOld(nowMs: number): void {
    const { windowsMax, windowMs } = this.#options
    const oldestMs = nowMs - windowsMax * windowMs
    while (this.#windows.length > 0 && this.#windows[0]!.startMs <= oldestMs) this.#windows.shift()
  }
}
