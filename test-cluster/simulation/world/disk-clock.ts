/** Simulates disk latency. A completion is delivered to the requesting process, which may be paused or dead by then. */
import type { Scheduler, TimerHandle } from '@kavka/kernel'
import type { SimulatedProcess } from '@kavka/testkit'

export interface DiskClockDependencies {
  readonly scheduler: Scheduler
  /** Added to the base sync latency. */
  readonly extraDelayMs: () => number
}

export class DiskClock implements Scheduler {
  readonly #scheduler: Scheduler
  readonly #extraDelayMs: () => number
  /** The completions that a hung disk withholds. Null while the disk works. */
  #withheld: (() => void)[] | null = null
  /** The process that currently uses the disk. */
  process: SimulatedProcess | null = null

  constructor({ scheduler, extraDelayMs }: DiskClockDependencies) {
    this.#scheduler = scheduler
    this.#extraDelayMs = extraDelayMs
  }

  wallMs(): number {
    return this.#scheduler.wallMs()
  }

  monotonicMs(): number {
    return this.#scheduler.monotonicMs()
  }

  after(delayMs: number, callback: () => void): TimerHandle {
    const waiting = this.process ?? this.#scheduler
    return waiting.after(delayMs + this.#extraDelayMs(), () => {
      if (this.#withheld === null) callback()
      else this.#withheld.push(() => waiting.soon(callback))
    })
  }

  get isHung(): boolean {
    return this.#withheld !== null
  }

  setHung(isHung: boolean): void {
    const withheld = this.#withheld ?? []
    this.#withheld = isHung ? withheld : null
    if (!isHung) for (const complete of withheld) complete()
  }

  soon(callback: () => void): void {
    this.after(0, callback)
  }
}
