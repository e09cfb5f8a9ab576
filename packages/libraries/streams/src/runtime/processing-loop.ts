/** The one loop that changes tasks, processes records and commits. Nothing else does, so these never overlap. */
import { abortable, StallLog } from '@kavka/client-api/connection'
import { every, exponentialBackoffMs } from '@kavka/kernel'
import type { Signal, TimerHandle } from '@kavka/kernel'
import { changelogTopicOf } from '../operators/store-serdes.ts'
import type { StateDirectory } from '../state/state-directory.ts'
import type { Environment } from './base/environment.ts'
import { Lookups } from './base/lookups.ts'
import { asError, isRecoverable, UncommittedWorkError } from './base/recoverable.ts'
import { UNLIMITED_MS } from './base/settings.ts'
import type { Assignment, TaskId } from './base/task-id.ts'
import { withTimeLimit } from './base/time-limit.ts'
import { checkForNewStores } from './changelogs/new-stores.ts'
import { Membership } from './group/membership.ts'
import type { TaskReport } from './group/membership.ts'
import { reconcile, reportedTasks } from './group/reconcile.ts'
import { commitDelayMs } from './tasks/commit-timing.ts'
import { Purger, tasksWithNewInputs } from './tasks/housekeeping.ts'
import { surveyKeys } from './tasks/key-survey.ts'
import { checkForLostOffsets, checkForRepeatedOutput } from './tasks/lost-offsets.ts'
import { TaskSet } from './tasks/task-set.ts'
import { Writer } from './tasks/writer.ts'
import { WatermarkPoller } from './time/watermark-poller.ts'

const RECOVERY_BACKOFF_MS = 50
const RECOVERY_BACKOFF_MS_MAX = 5_000
/** The longest time for which committed state waits for the disk. A crash replays that much more of the changelogs. */
const WRITE_DELAY_MS = 5_000
const STALL_CHECK_MS = 10_000
const REPEATED_RECOVERY_ADVICE =
  '. If this repeats, raise transactionTimeout, and check that no other instance uses a copy of the state directory'

export interface LoopControls {
  /** Aborted when the loop must end, with or without a last commit. */
  readonly ending: AbortSignal
  /** Notified by `Environment.wake`, and when `ending` aborts. */
  readonly woken: Signal
  readonly setState: (state: 'REBALANCING' | 'RUNNING') => void
}

export class ProcessingLoop {
  readonly tasks: TaskSet
  readonly membership: Membership
  readonly #environment: Environment
  readonly #controls: LoopControls
  readonly #processId: string
  readonly #purger: Purger
  #writer: Writer
  /** The assignment that the tasks match, or that `#reconcile` is applying. */
  #reconciled: Assignment | null = null
  #outdated: readonly TaskId[] = []
  #knowsStores = false
  #committedMs = -Infinity
  #writeMs = Infinity
  #housekeepingMs = Infinity
  #recoveriesSinceCommit = 0
  #firstIndex = 0
  #stallCheck: TimerHandle | null = null

