/**
 * Queues leader responses that truncate or restart a follower's log. Each response requires several blocking disk
 * syncs, and a restarted node can receive thousands of responses at once. Only a few are applied per event-loop tick,
 * so heartbeats and requests are not blocked.
 */
import type { Scheduler } from '@kavka/kernel'
import { OncePerTick } from '../once-per-tick.ts'

/** After this much time has been spent in an event-loop tick, no more truncations start in that tick. */
const TICK_MS_MAX = 2

export class TruncationQueue<Partition, Answer> {
  readonly #apply: (partition: Partition, answer: Answer) => void
  readonly #scheduler: Scheduler
  readonly #turn: OncePerTick
  /** In arrival order, at most one per partition. */
  readonly #waiting = new Map<Partition, Answer>()
  #spentMs = 0

  constructor(apply: (partition: Partition, answer: Answer) => void, dependencies: { readonly scheduler: Scheduler }) {
    this.#apply = apply
    this.#scheduler = dependencies.scheduler
    this.#turn = new OncePerTick(() => this.#continue(), dependencies)
  }

  /** Applies the response immediately or in a later tick. */
  add(partition: Partition, answer: Answer): void {
    this.#turn.request()
    if (this.#waiting.size === 0 && this.#spentMs < TICK_MS_MAX) this.#timed(partition, answer)
    else this.#waiting.set(partition, answer)
  }

  /**
   * Applies the partition's queued response immediately, so that it precedes other work on the partition. Returns false
   * if there is none.
   */
  settle(partition: Partition): boolean {
    const answer = this.#waiting.size === 0 ? undefined : this.#waiting.get(partition)
    if (answer === undefined) return false
    this.#waiting.delete(partition)
    this.#apply(partition, answer)
    return true
  }

  /** Drops the responses of a closed stream. The leader repeats them on the next stream. */
  clear(): void {
    this.#waiting.clear()
  }

  stop(): void {
    this.clear()
    this.#turn.stop()
  }

  #continue(): void {
    this.#spentMs = 0
    for (const [partition, answer] of this.#waiting) {
      if (this.#spentMs >= TICK_MS_MAX) return this.#turn.request()
      this.#waiting.delete(partition)
      this.#timed(partition, answer)
    }
    this.#spentMs = 0
  }

  #timed(partition: Partition, answer: Answer): void {
    const startedMs = this.#scheduler.monotonicMs()
    this.#apply(partition, answer)
    this.#spentMs += this.#scheduler.monotonicMs() - startedMs
  }
}
