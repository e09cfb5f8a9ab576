/** Runs batch tasks on the event loop, at the moment that `schedule` chooses. For worlds without threads. */
import { runBatchTask } from './batch-tasks.ts'
import type { BatchTask } from './batch-tasks.ts'
import { INLINE_BYTES_MAX } from './batch-workers.ts'
import type { BatchJob, BatchWorkers, FinishedJob } from './batch-workers.ts'

export class ScheduledBatchWorkers implements BatchWorkers {
  readonly inlineBytesMax: number
  readonly #schedule: (run: () => void) => unknown
  #isStopped = false

  constructor(schedule: (run: () => void) => unknown, inlineBytesMax = INLINE_BYTES_MAX) {
    this.#schedule = schedule
    this.inlineBytesMax = inlineBytesMax
  }

  async run<Task extends BatchTask>({ batch, task }: BatchJob<Task>): Promise<FinishedJob<Task> | null> {
    await new Promise<void>((resolve) => void this.#schedule(resolve))
    return this.#isStopped ? null : { result: runBatchTask(batch, task), busyMs: 0 }
  }

  stop(): void {
    this.#isStopped = true
  }
}