  constructor(environment: Environment, directory: StateDirectory, controls: LoopControls) {
    this.#environment = environment
    this.#controls = controls
    this.#processId = directory.processId
    this.tasks = new TaskSet(environment, directory)
    this.membership = new Membership(environment, directory.processId, () => this.#report())
    this.#purger = new Purger(environment)
    this.#writer = new Writer(environment, directory.processId)
  }

  /** Resolves after the last commit. Rejects with the reason of `ending` if that interrupts a start or a recovery. */
  async run(): Promise<void> {
    const { halted, logger } = this.#environment
    await this.tasks.load()
    await this.#openWriter()
    await checkForNewStores(this.#environment, new Lookups(this.#environment, this.#controls.ending))
    await surveyKeys(this.#environment, this.#controls.ending)
    this.membership.start()
    new WatermarkPoller(this.#environment, this.#controls.ending).start(() => this.tasks.running)
    this.#scheduleHousekeeping()
    this.#logStalls()
    while (!this.#controls.ending.aborted) {
      try {
        await this.#step()
      } catch (error) {
        if (halted.aborted || !isRecoverable(error)) throw error
        await this.#recover(error)
      }
    }
    halted.throwIfAborted()
    await this.#commit().catch((error: unknown) => {
      if (halted.aborted || !isRecoverable(error)) throw error
      logger.warn(`The last commit failed, so the next owner of the tasks repeats its work: ${error.message}`)
    })
  }

  /** Lets other instances and the readers of the outputs continue without waiting for a timeout. */
  async leave(): Promise<void> {
    await this.tasks.release()
    // After a failed commit, only the timeout or the next start can end the transaction.
    await Promise.all([this.#writer.abortTransaction().catch(() => {}), this.membership.leave()])
  }

  async release(): Promise<void> {
    this.#stallCheck?.cancel()
    this.membership.stop()
    this.#writer.close()
    await this.tasks.release()
  }

  /** The assignment can change while the loop is still opening the tasks of the previous one. */
  #report(): TaskReport {
    const report = this.tasks.report()
    return { ...report, held: reportedTasks(report.held, this.#reconciled ?? new Map()) }
  }

  async #openWriter(): Promise<void> {
    const lookups = new Lookups(this.#environment, this.#controls.ending)
    await lookups.checkTopics()
    await checkForRepeatedOutput(this.#environment, lookups)
    await abortable(this.#writer.open(), this.#controls.ending)
    await checkForLostOffsets(this.#environment, lookups)
  }

  async #step(): Promise<void> {
    const { scheduler, settings } = this.#environment
    const { woken, setState, ending } = this.#controls
    const wakeups = woken.count
    if (this.membership.fencing !== null) throw this.membership.fencing
    await this.#reconcile()
    this.tasks.startRestored(this.#writer)
    const isSettled = this.membership.isSettled && this.membership.target === this.#reconciled
    if (isSettled && !this.#knowsStores) await this.#describeStores()
    setState(isSettled && !this.tasks.isRestoring ? 'RUNNING' : 'REBALANCING')
    const isBusy = await this.#process().catch((error: unknown) => this.#stopAfterCommit(error))
    if (!settings.isExactlyOnce) this.#writer.dispatch()
    if (this.#commitDelayMs === 0) await this.#commit()
    if (scheduler.monotonicMs() >= this.#writeMs) await this.#writeState()
    if (scheduler.monotonicMs() >= this.#housekeepingMs) this.#keepHouse()
    if (isBusy) return
    const timerMs = Math.min(...this.tasks.running.map((task) => task.nextTimerMs)) - scheduler.wallMs()
    const choreMs = Math.min(this.#writeMs, this.#housekeepingMs) - scheduler.monotonicMs()
    const idleMs = Math.min(this.#commitDelayMs, timerMs, choreMs, UNLIMITED_MS)
    // A remainder from rounding can be too small to advance the clock, and the loop would spin.
    await woken.until(() => woken.count !== wakeups || ending.aborted, scheduler, Math.ceil(idleMs))
  }

  /** Gives each task one time slice, unless a commit becomes due. Returns whether any task can continue. */
  async #process(): Promise<boolean> {
    const { running } = this.tasks
    let isBusy = false
    for (let step = 0; step < running.length; step++) {
      if (!running[this.#firstIndex++ % running.length]!.process()) continue
      isBusy = true
      await new Promise<void>((resolve) => this.#environment.scheduler.soon(resolve))
      if (this.#controls.ending.aborted || this.#commitDelayMs === 0) break
    }
    return isBusy
  }

  /** If the commit fails, the recovery reaches the failed record again, so its error always follows a commit. */
  async #stopAfterCommit(error: unknown): Promise<never> {
    if (this.tasks.running.some((task) => task.hasStoppedCleanly)) await this.#commit()
    throw error
  }

  get #commitDelayMs(): number {
    const { scheduler, settings } = this.#environment
    const { running } = this.tasks
    const work = {
      exists: running.some((task) => task.needsCommit),
      bytes: running.reduce((sum, { held }) => sum + held.state.uncommittedBytes, this.#writer.uncommittedBytes),
      sinceCommitMs: scheduler.monotonicMs() - this.#committedMs,
    }
    return commitDelayMs(work, settings)
  }

  async #commit(): Promise<void> {
    const { scheduler, settings, counters, halted, admin } = this.#environment
    await abortable(Promise.all(this.tasks.running.map((task) => task.drain())), halted)
    const commits = this.tasks.running.filter((task) => task.needsCommit).map((task) => task.takeCommit())
    if (commits.length === 0) return
    if (this.membership.fencing !== null) throw this.membership.fencing
    const startedMs = scheduler.monotonicMs()
    const committing = this.#writer.commit(
      commits.flatMap(({ changelogs }) => changelogs),
      commits.flatMap(({ offsets }) => offsets),
      () => this.membership.committer,
    )
    const limitMs = settings.transactionTimeoutMs + admin.config.requestTimeoutMs
    const error = (): Error => new UncommittedWorkError(`The commit timed out after ${limitMs} ms`)
    await withTimeLimit(abortable(committing, halted), { scheduler, limitMs, error })
    await Promise.all(commits.map((commit) => commit.complete()))
    this.#committedMs = scheduler.monotonicMs()
    this.#writeMs = Math.min(this.#writeMs, this.#committedMs + WRITE_DELAY_MS)
    this.#recoveriesSinceCommit = 0
    counters.commits++
    counters.commitMs += this.#committedMs - startedMs
  }

  async #writeState(): Promise<void> {
    this.#writeMs = Infinity
    await Promise.all(this.tasks.running.map(({ held }) => held.state.write()))
  }

  async #reconcile(): Promise<void> {
    const { target } = this.membership
    if (target === null || (target === this.#reconciled && this.#outdated.length === 0)) return
    const outdated = this.#outdated
    this.#outdated = []
    this.#reconciled = target
    const { held } = this.tasks
    const { close, open } = reconcile(held, target, outdated)
    if (close.length + open.size > 0) this.#environment.logger.info(`Assigned tasks: ${describe(target)}`)
    if (close.some((task) => held.get(task) === 'active')) {
      this.#controls.setState('REBALANCING')
      await this.#commit()
    }
    await this.tasks.close(close)
    if (close.length > 0) this.membership.heartbeatNow()
    for (const [task, role] of open) await this.tasks.open(task, role, () => this.membership.heartbeatNow())
  }

  /** Queries need the partition count of every store, even if no task is local. */
  async #describeStores(): Promise<void> {
    const { applicationId, subtopologies } = this.#environment.topology
    const stores = subtopologies.flatMap((subtopology) => subtopology.stores)
    const changelogs = stores.map(({ name }) => changelogTopicOf(applicationId, name))
    await new Lookups(this.#environment, this.#controls.ending).topics(changelogs)
    this.#knowsStores = true
  }

  /**
   * The one answer to a fenced producer or member, an aborted transaction and a commit with an unknown outcome. The
   * active tasks are opened again, as if they were newly assigned, so they learn the outcome from the brokers.
   */
  async #recover(cause: Error): Promise<void> {
    const { logger, counters, emit, admin } = this.#environment
    const { ending, setState } = this.#controls
    const advice = this.#recoveriesSinceCommit > 0 ? REPEATED_RECOVERY_ADVICE : ''
    logger.warn(`Discarding uncommitted work and resuming at the committed offsets: ${cause.message}${advice}`)
    counters.recoveries++
    emit('recovery', { cause })
    setState('REBALANCING')
    this.#reconciled = null
    const { held } = this.tasks
    await this.tasks.close([...held.keys()].filter((task) => held.get(task) === 'active'))
    this.#writer.close()
    this.#writer = new Writer(this.#environment, this.#processId)
    await this.#openWriter()
    const backoffMs = exponentialBackoffMs(this.#recoveriesSinceCommit++, RECOVERY_BACKOFF_MS, RECOVERY_BACKOFF_MS_MAX)
    await abortable(admin.pause(backoffMs), ending)
    await abortable(this.membership.resume(), ending)
  }

  /** Uses a timer, because a commit blocks the loop while it waits for a task. */
  #logStalls(): void {
    const { scheduler, logger } = this.#environment
    const stalls = new StallLog(logger)
    this.#stallCheck = every(scheduler, STALL_CHECK_MS, () =>
      stalls.update(
        this.tasks.running.flatMap((task) => task.obstacles),
        scheduler.monotonicMs(),
      ),
    )
  }

  #scheduleHousekeeping(): void {
    this.#housekeepingMs = this.#environment.scheduler.monotonicMs() + this.#environment.settings.purgeIntervalMs
  }

  #keepHouse(): void {
    const { logger, halted, wake } = this.#environment
    const { running } = this.tasks
    this.#housekeepingMs = Infinity
    if (this.membership.isSettled) this.tasks.cleanUp(this.membership.target ?? new Map())
    const round = async (): Promise<void> => {
      await this.#purger.purge(running)
      this.#outdated = await tasksWithNewInputs(this.#environment, running)
    }
    void round()
      .catch((error: unknown) => halted.aborted || logger.warn(`Failed to check topics: ${asError(error).message}`))
      .then(() => {
        this.#scheduleHousekeeping()
        wake()
      })
  }
}

function describe(assignment: Assignment): string {
  return Array.from(assignment, ([task, role]) => (role === 'active' ? task : `${task} (${role})`)).join(', ') || 'none'
}
