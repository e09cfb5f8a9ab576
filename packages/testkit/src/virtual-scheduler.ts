/** A scheduler with virtual time that tests advance explicitly. */
import { setImmediate } from 'node:timers'
import { assert, BinaryHeap } from '@kavka/kernel'
import type { Scheduler, TimerHandle } from '@kavka/kernel'

class Task implements TimerHandle {
  readonly atMs: number
  /** Breaks ties: tasks with the same due time run in scheduling order. */
  readonly order: number
  callback: () => void
  isCancelled = false

  constructor(atMs: number, order: number, callback: () => void) {
    this.atMs = atMs
    this.order = order
    this.callback = callback
  }

  /**
   * The task stays queued until it is due. The callback is released immediately, because it may retain a request and
   * its response.
   */
  cancel(): void {
    this.isCancelled = true
    this.callback = nothing
  }
}

function nothing(): void {}

export interface VirtualSchedulerOptions {
  /** The value of `wallMs` when `monotonicMs` is 0. */
  readonly wallMsAtStart?: number
}

const WALL_MS_AT_START = 1_700_000_000_000

/**
 * A Scheduler whose clock jumps from task to task in a fixed order. The `…Sync` methods are for synchronous code. The
 * other methods let promises settle after each task, which also makes asynchronous code deterministic.
 */
export class VirtualScheduler implements Scheduler {
  readonly #wallMsAtStart: number
  readonly #tasks = new BinaryHeap(isBefore)
  #nowMs = 0
  #order = 0

  constructor(options: VirtualSchedulerOptions = {}) {
    this.#wallMsAtStart = options.wallMsAtStart ?? WALL_MS_AT_START
  }

  wallMs(): number {
    return this.#wallMsAtStart + Math.floor(this.#nowMs)
  }

  monotonicMs(): number {
    return this.#nowMs
  }

  after(delayMs: number, callback: () => void): TimerHandle {
    assert(delayMs >= 0, 'delay must not be negative', { delayMs })
    const task = new Task(this.#nowMs + delayMs, this.#order++, callback)
    this.#tasks.push(task)
    return task
  }

  soon(callback: () => void): void {
    this.after(0, callback)
  }

  /** Advances the clock to the next task and runs it. Returns false if nothing is scheduled. */
  runNextSync(): boolean {
    const task = this.#takeNext(Infinity)
    if (task === null) return false
    task.callback()
    return true
  }

  /** Advances the clock by `durationMs` and runs all tasks that become due. */
  advanceSync(durationMs: number): void {
    const endMs = this.#nowMs + durationMs
    for (let task = this.#takeNext(endMs); task !== null; task = this.#takeNext(endMs)) task.callback()
    this.#nowMs = endMs
  }

  /** Like `advanceSync`, but lets promises settle after each task. */
  async advance(durationMs: number): Promise<void> {
    const endMs = this.#nowMs + durationMs
    await settle()
    for (let task = this.#takeNext(endMs); task !== null; task = this.#takeNext(endMs)) {
      task.callback()
      await settle()
    }
    this.#nowMs = endMs
  }

  /** Runs tasks until `condition` holds. Returns false if `timeoutMs` of virtual time passes or no tasks remain. */
  async runUntil(condition: () => boolean, timeoutMs = 60_000): Promise<boolean> {
    const endMs = this.#nowMs + timeoutMs
    await settle()
    while (!condition()) {
      const task = this.#takeNext(endMs)
      if (task === null) return false
      task.callback()
      await settle()
    }
    return true
  }

  #takeNext(endMs: number): Task | null {
    while (this.#tasks.size > 0 && this.#tasks.peek()!.atMs <= endMs) {
      const task = this.#tasks.pop()!
      if (task.isCancelled) continue
      assert(task.atMs >= this.#nowMs, 'time must not go back', { atMs: task.atMs, nowMs: this.#nowMs })
      this.#nowMs = task.atMs
      return task
    }
    return null
  }
}

function isBefore(one: Task, other: Task): boolean {
  return one.atMs < other.atMs || (one.atMs === other.atMs && one.order < other.order)
}

/** Resolves when no promise callback is left to run. */
function settle(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(resolve)
  })
}
