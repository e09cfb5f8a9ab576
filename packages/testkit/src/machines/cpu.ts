/** The CPU of a simulated process. Callbacks take no time until it is given a cost, and then they wait in a queue. */
import type { Scheduler } from '@kavka/kernel'

export interface CpuCost {
  /** The CPU time of one callback. */
  readonly callbackMs: number
  /** The CPU quota, at most 1. */
  readonly cores: number
}

export class SimulatedCpu {
  cost: CpuCost | null = null
  usedMs = 0
  /** The elapsed time of the callbacks, which includes the waits for the quota. */
  activeMs = 0
  readonly #scheduler: Scheduler
  /** Null while the CPU is idle. */
  #queue: (() => void)[] | null = null

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  /** Also true while a queue remains from an earlier cost, so that callbacks keep their order. */
  get isLimited(): boolean {
    return this.cost !== null || this.#queue !== null
  }

  submit(callback: () => void): void {
    if (this.#queue !== null) return void this.#queue.push(callback)
    this.#queue = [callback]
    this.#runNext()
  }

  readonly #runNext = (): void => {
    const callback = this.#queue!.shift()
    if (callback === undefined) return void (this.#queue = null)
    const { callbackMs = 0, cores = 1 } = this.cost ?? {}
    this.usedMs += callbackMs
    this.activeMs += callbackMs / cores
    this.#scheduler.after(callbackMs / cores, this.#runNext)
    callback()
  }
}
