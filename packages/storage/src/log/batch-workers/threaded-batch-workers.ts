/**
 * Runs batch tasks on worker threads, which start on demand and exit when idle. Each thread holds the decompressed
 * records of one batch at a time. No job fails for lack of a thread: it then runs on the event loop, one job per tick.
 * A retriable error instead would reorder the records of a producer that is not idempotent.
 */
import { availableParallelism } from 'node:os'
import type { Worker } from 'node:worker_threads'
import type { Logger, Scheduler, TimerHandle } from '@kavka/kernel'
import { ThreadFile } from '../../files/thread-file.ts'
import { runBatchTask } from './batch-tasks.ts'
import type { BatchTask } from './batch-tasks.ts'
import { INLINE_BYTES_MAX } from './batch-workers.ts'
import type { BatchJob, BatchWorkers, FinishedJob } from './batch-workers.ts'
import { JobQueue } from './job-queue.ts'

const THREADS_MAX = 4
/** In a container, this much of the memory limit allows one thread. */
const MEMORY_BYTES_PER_THREAD = 1024 * 1024 * 1024
/** A thread gets several jobs at once. It would otherwise be idle for the rest of a busy event-loop tick. */
const THREAD_JOBS_MAX = 16
const THREAD_WEIGHT_BYTES_MAX = 4 * 1024 * 1024
const IDLE_MS = 30_000
const RESTART_BACKOFF_MS = 10_000

const threadFile = new ThreadFile('batch-thread-main', import.meta.url)

interface Job extends BatchJob {
  readonly resolve: (finished: FinishedJob | null) => void
  readonly reject: (error: unknown) => void
}

interface Thread {
  readonly worker: Worker
  /** In the order in which the thread finishes them. */
  readonly jobs: Job[]
  weightBytes: number
  wasUsed: boolean
}

export interface ThreadedBatchWorkersDeps {
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly file?: Pick<ThreadFile, 'isUnchanged' | 'start'>
}

export class ThreadedBatchWorkers implements BatchWorkers {
  readonly inlineBytesMax = INLINE_BYTES_MAX
  readonly #deps: Required<ThreadedBatchWorkersDeps>
  #threadsMax: number | null = null
  readonly #waiting = new JobQueue<Job>()
  readonly #threads = new Set<Thread>()
  #noStartBeforeMs = -Infinity
  #idleCheck: TimerHandle | null = null
  #isInlineScheduled = false
  #isStopped = false

  constructor(deps: ThreadedBatchWorkersDeps) {
    this.#deps = { file: threadFile, ...deps }
  }

  run<Task extends BatchTask>(job: BatchJob<Task>): Promise<FinishedJob<Task> | null> {
    if (this.#isStopped) return Promise.resolve(null)
    return new Promise<FinishedJob | null>((resolve, reject) => {
      this.#waiting.add({ ...job, resolve, reject })
      this.#dispatch()
    }) as Promise<FinishedJob<Task> | null>
  }

  stop(): void {
    this.#isStopped = true
    this.#idleCheck?.cancel()
    for (const thread of this.#threads) this.#remove(thread)
    while (!this.#waiting.isEmpty) this.#waiting.take()!.resolve(null)
  }

  #dispatch(): void {
    while (!this.#waiting.isEmpty) {
      const thread = this.#threadWithRoom()
      if (thread === null) break
      const job = this.#waiting.take()!
      thread.jobs.push(job)
      thread.weightBytes += job.weightBytes
      thread.wasUsed = true
      // The batch is a view of a larger buffer, which would be cloned whole.
      const { buffer } = new Uint8Array(job.batch)
      thread.worker.postMessage({ batch: buffer, task: job.task }, [buffer])
    }
    if (this.#threads.size > 0 || this.#waiting.isEmpty || this.#isInlineScheduled) return
    this.#isInlineScheduled = true
    this.#deps.scheduler.soon(() => this.#runInline())
  }

  #threadWithRoom(): Thread | null {
    let best: Thread | null = null
    for (const thread of this.#threads) {
      const hasRoom = thread.jobs.length < THREAD_JOBS_MAX && thread.weightBytes < THREAD_WEIGHT_BYTES_MAX
      if (hasRoom && (best === null || thread.weightBytes < best.weightBytes)) best = thread
    }
    return best ?? this.#start()
  }

  #start(): Thread | null {
    const { file, scheduler } = this.#deps
    this.#threadsMax ??= threadsMax()
    if (this.#threads.size >= this.#threadsMax || scheduler.monotonicMs() < this.#noStartBeforeMs) return null
    try {
      if (file.isUnchanged) return this.#adopt(file.start())
      this.#noStartBeforeMs = Infinity
      this.#deps.logger.warn(
        {},
        'Cannot start a compression thread, because Kavka was upgraded on disk. Large batches may block the event loop until the node is restarted',
      )
    } catch (error) {
      this.#backOff(error)
    }
    return null
  }

  #adopt(worker: Worker): Thread {
    const thread: Thread = { worker, jobs: [], weightBytes: 0, wasUsed: true }
    this.#threads.add(thread)
    worker.on('message', (finished: FinishedJob) => {
      if (!this.#threads.has(thread)) return
      const job = thread.jobs.shift()!
      thread.weightBytes -= job.weightBytes
      job.resolve(finished)
      this.#dispatch()
    })
    worker.on('error', (error) => this.#lose(thread, error))
    worker.on('exit', (code) => this.#lose(thread, new Error(`The thread exited with code ${code}`)))
    // This must follow the message listener, which would keep the process alive.
    worker.unref()
    this.#checkIdleLater()
    return thread
  }

  #lose(thread: Thread, cause: unknown): void {
    if (!this.#threads.has(thread)) return
    this.#backOff(cause)
    this.#remove(thread)
    this.#dispatch()
  }

  #backOff(cause: unknown): void {
    this.#noStartBeforeMs = this.#deps.scheduler.monotonicMs() + RESTART_BACKOFF_MS
    this.#deps.logger.warn(
      { err: cause },
      `A compression thread failed. Its batches are processed again, and a new thread starts in ${RESTART_BACKOFF_MS / 1000} s at the earliest`,
    )
  }

  #remove(thread: Thread): void {
    this.#threads.delete(thread)
    void thread.worker.terminate()
    for (const job of thread.jobs) this.#waiting.add(job)
  }

  #checkIdleLater(): void {
    this.#idleCheck ??= this.#deps.scheduler.after(IDLE_MS, () => {
      this.#idleCheck = null
      for (const thread of this.#threads) {
        // After an upgrade on disk, a thread could not be replaced.
        if (!thread.wasUsed && thread.jobs.length === 0 && this.#deps.file.isUnchanged) this.#remove(thread)
        thread.wasUsed = false
      }
      if (this.#threads.size > 0) this.#checkIdleLater()
    })
  }

  #runInline(): void {
    this.#isInlineScheduled = false
    const job = this.#waiting.take()
    if (job === undefined) return
    const { scheduler } = this.#deps
    const startedMs = scheduler.monotonicMs()
    try {
      job.resolve({ result: runBatchTask(job.batch, job.task), busyMs: scheduler.monotonicMs() - startedMs })
    } catch (error) {
      job.reject(error)
    }
    this.#dispatch()
  }
}

function threadsMax(): number {
  const fitting = Math.floor((process.constrainedMemory() || Infinity) / MEMORY_BYTES_PER_THREAD)
  return Math.max(1, Math.min(THREADS_MAX, availableParallelism(), fitting))
}
