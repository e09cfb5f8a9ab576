/** A request that waits for an offset of a partition to reach `requiredOffset`. */
export interface OffsetWaiter {
  readonly requiredOffset: number
  /**
   * True if the request was completed elsewhere, for example by a timeout. Such a waiter is skipped and is later
   * removed from the list.
   */
  readonly isDone: boolean
}

const SWEEP_LENGTH_MIN = 32

/**
 * The waiters of one partition, sorted by offset. Offsets normally increase, so adding and completing are O(1). Only
 * the duplicate of an older batch is inserted earlier in the list.
 */
export class OffsetWaiters<T extends OffsetWaiter> {
  #waiters: T[] = []
  #head = 0
  #sweepAtLength = SWEEP_LENGTH_MIN

  get length(): number {
    return this.#waiters.length - this.#head
  }

  add(waiter: T): void {
    if (this.#waiters.length >= this.#sweepAtLength) this.#sweep()
    let at = this.#waiters.push(waiter) - 1
    while (at > this.#head && this.#waiters[at - 1]!.requiredOffset > waiter.requiredOffset) {
      this.#waiters[at] = this.#waiters[at - 1]!
      at--
    }
    this.#waiters[at] = waiter
  }

  /** Completes all waiters up to `offset`. `complete` must not add waiters to this list. */
  reached(offset: number, complete: (waiter: T) => void): void {
    if (this.#waiters.length === 0) return
    while (this.#head < this.#waiters.length && this.#waiters[this.#head]!.requiredOffset <= offset) {
      const waiter = this.#waiters[this.#head++]!
      if (!waiter.isDone) complete(waiter)
    }
    if (this.#head === this.#waiters.length) this.#clear()
  }

  /** Completes all waiters, regardless of offset. */
  drain(complete: (waiter: T) => void): void {
    const waiters = this.#waiters.slice(this.#head)
    this.#clear()
    for (const waiter of waiters) if (!waiter.isDone) complete(waiter)
  }

  #clear(): void {
    this.#waiters = []
    this.#head = 0
    this.#sweepAtLength = SWEEP_LENGTH_MIN
  }

  /** The cost of removing completed waiters is amortized: the next sweep runs when the list has doubled in length. */
  #sweep(): void {
    this.#waiters = this.#waiters.slice(this.#head).filter((waiter) => !waiter.isDone)
    this.#head = 0
    this.#sweepAtLength = Math.max(SWEEP_LENGTH_MIN, this.#waiters.length * 2)
  }
}
