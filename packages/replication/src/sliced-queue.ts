/**
 * Spreads blocking work on many partitions over time slices, so that heartbeats and requests are served in between.
 * Writes wait for this work, so the job is urgent.
 */
import { SlicedJob } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'

export class SlicedQueue<Key, Item> {
  readonly #scheduler: Scheduler
  readonly #stepsMax: number
  readonly #work: (item: Item, key: Key) => void
  readonly #job: SlicedJob
  /** In arrival order. */
  readonly #waiting = new Map<Key, Item>()
  /** The number of items that have skipped the queue in this tick. */
  #admitted = 0
  #isStopped = false

  constructor(
    stepsMax: number,
    work: (item: Item, key: Key) => void,
    { scheduler }: { readonly scheduler: Scheduler },
  ) {
    this.#scheduler = scheduler
    this.#stepsMax = stepsMax
    this.#work = work
    this.#job = new SlicedJob(scheduler, { priority: 'urgent', stepsMax })
  }

  /** Returns true if the caller can do the work immediately. Otherwise the item is queued. */
  admit(key: Key, item: Item): boolean {
    if (this.#waiting.size > 0 || this.#admitted === this.#stepsMax) {
      this.add(key, item)
      return false
    }
    if (this.#admitted++ === 0) this.#scheduler.soon(() => (this.#admitted = 0))
    return true
  }

  /** A key that is already queued keeps its position. */
  add(key: Key, item: Item): void {
    if (this.#isStopped) return
    this.#waiting.set(key, item)
    if (!this.#job.isPending) this.#job.startLater(this.#drain())
  }

  /** Does the queued work of `key` immediately, so that it precedes other work. Returns false if there is none. */
  settle(key: Key): boolean {
    const item = this.#waiting.size === 0 ? undefined : this.#waiting.get(key)
    if (item === undefined) return false
    this.#waiting.delete(key)
    this.#work(item, key)
    return true
  }

  clear(): void {
    this.#waiting.clear()
  }

  stop(): void {
    this.#isStopped = true
    this.clear()
  }

  *#drain(): Generator<void> {
    for (const key of this.#waiting.keys()) {
      this.settle(key)
      yield
    }
  }
}
