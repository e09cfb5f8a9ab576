/**
 * Runs long jobs in time slices, so that the node keeps serving requests. All paused jobs of an event loop share one
 * slice per tick and resume in the order in which they paused, so many jobs do not add up to a stall.
 */
import type { Scheduler } from './time.ts'

const FIRST_SLICE_MS = 2
/** An acks=all write takes several ticks, and waits for one slice in each. */
const SLICE_MS_MIN = 0.5
const SLICE_MS_MAX = 10

class PausedJobs {
  readonly #scheduler: Scheduler
  /** Each job receives the end of its slice. Invariant: one call of `#resumeOne` is scheduled per job. */
  readonly #jobs: ((endMs: number) => void)[] = []
  /** The end of this tick's slice, or null if no job has resumed in this tick. */
  #endMs: number | null = null
  #pausedMs = 0

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  add(resume: (endMs: number) => void): void {
    this.#pausedMs = this.#scheduler.monotonicMs()
    this.#jobs.push(resume)
    this.#scheduler.soon(this.#resumeOne)
  }

  readonly #resumeOne = (): void => {
    const nowMs = this.#scheduler.monotonicMs()
    if (this.#endMs === null) {
      // The slice grows with the rest of the tick. Otherwise, jobs would hardly advance on a busy node.
      this.#endMs = nowMs + Math.min(SLICE_MS_MAX, Math.max(SLICE_MS_MIN, (nowMs - this.#pausedMs) / 2))
      this.#scheduler.soon(() => (this.#endMs = null))
    }
    if (nowMs < this.#endMs) this.#jobs.shift()!(this.#endMs)
    else this.#scheduler.soon(this.#resumeOne)
  }
}

const pausedJobs = new WeakMap<Scheduler, PausedJobs>()

/** Tracks the time slice of one job. The first slice starts at once, so a short job never waits. */
export class TimeSlicer {
  readonly #scheduler: Scheduler
  #endMs: number

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
    this.#endMs = scheduler.monotonicMs() + FIRST_SLICE_MS
  }

  get isOver(): boolean {
    return this.#scheduler.monotonicMs() >= this.#endMs
  }

  /** Yields to the event loop, and resolves when the job's next slice starts. */
  async next(): Promise<void> {
    const paused = pausedJobs.get(this.#scheduler) ?? new PausedJobs(this.#scheduler)
    pausedJobs.set(this.#scheduler, paused)
    this.#endMs = await new Promise<number>((resume) => paused.add(resume))
  }

  /** Await this between the items of a job. */
  async yieldIfExpired(): Promise<void> {
    if (this.isOver) await this.next()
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
