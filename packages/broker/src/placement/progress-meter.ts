/** Estimates the remaining time from the recent rate, and detects an operation that makes no progress. */

/** Each move costs round trips even if it copies nothing. */
const MOVE_BYTES = 256 * 1024
const WINDOW_MS = 60_000
const WINDOW_MS_MIN = 3_000
export const NO_PROGRESS_MS = 60_000

interface Sample {
  readonly atMs: number
  readonly bytes: number
  readonly work: number
}

export class ProgressMeter {
  #samples: Sample[] = []
  #least: Sample | null = null

  /** Call when a new plan or a stall makes the earlier samples meaningless. */
  reset(): void {
    this.#samples = []
    this.#least = null
  }

  record(atMs: number, movesLeft: number, bytesLeft: number): void {
    const sample = { atMs, bytes: bytesLeft, work: bytesLeft + movesLeft * MOVE_BYTES }
    if (this.#least === null || sample.work < this.#least.work) this.#least = sample
    this.#samples = [...this.#samples.filter((one) => atMs - one.atMs <= WINDOW_MS), sample]
  }

  get isStuck(): boolean {
    return this.#least !== null && this.#samples.at(-1)!.atMs - this.#least.atMs >= NO_PROGRESS_MS
  }

  /** `atThrottle` is the time that the remaining bytes take at the throttle. It applies until a rate is known. */
  secondsLeft(atThrottle: number): number {
    // Empty partitions move at once, and their rate says nothing about the large ones.
    const copying = Math.min(atThrottle, this.#extrapolate('bytes') ?? atThrottle)
    return Math.ceil(Math.max(this.#extrapolate('work') ?? atThrottle, copying))
  }

  #extrapolate(measure: 'bytes' | 'work'): number | null {
    const [first, last] = [this.#samples[0], this.#samples.at(-1)]
    if (first === undefined || last === undefined) return null
    if (last.atMs - first.atMs < WINDOW_MS_MIN || last[measure] >= first[measure]) return null
    return (last[measure] * (last.atMs - first.atMs)) / (first[measure] - last[measure]) / 1_000
  }
}
