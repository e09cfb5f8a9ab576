/** Runs long computations in time slices, so that the node keeps serving requests. */
import type { Scheduler } from './time.ts'

const SLICE_MS = 5

/** The latest waiter of each event loop. One computation resumes per tick, so many of them do not add up to a stall. */
const lastWaiters = new WeakMap<Scheduler, Promise<void>>()

/** `steps` yields wherever it can pause. The first slice runs at once. */
export async function inSlices<Value>(scheduler: Scheduler, steps: Generator<void, Value>): Promise<Value> {
  for (let endMs = scheduler.monotonicMs() + SLICE_MS; ;) {
    const step = steps.next()
    if (step.done === true) return step.value
    if (scheduler.monotonicMs() < endMs) continue
    const nextTick = (): Promise<void> => new Promise((resolve) => scheduler.soon(resolve))
    const waiter = lastWaiters.get(scheduler)?.then(nextTick) ?? nextTick()
    lastWaiters.set(scheduler, waiter)
    await waiter
    endMs = scheduler.monotonicMs() + SLICE_MS
  }
}
