/** Limits the bytes, the operations and the disk time of one scrub. It has one operation in flight at most. */
import type { Scheduler } from '@kavka/kernel'
import { SCRUB_CHUNK_BYTES } from '../../log/scrub/segment-scrub.ts'
import type { ScrubPace } from '../../log/scrub/segment-scrub.ts'

export interface ScrubLimits {
  readonly bytesPerSecond: number
  /** A smaller operation counts as this many bytes, which bounds the IOPS for many small segments. */
  readonly operationBytesMin: number
  /** The largest share of the time with an operation in flight. A slow or busy disk thus slows the scrub down. */
  readonly timeShare: number
}

/** One operation that has hung must not suspend the scrub for hours. */
const PAUSE_MS_MAX = 30_000

export function backgroundLimits(bytesPerSecond: number): ScrubLimits {
  return { bytesPerSecond, operationBytesMin: SCRUB_CHUNK_BYTES, timeShare: 0.1 }
}

/** For a rate that the operator has chosen for one task. */
export function urgentLimits(bytesPerSecond: number): ScrubLimits {
  return { bytesPerSecond, operationBytesMin: SCRUB_CHUNK_BYTES / 4, timeShare: 0.5 }
}

export class ScrubThrottle implements ScrubPace {
  isStopped = false
  readonly #scheduler: Scheduler
  readonly #limits: () => ScrubLimits
  readonly #onRead: (bytes: number) => void
  #wake: () => void = () => {}

  constructor(scheduler: Scheduler, limits: () => ScrubLimits, onRead: (bytes: number) => void = () => {}) {
    this.#scheduler = scheduler
    this.#limits = limits
    this.#onRead = onRead
  }

  async run<Result>(segmentBytes: number, operation: () => Promise<Result>): Promise<Result> {
    const startedMs = this.#scheduler.monotonicMs()
    try {
      return await operation()
    } finally {
      this.#onRead(segmentBytes)
      const { bytesPerSecond, operationBytesMin, timeShare } = this.#limits()
      const elapsedMs = this.#scheduler.monotonicMs() - startedMs
      const budgetMs = (1_000 * Math.max(segmentBytes, operationBytesMin)) / bytesPerSecond
      await this.pause(Math.min(PAUSE_MS_MAX, Math.max(budgetMs, elapsedMs / timeShare) - elapsedMs))
    }
  }

  pause(delayMs: number): Promise<void> {
    if (this.isStopped) return Promise.resolve()
    return new Promise((resolve) => {
      const timer = this.#scheduler.after(delayMs, resolve)
      this.#wake = () => {
        timer.cancel()
        resolve()
      }
    })
  }

  stop(): void {
    this.isStopped = true
    this.#wake()
  }
}
