/** Starts the loads of two sides together. A side that has fewer steps in a measurement waits for the next one. */
export class StartLine<Side> {
  readonly #running: Set<Side>
  /** The number of measurements that each waiting side has finished. Its keys are in `#running`. */
  readonly #waiting = new Map<Side, number>()

  constructor(sides: readonly Side[]) {
    this.#running = new Set(sides)
  }

  /** Returns the sides that start their next load now. */
  arrive(side: Side, finishedCount: number): Side[] {
    this.#waiting.set(side, finishedCount)
    return this.#release()
  }

  /** Returns the sides that no longer wait for `side`. */
  leave(side: Side): Side[] {
    this.#running.delete(side)
    this.#waiting.delete(side)
    return this.#release()
  }

  #release(): Side[] {
    if (this.#waiting.size < this.#running.size) return []
    const earliest = Math.min(...this.#waiting.values())
    const released = [...this.#waiting].filter(([, count]) => count === earliest).map(([side]) => side)
    for (const side of released) this.#waiting.delete(side)
    return released
  }
}
