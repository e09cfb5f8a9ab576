/** The log cleaner metrics (Kafka's `kafka.log:type=LogCleaner` and `LogCleanerManager`). */
import { maxOf } from '@kavka/kernel'
import type { Clock } from '@kavka/kernel'
import type { CleaningStatistics } from '../log/cleaner/cleaning-job.ts'
import type { CleanableRange } from '../log/cleaner/core/cleanable-range-plan.ts'

export class CleanerMetrics {
  readonly #clock: Clock
  #lookedMs: number
  /** From the last scan of all logs. */
  dirtiestPercent = 0
  overdueSecondsMax = 0
  /** From the last compaction pass. */
  recopyPercent = 0
  keyMemoryPercent = 0
  passSeconds = 0
  /** True if the cleaner thread exited unexpectedly. */
  hasLostThread = false
  /** Totals since startup. */
  bytesRead = 0
  bytesWritten = 0

  constructor(dependencies: { readonly scheduler: Clock }) {
    this.#clock = dependencies.scheduler
    this.#lookedMs = dependencies.scheduler.monotonicMs()
  }

  get sinceLastLookMs(): number {
    return Math.round(this.#clock.monotonicMs() - this.#lookedMs)
  }

  looked(ranges: readonly CleanableRange[], delayMsMax: number): void {
    this.#lookedMs = this.#clock.monotonicMs()
    const ratios = ranges.map(({ dirtyRatio }) => dirtyRatio)
    this.dirtiestPercent = Math.round(100 * maxOf(ratios, 0))
    this.overdueSecondsMax = Math.round(delayMsMax / 1_000)
  }

  refused(hasLostThread: boolean): void {
    this.hasLostThread = hasLostThread
  }

  cleaned({ bytesRead, bytesWritten, keyMemoryUse }: CleaningStatistics, tookMs: number): void {
    this.hasLostThread = false
    this.recopyPercent = bytesRead === 0 ? 0 : Math.round((100 * bytesWritten) / bytesRead)
    this.keyMemoryPercent = Math.round(100 * keyMemoryUse)
    this.passSeconds = Math.round(tookMs / 1_000)
    this.bytesRead += bytesRead
    this.bytesWritten += bytesWritten
  }
}
