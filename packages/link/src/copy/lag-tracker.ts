/** Derives the lag of a partition from the high watermarks that the source has reported. Pure. */

interface Sample {
  readonly timeMs: number
  readonly endOffset: number
}

/** The distance between samples grows with the lag, which keeps their number small. */
const SAMPLES_PER_LAG = 16
const TREND_WINDOW_MS = 5_000

export class LagTracker {
  latest: Sample | null = null
  /** The partition has everything that the source had at this time. */
  completeMs: number | null = null
  catchUpPerSecond = 0
  /** The end in a later response whose records were not accepted. It never shows that the copy is complete. */
  uncheckedEnd: number | null = null
  readonly #pending: Sample[] = []
  #trendStart: { readonly timeMs: number; readonly lag: number } | null = null

  /** `timeMs` is when the fetch was sent. */
  observe(sample: Sample, copiedOffset: number): void {
    const { timeMs, endOffset } = sample
    this.advance(copiedOffset)
    this.latest = sample
    this.uncheckedEnd = null
    const [first, last] = [this.#pending[0], this.#pending.at(-1)]
    if (first === undefined || (timeMs - last!.timeMs) * SAMPLES_PER_LAG > timeMs - first.timeMs)
      this.#pending.push(sample)
    const lag = Math.max(0, endOffset - copiedOffset)
    const start = (this.#trendStart ??= { timeMs, lag })
    if (timeMs - start.timeMs < TREND_WINDOW_MS) return
    this.catchUpPerSecond = ((start.lag - lag) * 1_000) / (timeMs - start.timeMs)
    this.#trendStart = { timeMs, lag }
  }

  advance(copiedOffset: number): void {
    while (this.#pending.length > 0 && this.#pending[0]!.endOffset <= copiedOffset)
      this.completeMs = this.#pending.shift()!.timeMs
    if (this.latest !== null && this.latest.endOffset <= copiedOffset) this.completeMs = this.latest.timeMs
  }
}
