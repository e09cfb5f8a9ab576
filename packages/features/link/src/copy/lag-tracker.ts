/** Derives the lag of a partition from the high watermarks that the source has reported. Pure. */

interface Sample {
  /** When the fetch was sent. */
  readonly timeMs: number
  readonly endOffset: number
  /** When the source last confirmed the leader that has reported the end. */
  readonly confirmedMs: number | null
}

/** Null stands for unknown. */
export interface Lag {
  readonly records: number | null
  /** The copy has all records that the source had this long ago. */
  readonly ms: number | null
  /** Like `ms`, but it also holds if the source has replaced its leader since the last confirmation. */
  readonly confirmedMs: number | null
}

/** The distance between samples grows with the lag, which keeps their number small. */
const SAMPLES_PER_LAG = 16
const TREND_WINDOW_MS = 5_000
/** Two intervals of the audit. After this time without a confirmation, the lag counts from the last one. */
const UNCONFIRMED_MS_MAX = 10_000
/** A partition without lag in records has none in time either, as long as its last sample is this recent. */
const CURRENT_MS = 2_000
/** An older sample does not show the source's end. */
const FRESH_MS = 5_000

export class LagTracker {
  readonly #pending: Sample[] = []
  #latest: Sample | null = null
  /** The latest sample of a confirmed leader that the copy has reached. */
  #reached: (Sample & { readonly confirmedMs: number }) | null = null
  #uncheckedEnd: number | null = null
  #emptyMs: number | null = null
  #timestampMs: number | null = null
  #trendStart: { readonly timeMs: number; readonly lag: number } | null = null
  #catchUpPerSecond = 0

  get catchUpPerSecond(): number {
    return this.#catchUpPerSecond
  }

  /** The log lacks no tombstone from before this time, because it was then complete or empty. -1 if it is unknown. */
  get coveredMs(): number {
    const completeMs = this.#reached === null ? -1 : Math.min(this.#reached.timeMs, this.#reached.confirmedMs)
    return Math.floor(Math.max(completeMs, this.#emptyMs ?? -1))
  }

  /** An unchecked end comes from a later response whose records were not accepted. */
  sourceEnd(includesUnchecked: boolean): number | null {
    return (includesUnchecked ? this.#uncheckedEnd : null) ?? this.#latest?.endOffset ?? null
  }

  noteUncheckedEnd(endOffset: number): void {
    this.#uncheckedEnd = endOffset
  }

  noteEmptyLog(timeMs: number): void {
    this.#emptyMs = timeMs
  }

  /** Takes the timestamp of the last copied batch. */
  noteTimestamp(timestampMs: number): void {
    if (timestampMs >= 0) this.#timestampMs = timestampMs
  }

  observe(sample: Sample, copiedOffset: number): void {
    const { timeMs, endOffset } = sample
    this.#advance(copiedOffset)
    this.#latest = sample
    this.#uncheckedEnd = null
    const [first, last] = [this.#pending[0], this.#pending.at(-1)]
    if (first === undefined || (timeMs - last!.timeMs) * SAMPLES_PER_LAG > timeMs - first.timeMs)
      this.#pending.push(sample)
    this.#advance(copiedOffset)
    const lag = Math.max(0, endOffset - copiedOffset)
    const start = (this.#trendStart ??= { timeMs, lag })
    if (timeMs - start.timeMs < TREND_WINDOW_MS) return
    this.#catchUpPerSecond = ((start.lag - lag) * 1_000) / (timeMs - start.timeMs)
    this.#trendStart = { timeMs, lag }
  }

  /** A partition that does not fetch cannot know how many records the source has received since. */
  measure(copiedOffset: number, nowMs: number, isFetching: boolean): Lag {
    this.#advance(copiedOffset)
    const [latest, reached] = [this.#latest, this.#reached]
    if (latest === null) return { records: null, ms: null, confirmedMs: null }
    const ageMs = nowMs - latest.timeMs
    const behind = Math.max(0, this.sourceEnd(true)! - copiedOffset)
    // The log of a replaced leader seems idle.
    const isKnown = isFetching && ageMs < FRESH_MS && (behind > 0 || isConfirmed(latest))
    const records = isKnown ? behind : null
    if (reached === null) return { records, ms: this.#firstCopyLagMs(nowMs), confirmedMs: null }
    const completeMs = isConfirmed(reached) ? reached.timeMs : reached.confirmedMs
    if (records === 0 && ageMs < CURRENT_MS) return { records, ms: 0, confirmedMs: since(reached.confirmedMs, nowMs) }
    return {
      records,
      ms: since(completeMs, nowMs),
      confirmedMs: since(Math.min(reached.timeMs, reached.confirmedMs), nowMs),
    }
  }

  /** Only the timestamps show how far the copy is. One that is later than a sample which the copy lacks is wrong. */
  #firstCopyLagMs(nowMs: number): number | null {
    const timestampMs = this.#timestampMs
    const limitMs = (this.#pending[0] ?? this.#latest!).timeMs
    return timestampMs === null || timestampMs > limitMs ? null : since(timestampMs, nowMs)
  }

  #advance(copiedOffset: number): void {
    while (this.#pending.length > 0 && this.#pending[0]!.endOffset <= copiedOffset) this.#reach(this.#pending.shift()!)
    if (this.#latest !== null && this.#latest.endOffset <= copiedOffset) this.#reach(this.#latest)
  }

  #reach({ timeMs, endOffset, confirmedMs }: Sample): void {
    if (confirmedMs !== null) this.#reached = { timeMs, endOffset, confirmedMs }
  }
}

function isConfirmed({ timeMs, confirmedMs }: Sample): boolean {
  return confirmedMs !== null && timeMs - confirmedMs < UNCONFIRMED_MS_MAX
}

function since(timeMs: number, nowMs: number): number {
  return Math.max(0, Math.ceil(nowMs - timeMs))
}
