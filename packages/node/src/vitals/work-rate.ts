import { RecentSamples } from './recent-samples.ts'

/** The recent work of a disk or a CPU. */
export class WorkRate {
  readonly #all = new RecentSamples()
  readonly #slow = new RecentSamples()
  readonly #slowMs = new RecentSamples()

  add(amount: number, elapsedMs: number, wasSlow: boolean, nowMs: number): void {
    this.#all.add(amount || null, nowMs)
    this.#slow.add(wasSlow ? amount : null, nowMs)
    this.#slowMs.add(wasSlow ? elapsedMs : null, nowMs)
  }

  /** A slow resource reports its work while it was slow. The average would hide a load that has just begun or ended. */
  perSecond(isSlow: boolean): number {
    const slowMs = isSlow ? this.#slowMs.sum : 0
    return slowMs === 0 ? this.#all.sumPerSecond : Math.round((1000 * this.#slow.sum) / slowMs)
  }
}
