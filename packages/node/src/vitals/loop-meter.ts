/** Measures how late the event loop is, and how much work it does. */
import { LATE_MS, RecentSamples, VITALS_INTERVAL_MS } from '@kavka/controller'
import { WorkRate } from './work-rate.ts'

const SAMPLES_MIN = 3
/** A new process is slower than its peers until it has loaded its state and compiled its code. */
const WARM_UP_MS = 10_000
export const SATURATED_PERCENT = 90
/** A shorter burst of work explains no stalled stream. */
const SATURATED_AFTER_MS = 500
/** The time that the stalled streams get to resume after the work has ended. */
const SATURATION_HOLD_MS = 1_000

/** Totals since the start of the process. */
export interface LoopTimes {
  readonly atMs: number
  readonly workMs: number
  /** The time in which the event loop was not waiting for events. */
  readonly activeMs: number
}

export class LoopMeter {
  /** An estimate of the current length of an event-loop tick. Unlike `delayMs`, it is known during the warm-up. */
  tickMs = 0
  readonly #delays = new RecentSamples()
  readonly #utilization = new RecentSamples()
  readonly #work = new WorkRate()
  readonly #warmAtMs: number
  #last: LoopTimes
  #idleAtMs: number
  #saturatedAtMs = -Infinity

  constructor(start: LoopTimes) {
    this.#last = start
    this.#idleAtMs = start.atMs
    this.#warmAtMs = start.atMs + WARM_UP_MS
  }

  /** -1 if it is not known yet. */
  get delayMs(): number {
    return this.#delays.count < SAMPLES_MIN ? -1 : Math.max(this.#delays.median, this.#delays.stutterMs)
  }

  get pauseMs(): number {
    return this.#delays.pauseMs
  }

  get utilizationPercent(): number {
    return this.#utilization.median
  }

  get workMsPerSecond(): number {
    return this.#work.perSecondOrAverage
  }

  /** Unlike the medians, this follows a change within a second. */
  get isSaturated(): boolean {
    return this.#last.atMs - this.#saturatedAtMs < SATURATION_HOLD_MS
  }

  /** Call it every `VITALS_INTERVAL_MS`. */
  sample(now: LoopTimes): void {
    const { atMs } = now
    const elapsedMs = Math.max(VITALS_INTERVAL_MS, atMs - this.#last.atMs)
    const delayMs = elapsedMs - VITALS_INTERVAL_MS
    const percent = Math.min(100, (100 * (now.activeMs - this.#last.activeMs)) / elapsedMs)
    if (atMs >= this.#warmAtMs) {
      this.#delays.add(delayMs, atMs)
      this.#utilization.add(percent, atMs)
      this.#work.add(now.workMs - this.#last.workMs, delayMs >= LATE_MS || percent >= 50, atMs)
    }
    if (percent < SATURATED_PERCENT) this.#idleAtMs = atMs
    else if (this.isSaturated || atMs - this.#idleAtMs >= SATURATED_AFTER_MS) this.#saturatedAtMs = atMs
    this.tickMs = Math.max(delayMs, this.tickMs / 2)
    this.#last = now
  }
}
