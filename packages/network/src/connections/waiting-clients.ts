/**
 * Queues clients that wait for a connection slot. Each listener has its own queue, so a full listener does not block
 * the other listeners.
 */
export class WaitingClients<Listener> {
  readonly #byListener = new Map<Listener, Map<() => void, number>>()
  #arrivals = 0

  get size(): number {
    return this.#byListener.values().reduce((count, waiting) => count + waiting.size, 0)
  }

  add(listener: Listener, begin: () => void): void {
    this.#byListener.getOrInsertComputed(listener, () => new Map()).set(begin, this.#arrivals++)
  }

  /** Returns false if the client was not waiting. */
  delete(listener: Listener, begin: () => void): boolean {
    return this.#byListener.get(listener)?.delete(begin) ?? false
  }

  /**
   * Removes and returns the longest-waiting client among the listeners that have a free slot. Returns null if there is
   * no such client.
   */
  takeNext(
    hasRoom: (listener: Listener) => boolean,
  ): { readonly listener: Listener; readonly begin: () => void } | null {
    let next: { readonly listener: Listener; readonly begin: () => void; readonly arrival: number } | null = null
    for (const [listener, waiting] of this.#byListener) {
      const [first] = waiting
      if (first !== undefined && hasRoom(listener) && (next === null || first[1] < next.arrival))
        next = { listener, begin: first[0], arrival: first[1] }
    }
    if (next !== null) this.delete(next.listener, next.begin)
    return next
  }
}
