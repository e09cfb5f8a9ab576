/** Spreads blocking work on many partitions over event-loop ticks, so that requests are served in between. */
import type { Scheduler } from '@kavka/kernel'
import { FifoQueue } from '../core/fifo-queue.ts'
import { PartitionTable } from '../core/partition-table.ts'
import { OncePerTick } from '../once-per-tick.ts'
import type { PartitionKey } from '../ports.ts'

/** After this much time has been spent in an event-loop tick, the queued partitions wait for the next one. */
const TICK_MS_MAX = 2

export class TickQuota {
  readonly #countMax: number
  readonly #work: (key: PartitionKey) => void
  readonly #queue = new FifoQueue<PartitionKey>()
  /** The queued partitions, for deduplication. */
  readonly #waiting = new PartitionTable<PartitionKey>()
  readonly #scheduler: Scheduler
  readonly #turn: OncePerTick
  #left: number

  /** `work` is called later for queued partitions. Newer metadata may have made the call unnecessary by then. */
  constructor(countMax: number, work: (key: PartitionKey) => void, dependencies: { readonly scheduler: Scheduler }) {
    this.#countMax = this.#left = countMax
    this.#work = work
    this.#scheduler = dependencies.scheduler
    this.#turn = new OncePerTick(() => this.#continue(), dependencies)
  }

  get waiting(): number {
    return this.#waiting.size
  }

  /** Returns true if the caller can do the work immediately. Otherwise the partition is queued. */
  admit(key: PartitionKey): boolean {
    if (this.#waiting.get(key) !== undefined) return false
    this.#turn.request()
    if (this.#left > 0 && this.#waiting.size === 0) {
      this.#left--
      return true
    }
    this.#waiting.set(key, key)
    this.#queue.push(key)
    return false
  }

  stop(): void {
    this.#turn.stop()
  }

  #continue(): void {
    const startedMs = this.#scheduler.monotonicMs()
    for (this.#left = this.#countMax; this.#left > 0 && this.#queue.length > 0; this.#left--) {
      if (this.#scheduler.monotonicMs() - startedMs >= TICK_MS_MAX) break
      const key = this.#queue.shift()!
      this.#waiting.delete(key)
      this.#work(key)
    }
    if (this.#queue.length > 0) this.#turn.request()
    else this.#left = this.#countMax
  }
}
