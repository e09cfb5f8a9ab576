/** Runs asynchronous work one at a time, in the order of arrival. */
export class Mutex {
  #last: Promise<void> = Promise.resolve()
  #size = 0

  /** The number of holders and waiters. */
  get size(): number {
    return this.#size
  }

  /** Resolves with the function that unlocks. Calling that function again has no effect. */
  async lock(): Promise<() => void> {
    const before = this.#last
    const { promise, resolve: open } = Promise.withResolvers<void>()
    this.#last = promise
    this.#size++
    await before
    let isHeld = true
    return () => {
      if (isHeld) this.#size--
      isHeld = false
      open()
    }
  }

  async run<Value>(work: () => Promise<Value>): Promise<Value> {
    const unlock = await this.lock()
    try {
      return await work()
    } finally {
      unlock()
    }
  }
}
