import { RecentSamples } from '@kavka/controller'

/** The recent work of a disk or a CPU under strain. An average would hide a load that has just begun or ended. */
export class WorkRate {
  readonly #amounts = new RecentSamples()
  readonly #durationsMs = new RecentSamples()
  readonly #all = new RecentSamples()
  #sampledMs: number | null = null

  add(amount: number, wasStrained: boolean, nowMs: number): void {
    this.#amounts.add(wasStrained ? amount : null, nowMs)
    this.#durationsMs.add(wasStrained ? nowMs - (this.#sampledMs ?? nowMs) : null, nowMs)
    this.#all.add(amount, nowMs)
    this.#sampledMs = nowMs
  }

  get perSecond(): number {
    return Math.round((1000 * this.#amounts.sum) / Math.max(1, this.#durationsMs.sum))
  }

  /** Without any strain, the average shows the controller how much work a healthy peer does. */
  get perSecondOrAverage(): number {
    return this.#durationsMs.count > 0 ? this.perSecond : this.#all.sumPerSecond
  }
}
