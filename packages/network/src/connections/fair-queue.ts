/** Serves client addresses in rotation, so that one host with many connections cannot starve the others. */
export class FairQueue<T> {
  /** The first address is served next. No set is empty. */
  readonly #byAddress = new Map<string, Set<T>>()
  #size = 0

  get size(): number {
    return this.#size
  }

  push(address: string, item: T): void {
    const items = this.#byAddress.get(address) ?? new Set()
    this.#byAddress.set(address, items.add(item))
    this.#size++
  }

  shift(): T | undefined {
    for (const [address, items] of this.#byAddress) {
      const [item] = items
      items.delete(item!)
      this.#size--
      this.#byAddress.delete(address)
      if (items.size > 0) this.#byAddress.set(address, items)
      return item
    }
    return undefined
  }
}
