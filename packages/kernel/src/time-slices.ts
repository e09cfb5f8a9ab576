/**
 * Runs long jobs in time slices, so that the node keeps serving requests. An event loop has two slices per tick, which
 * all jobs share, so many jobs do not add up to a stall. One is for work that starts at once. The other is for paused
 * jobs, which resume in the order in which they paused. Urgent and background jobs go first in alternate ticks. No kind
 * can starve another.
 */
import type { Scheduler, TimerHandle } from './time.ts'

/** A job is urgent if acknowledgments wait for it. */
export type JobPriority = 'urgent' | 'background'

const FIRST_SLICE_MS = 2
/** An acks=all write takes several ticks, and waits for one slice in each. */
const SLICE_MS_MIN = 0.5
const SLICE_MS_MAX = 10

class LoopBudget {
  readonly #scheduler: Scheduler
  /** The time of the work that has started at once in this tick, or null if there was none. */
  #inlineMs: number | null = null
  /** Each job receives the end of its slice. Invariant: one call of `#resumeOne` is scheduled per job. */
  readonly #jobs: Record<JobPriority, ((endMs: number) => void)[]> = { urgent: [], background: [] }
  #isUrgentFirst = false
  /** The end of this tick's slice, or null if no job has resumed in this tick. */
  #endMs: number | null = null
  #pausedMs = 0

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  get inlineLeftMs(): number {
    return SLICE_MS_MAX - (this.#inlineMs ?? 0)
  }

  spendInline(durationMs: number): void {
    if (this.#inlineMs === null) this.#scheduler.soon(this.#renewInline)
    this.#inlineMs = (this.#inlineMs ?? 0) + durationMs
  }

  readonly #renewInline = (): void => {
    this.#inlineMs = null
  }

  add(resume: (endMs: number) => void, priority: JobPriority): void {
    this.#pausedMs = this.#scheduler.monotonicMs()
    this.#jobs[priority].push(resume)
    this.#scheduler.soon(this.#resumeOne)
  }

  readonly #resumeOne = (): void => {
    const nowMs = this.#scheduler.monotonicMs()
    const { urgent, background } = this.#jobs
    if (this.#endMs === null) {
      this.#isUrgentFirst = urgent.length > 0 && !this.#isUrgentFirst
      // The slice grows with the rest of the tick. Otherwise, jobs would hardly advance on a busy node.
      this.#endMs = nowMs + Math.min(SLICE_MS_MAX, Math.max(SLICE_MS_MIN, (nowMs - this.#pausedMs) / 2))
      this.#scheduler.soon(() => (this.#endMs = null))
    }
    if (nowMs >= this.#endMs) return this.#scheduler.soon(this.#resumeOne)
    const resume = this.#isUrgentFirst ? (urgent.shift() ?? background.shift()) : (background.shift() ?? urgent.shift())
    resume!(this.#endMs)
  }
}

const budgets = new WeakMap<Scheduler, LoopBudget>()

function budgetOf(scheduler: Scheduler): LoopBudget {
  if (scheduler.base !== undefined) return budgetOf(scheduler.base)
  let budget = budgets.get(scheduler)
  if (budget === undefined) budgets.set(scheduler, (budget = new LoopBudget(scheduler)))
  return budget
}

/**
 * Runs `work` at once, or returns null if this tick has no time left for such work. For a request that would otherwise
 * wait for a thread or for a later tick. `work` receives the time at which it must pause.
 */
export function runInline<Value>(scheduler: Scheduler, work: (endMs: number) => Value): Value | null {
  const budget = budgetOf(scheduler)
  if (budget.inlineLeftMs <= 0) return null
  const startedMs = scheduler.monotonicMs()
  const value = work(startedMs + budget.inlineLeftMs)
  budget.spendInline(scheduler.monotonicMs() - startedMs)
  return value
}

/** Like `TimeSlicer.next`, for synchronous code. `work` receives the time at which it must pause. */
export function inNextSlice(
  scheduler: Scheduler,
  work: (endMs: number) => void,
  priority: JobPriority = 'background',
): void {
  budgetOf(scheduler).add(work, priority)
}

/** Tracks the time slice of one job. The first slice starts at once, so a short job rarely waits. */
export class TimeSlicer {
  readonly #scheduler: Scheduler
  #endMs: number
  /** The length of the first slice, until the job pauses. Only then is the slice known to be used up. */
  #unspentMs: number

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
    this.#unspentMs = Math.min(FIRST_SLICE_MS, budgetOf(scheduler).inlineLeftMs)
    this.#endMs = scheduler.monotonicMs() + this.#unspentMs
  }

  get isOver(): boolean {
    return this.#scheduler.monotonicMs() >= this.#endMs
  }

  /** Yields to the event loop, and resolves when the job's next slice starts. */
  async next(priority: JobPriority = 'background'): Promise<void> {
    const budget = budgetOf(this.#scheduler)
    if (this.#unspentMs > 0 && this.isOver) budget.spendInline(this.#unspentMs)
    this.#unspentMs = 0
    this.#endMs = await new Promise<number>((resume) => budget.add(resume, priority))
  }

  /** Await this between the items of a job. */
  async yieldIfExpired(): Promise<void> {
    if (this.isOver) await this.next()
  }
}

export interface SlicedJobOptions {
  readonly priority: JobPriority
  /** Ends a slice that still has time. In virtual time, steps take no time, so only this limit ends a slice. */
  readonly stepsMax: number
  /** A delay between slices, which lets timers and messages come between them in virtual time too. */
  readonly pauseMs?: number
  /** Runs each slice after the first, for example to handle its exceptions. */
  readonly guarded?: (slice: () => void) => void
}

/** Runs one cancelable computation at a time, without promises. Each `yield` ends a step. A slice has at least one. */
export class SlicedJob {
  readonly #scheduler: Scheduler
  readonly #options: SlicedJobOptions
  /** Null if the computation has ended or was canceled. */
  #steps: Iterator<void> | null = null
  #timer: TimerHandle | null = null

  constructor(scheduler: Scheduler, options: SlicedJobOptions) {
    this.#scheduler = scheduler
    this.#options = options
  }

  get isPending(): boolean {
    return this.#steps !== null
  }

  /** Replaces the pending computation. The first slice runs before this method returns. */
  start(steps: Iterator<void>): void {
    this.cancel()
    this.#steps = steps
    const budget = budgetOf(this.#scheduler)
    const startedMs = this.#scheduler.monotonicMs()
    this.#runSlice(steps, startedMs + Math.min(FIRST_SLICE_MS, budget.inlineLeftMs))
    if (this.isPending) budget.spendInline(this.#scheduler.monotonicMs() - startedMs)
  }

  /** Like `start`, but the first slice runs in a later tick. */
  startLater(steps: Iterator<void>): void {
    this.cancel()
    this.#steps = steps
    this.#resumeLater(steps)
  }

  cancel(): void {
    this.#timer?.cancel()
    this.#steps = this.#timer = null
  }

  #runSlice(steps: Iterator<void>, endMs: number): void {
    const { stepsMax, pauseMs } = this.#options
    let count = 0
    do {
      const { done } = steps.next()
      // A step can cancel or replace its own computation.
      if (this.#steps !== steps) return
      if (done === true) return this.cancel()
    } while (++count < stepsMax && this.#scheduler.monotonicMs() < endMs)
    if (pauseMs === undefined) this.#resumeLater(steps)
    else this.#timer = this.#scheduler.after(pauseMs, () => this.#resumeLater(steps))
  }

  #resumeLater(steps: Iterator<void>): void {
    const { priority, guarded = (slice) => slice() } = this.#options
    budgetOf(this.#scheduler).add((endMs) => {
      if (this.#steps === steps) guarded(() => this.#runSlice(steps, endMs))
    }, priority)
  }
}

/** Runs a synchronous computation in slices. `steps` yields wherever it can pause. */
export async function inSlices<Value>(scheduler: Scheduler, steps: Generator<void, Value>): Promise<Value> {
  for (const slicer = new TimeSlicer(scheduler); ;) {
    const step = steps.next()
    if (step.done === true) return step.value
    if (slicer.isOver) await slicer.next()
  }
}

/** Takes each item only when it is visited, so the iterator of a Map or Set skips the items that were removed. */
export async function forEachInSlices<Item>(
  scheduler: Scheduler,
  items: Iterable<Item>,
  visit: (item: Item) => void,
): Promise<void> {
  const slicer = new TimeSlicer(scheduler)
  for (const item of items) {
    visit(item)
    if (slicer.isOver) await slicer.next()
  }
}
