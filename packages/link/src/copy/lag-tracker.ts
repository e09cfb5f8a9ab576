/** Derives the lag of a partition from the high watermarks that the source has reported. Pure. */

interface Sample {
  readonly timeMs: number
  readonly endOffset: number
  /** When the source last confirmed the leader that has reported the end, or -1. */
  readonly confirmedMs: number
}

/** The distance between samples grows with the lag, which keeps their number small. */
const SAMPLES_PER_LAG = 16
const TREND_WINDOW_MS = 5_000
/** Two intervals of the audit. After this time without a confirmation, the lag counts from the last one. */
const UNCONFIRMED_MS_MAX = 10_000

export class LagTracker {
  latest: Sample | null = null
  /** The partition has everything that a confirmed leader had at this time. The source may have replaced it since. */
  completeMs: number | null = null
  /** The partition has everything that the source had at this time, or -1. */
  confirmedMs = -1
  /** The start of the reported lag: `completeMs`, or `confirmedMs` if the next confirmation is overdue. */
  reportedMs: number | null = null
  catchUpPerSecond = 0
  /** The end in a later response whose records were not accepted. It never shows that the copy is complete. */
  uncheckedEnd: number | null = null
  readonly #pending: Sample[] = []
  #trendStart: { readonly timeMs: number; readonly lag: number } | null = null

  get isLatestConfirmed(): boolean {
    return this.latest !== null && isConfirmed(this.latest)
  }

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
    while (this.#pending.length > 0 && this.#pending[0]!.endOffset <= copiedOffset) this.#reach(this.#pending.shift()!)
    if (this.latest !== null && this.latest.endOffset <= copiedOffset) this.#reach(this.latest)
  }

  #reach(sample: Sample): void {
    const { timeMs, confirmedMs } = sample
    if (confirmedMs < 0) return
    this.completeMs = timeMs
    this.confirmedMs = Math.min(timeMs, confirmedMs)
    this.reportedMs = isConfirmed(sample) ? timeMs : confirmedMs
  }
}

function isConfirmed({ timeMs, confirmedMs }: Sample): boolean {
  return confirmedMs >= 0 && timeMs - confirmedMs < UNCONFIRMED_MS_MAX
}
