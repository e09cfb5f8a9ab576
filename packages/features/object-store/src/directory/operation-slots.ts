import type { Scheduler } from '@kavka/kernel'
import { closedFailure, StoreFailure } from '../backend.ts'

interface Operation {
  readonly run: () => Promise<void>
  readonly fail: (failure: StoreFailure) => void
}

/**
 * Limits the number of concurrent file operations. An operation on an unresponsive network mount cannot be canceled and
 * blocks a thread of the pool that also syncs the partition logs. Its call therefore times out, but it keeps its slot.
 */
export class OperationSlots {
  readonly #count: number
  readonly #timeoutMs: number
  readonly #scheduler: Scheduler
  readonly #waiting: Operation[] = []
  readonly #running = new Set<{ isOverdue: boolean; cancel(): void }>()
  #isClosed = false

  constructor(count: number, timeoutMs: number, scheduler: Scheduler) {
    this.#count = count
    this.#timeoutMs = timeoutMs
    this.#scheduler = scheduler
  }

  run<T>(operation: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ run: () => operation().then(resolve, reject), fail: reject })
      this.#advance()
    })
  }

  close(): void {
    this.#isClosed = true
    for (const slot of this.#running) slot.cancel()
    this.#advance()
  }

  #advance(): void {
    while (!this.#isClosed && this.#waiting.length > 0 && this.#running.size < this.#count)
      this.#start(this.#waiting.shift()!)
    if (this.#isClosed || [...this.#running].every(({ isOverdue }) => isOverdue))
      for (const { fail } of this.#waiting.splice(0)) fail(this.#isClosed ? closedFailure() : this.#timedOut())
  }

  #start({ run, fail }: Operation): void {
    const timer = this.#scheduler.after(this.#timeoutMs, () => {
      slot.isOverdue = true
      fail(this.#timedOut())
      this.#advance()
    })
    const slot = { isOverdue: false, cancel: () => timer.cancel() }
    this.#running.add(slot)
    void run().finally(() => {
      timer.cancel()
      this.#running.delete(slot)
      this.#advance()
    })
  }

  #timedOut(): StoreFailure {
    return new StoreFailure('unavailable', `the file system did not respond for ${this.#timeoutMs} ms. Check the mount`)
  }
}
