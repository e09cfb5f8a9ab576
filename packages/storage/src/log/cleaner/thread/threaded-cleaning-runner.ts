/** Runs passes on a worker thread, which starts on demand and exits when there is nothing to compact. */
import type { Worker } from 'node:worker_threads'
import { assert } from '@kavka/kernel'
import { ThreadFile } from '../../../files/thread-file.ts'
import type { CleanedGroup, CleaningJob, CleaningOutcome } from '../cleaning-job.ts'
import type { CleaningRunner } from '../cleaning-runner.ts'
import type { FromThread, ToThread } from './cleaning-messages.ts'

const threadFile = new ThreadFile('cleaning-thread-main', import.meta.url)

interface Pass {
  readonly swap: (group: CleanedGroup) => Promise<boolean>
  readonly end: (outcome: CleaningOutcome) => void
}

export class ThreadedCleaningRunner implements CleaningRunner {
  #thread: Worker | null = null
  #pass: Pass | null = null
  readonly #fallback: CleaningRunner

  /**
   * `fallback` runs the compaction after the package has been upgraded on disk, because a new thread would run the code
   * of a different version.
   */
  constructor(fallback: CleaningRunner) {
    this.#fallback = fallback
  }

  clean(job: CleaningJob, bytesPerSecond: number, swap: Pass['swap']): Promise<CleaningOutcome> {
    assert(this.#pass === null, 'one pass at a time')
    if (this.#thread === null && !threadFile.isUnchanged) return this.#fallback.clean(job, bytesPerSecond, swap)
    this.#thread ??= this.#start()
    this.#tell({ kind: 'clean', job, bytesPerSecond })
    return new Promise((resolve) => {
      this.#pass = { swap, end: resolve }
    })
  }

  setBytesPerSecond(bytesPerSecond: number): void {
    this.#fallback.setBytesPerSecond(bytesPerSecond)
    this.#tell({ kind: 'pace', bytesPerSecond })
  }

  stop(): void {
    this.#fallback.stop()
    this.#tell({ kind: 'stop' })
  }

  rest(): void {
    this.#fallback.rest()
    void this.#thread?.terminate()
    this.#thread = null
  }

  #tell(message: ToThread): void {
    this.#thread?.postMessage(message)
  }

  #start(): Worker {
    const thread = threadFile.start()
    thread.unref()
    thread.on('message', (message: FromThread) => {
      if (message.kind === 'ended') this.#end(message.outcome)
      else void this.#pass!.swap(message.group).then((isWanted) => this.#tell({ kind: 'swapped', isWanted }))
    })
    thread.on('error', (error: Error) => this.#lose(thread, error.message))
    thread.on('exit', (code) => this.#lose(thread, `the log cleaner thread exited with code ${code}`))
    return thread
  }

  /** The thread ran out of memory or crashed. No records were lost. */
  #lose(thread: Worker, problem: string): void {
    if (this.#thread !== thread) return
    this.#thread = null
    this.#end({ kind: 'lost', problem })
  }

  #end(outcome: CleaningOutcome): void {
    const pass = this.#pass
    this.#pass = null
    pass?.end(outcome)
  }
}
