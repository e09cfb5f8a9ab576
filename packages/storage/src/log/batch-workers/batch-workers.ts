/** The port through which large batches are decompressed, inspected and recompressed off the event loop. */
import type { BatchTask, ResultOf } from './batch-tasks.ts'

/** About a millisecond of gzip, the slowest codec. */
export const INLINE_BYTES_MAX = 256 * 1024

export interface BatchJob<Task extends BatchTask = BatchTask> {
  /** One complete batch. It must not change until the job has ended. */
  readonly batch: Buffer
  readonly task: Task
  /** Usually the connection. Owners are served in turn. */
  readonly owner: string
  /** An estimate of the job's cost, in decompressed bytes. */
  readonly weightBytes: number
}

export interface FinishedJob<Task extends BatchTask = BatchTask> {
  readonly result: ResultOf<Task>
  /** The time that the task ran, without the time that it waited. */
  readonly busyMs: number
}

export interface BatchWorkers {
  /** Callers process a batch themselves if it decompresses to at most this size. */
  readonly inlineBytesMax: number
  /** Jobs can end in any order. Resolves with null only after `stop`. */
  run<Task extends BatchTask>(job: BatchJob<Task>): Promise<FinishedJob<Task> | null>
  stop(): void
}
