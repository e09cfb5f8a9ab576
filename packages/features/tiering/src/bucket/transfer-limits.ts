/** Limits the concurrency and the byte rate of a broker's uploads, or of its downloads. */
import { LONG_MAX, TokenBucket } from '@kavka/kernel'
import type { Scheduler, Signal } from '@kavka/kernel'

/** A changed quota takes effect after at most this long. */
const QUOTA_CHECK_MS = 1_000
/** One ordinary transfer follows this many bytes with priority, so that a long backup does not stop tiered storage. */
const PRIORITY_BYTES_MAX = 64 * 2 ** 20

export interface TransferLimitsDependencies {
  readonly scheduler: Scheduler
  /** Ends every wait. */
  readonly stopped: Signal
  readonly concurrencyMax: () => number
  readonly bytesPerSecond: () => number
}

export interface Transfers {
  /** Starts the tasks in the order of the calls. */
  run<T>(task: () => Promise<T>): Promise<T>
  /** Waits until the earlier transfers are paid for, and then charges this one. */
  throttle(sizeBytes: number): Promise<void>
}

interface Queue {
  readonly waiting: Set<() => void>
  running: number
  throttled: number
}

export class TransferLimits implements Transfers {
  /** These transfers share the quota. They have their own slots, because a throttled task keeps its slot for long. */
  readonly withPriority: Transfers = {
    run: (task) => this.#run(this.#priority, task),
    throttle: (sizeBytes) => this.#throttle(this.#priority, sizeBytes),
  }
  readonly #dependencies: TransferLimitsDependencies
  readonly #tokens = new TokenBucket()
  readonly #ordinary: Queue = { waiting: new Set(), running: 0, throttled: 0 }
  readonly #priority: Queue = { waiting: new Set(), running: 0, throttled: 0 }
  /** Since the last ordinary transfer. */
  #priorityBytes = 0

  constructor(dependencies: TransferLimitsDependencies) {
    this.#dependencies = dependencies
  }

  run<T>(task: () => Promise<T>): Promise<T> {
    return this.#run(this.#ordinary, task)
  }

  throttle(sizeBytes: number): Promise<void> {
    return this.#throttle(this.#ordinary, sizeBytes)
  }

  async #run<T>(queue: Queue, task: () => Promise<T>): Promise<T> {
    await new Promise<void>((resolve) => {
      queue.waiting.add(resolve)
      this.#admit(queue)
    })
    try {
      return await task()
    } finally {
      queue.running--
      this.#admit(queue)
    }
  }

  async #throttle(queue: Queue, sizeBytes: number): Promise<void> {
    const { scheduler, stopped, bytesPerSecond } = this.#dependencies
    queue.throttled++
    for (let perSecond = bytesPerSecond(); perSecond < LONG_MAX && stopped.count === 0; perSecond = bytesPerSecond()) {
      const allowance = { perSecond, burst: perSecond }
      const waitMs = this.#tokens.waitMs(0, allowance, scheduler.monotonicMs())
      if (waitMs === 0 && this.#isNext(queue)) {
        this.#tokens.take(sizeBytes, allowance, scheduler.monotonicMs())
        this.#priorityBytes = queue === this.#priority ? this.#priorityBytes + sizeBytes : 0
        break
      }
      await stopped.until(() => stopped.count > 0, scheduler, Math.min(waitMs || Infinity, QUOTA_CHECK_MS))
    }
    queue.throttled--
  }

  #isNext(queue: Queue): boolean {
    const isOrdinaryDue = this.#priorityBytes >= PRIORITY_BYTES_MAX
    if (queue === this.#priority) return !isOrdinaryDue || this.#ordinary.throttled === 0
    return isOrdinaryDue || this.#priority.running + this.#priority.throttled === 0
  }

  #admit(queue: Queue): void {
    for (const start of queue.waiting) {
      if (queue.running >= this.#dependencies.concurrencyMax()) return
      queue.waiting.delete(start)
      queue.running++
      start()
    }
  }
}
