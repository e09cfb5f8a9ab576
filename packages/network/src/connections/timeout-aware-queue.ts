/**
 * A FIFO queue that postpones the entries whose clients are about to time out. Once the wait in a plain FIFO queue
 * reaches the clients' timeout, every response is slightly too late, and the retries keep the queue that long. A node
 * does not know that timeout, so the queue learns it from the clients that disconnect.
 */

/** The rest of the timeout is needed for replication and the response. */
const POSTPONE_SHARE = 0.75
/** A client that still waits has a longer timeout, and is served first. */
const RESTORE_SHARE = 1.25
const SAMPLE_WEIGHT = 0.1

export class TimeoutAwareQueue<Entry extends { readonly sinceMs: number }> {
  /** Invariant: both sets are in arrival order, and the postponed entries arrived first. */
  readonly #postponed = new Set<Entry>()
  readonly #recent = new Set<Entry>()
  #timeoutMs = Infinity

  get size(): number {
    return this.#postponed.size + this.#recent.size
  }

  add(entry: Entry): void {
    this.#recent.add(entry)
  }

  delete(entry: Entry): boolean {
    const wasQueued = this.#recent.delete(entry) || this.#postponed.delete(entry)
    // The next overload may have other clients.
    if (this.size === 0) this.#timeoutMs = Infinity
    return wasQueued
  }

  clientTimedOut(afterMs: number): void {
    if (this.#timeoutMs === Infinity) this.#timeoutMs = afterMs
    else this.#timeoutMs += SAMPLE_WEIGHT * (afterMs - this.#timeoutMs)
  }

  /** Returns the entry to serve next, without removing it. */
  peek(nowMs: number): Entry | undefined {
    const [oldest] = this.#postponed
    if (oldest !== undefined && nowMs - oldest.sinceMs >= RESTORE_SHARE * this.#timeoutMs) return oldest
    for (const entry of this.#recent) {
      if (nowMs - entry.sinceMs < POSTPONE_SHARE * this.#timeoutMs) return entry
      this.#recent.delete(entry)
      this.#postponed.add(entry)
    }
    return this.#postponed.values().next().value
  }
}
