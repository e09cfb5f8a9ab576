import type { Scheduler } from '@kavka/kernel'

export interface TickEndWriter {
  writeAtTickEnd(): void
}

/** Writes all logs that became dirty in an event-loop tick, from one callback at the end of the tick. */
export class TickEnd {
  readonly #scheduler: Scheduler
  #writers: TickEndWriter[] = []

  constructor(dependencies: { readonly scheduler: Scheduler }) {
    this.#scheduler = dependencies.scheduler
  }

  add(writer: TickEndWriter): void {
    if (this.#writers.length === 0) this.#scheduler.soon(this.writeNow)
    this.#writers.push(writer)
  }

  readonly writeNow = (): void => {
    if (this.#writers.length === 0) return
    const writers = this.#writers
    this.#writers = []
    for (const writer of writers) writer.writeAtTickEnd()
  }
}
