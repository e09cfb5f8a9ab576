/** Background work that never overlaps itself, backs off after a failure, and remembers why it fails. */
import { assert } from '@kavka/kernel'
import type { BackupContext, Work } from './backup-context.ts'

const BACKOFF_MS_MIN = 500
const BACKOFF_MS_MAX = 60_000
/** A leader election fails an attempt or two, which is no reason for a warning. */
const QUIET_FAILURES = 2

type Task = keyof typeof EVENTS

export interface TaskProblem {
  /** `objects` is no task: the bucket lacks objects of the newest restore point. */
  readonly task: Task | 'objects'
  readonly message: string
  readonly sinceMs: number
}

const EVENTS = {
  backup: 'backup-failed',
  check: 'backup-check-failed',
  expiry: 'backup-expiry-failed',
  restore: 'backup-restore-failed',
} as const

export class RecurringTask {
  /** The number of consecutive failures. */
  failures = 0
  readonly #context: BackupContext
  readonly #task: Task
  readonly #purpose: string
  /** Invariant: null if and only if `failures` is 0. */
  #problem: TaskProblem | null = null
  #isRunning = false
  #retryMs = -Infinity

  /** `purpose` completes "Failed to". */
  constructor(context: BackupContext, task: Task, purpose: string) {
    this.#context = context
    this.#task = task
    this.#purpose = purpose
  }

  get isRunning(): boolean {
    return this.#isRunning
  }

  get problem(): TaskProblem | null {
    return this.failures > QUIET_FAILURES ? this.#problem : null
  }

  /** Forgets the failures and ends the backoff. */
  reset(): void {
    this.failures = 0
    this.#problem = null
    this.#retryMs = -Infinity
  }

  /** Does nothing during a run or a backoff. */
  async run(work: () => Work, backoffMsMax = BACKOFF_MS_MAX): Promise<void> {
    const { scheduler, calendar, logger, stopped } = this.#context
    if (this.#isRunning || scheduler.monotonicMs() < this.#retryMs) return
    this.#isRunning = true
    const result = await work()
    this.#isRunning = false
    if (result.ok || stopped.count > 0) return this.reset()
    assert((this.#problem === null) === (this.failures === 0), 'the problem and the failures are reset together')
    const message = `Failed to ${this.#purpose}: ${result.error.message}`
    this.#problem = { task: this.#task, message, sinceMs: this.#problem?.sinceMs ?? Math.floor(calendar.wallMs()) }
    this.#retryMs =
      scheduler.monotonicMs() + Math.min(BACKOFF_MS_MAX, backoffMsMax, BACKOFF_MS_MIN * 2 ** this.failures++)
    logger[this.problem === null ? 'debug' : 'warn']({ event: EVENTS[this.#task] }, message)
  }
}
