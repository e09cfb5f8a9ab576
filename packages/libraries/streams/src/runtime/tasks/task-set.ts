/** The tasks of this instance. Each prepares or follows its changelogs in the background until it runs or closes. */
import { assertPresent } from '@kavka/kernel'
import type { StateDirectory } from '../../state/state-directory.ts'
import { prepareStores } from '../../topology/compile.ts'
import type { TaskMetadata } from '../../types/application.ts'
import type { Environment } from '../base/environment.ts'
import type { PartitionLag } from '../base/metrics.ts'
import { GLOBAL_TASK, partsOf } from '../base/task-id.ts'
import type { Assignment, TaskId, TaskRole } from '../base/task-id.ts'
import type { TaskReport } from '../group/membership.ts'
import { activate } from './activation.ts'
import { offsetSumOf } from './held-task.ts'
import type { HeldTask } from './held-task.ts'
import { PartitionReader } from './partition-reader.ts'
import { Restoration } from './restoration.ts'
import { RunningTask } from './running-task.ts'
import type { StartingPoint } from './running-task.ts'
import type { Writer } from './writer.ts'

interface Entry {
  readonly held: HeldTask
  readonly restoration: Restoration
  readonly cancellation: AbortController
  /** Never rejects. */
  background: Promise<void>
  start: StartingPoint | null
  running: RunningTask | null
}

export class TaskSet {
  running: readonly RunningTask[] = []
  readonly #environment: Environment
  readonly #directory: StateDirectory
  readonly #inputs: PartitionReader
  /** A reader of its own keeps a restoration from delaying the fetches of running tasks. */
  readonly #changelogs: PartitionReader
  readonly #entries = new Map<TaskId, Entry>()
  /** The tasks that have state on disk, but are not assigned. */
  readonly #dormant = new Map<TaskId, { readonly offset: number; readonly sinceMs: number }>()
  #cleanup = Promise.resolve()

  constructor(environment: Environment, directory: StateDirectory) {
    this.#environment = environment
    this.#directory = directory
    this.#inputs = new PartitionReader(environment)
    this.#changelogs = new PartitionReader(environment)
    this.#inputs.changed.subscribe(environment.wake)
  }

  async load(): Promise<void> {
    const sinceMs = this.#environment.scheduler.monotonicMs()
    for (const [task, offset] of await this.#directory.taskOffsets()) this.#dormant.set(task, { offset, sinceMs })
    this.#dormant.delete(GLOBAL_TASK)
  }

  get held(): Assignment {
    return new Map(Array.from(this.#entries, ([task, { held }]) => [task, held.role]))
  }

  get isRestoring(): boolean {
    for (const { held, running } of this.#entries.values())
      if (held.role === 'active' && running?.isFilling !== false) return true
    return false
  }

  get metadata(): TaskMetadata[] {
    return Array.from(this.#entries, ([taskId, { held, running }]) => ({
      taskId,
      role: held.role,
      isRunning: running?.isFilling === false,
    }))
  }

  get changelogLags(): PartitionLag[] {
    return [...this.#entries.values()].flatMap(({ restoration }) => restoration.lags)
  }

  /** The coordinator prefers the instance that has a task's state, and moves a task when its warm-up has caught up. */
  report(): TaskReport {
    const offsets = new Map<TaskId, number>()
    const endOffsets = new Map<TaskId, number>()
    const { subtopologies } = this.#environment.topology
    for (const [task, { offset }] of this.#dormant) {
      if (Number(partsOf(task).subtopologyId) < subtopologies.length) offsets.set(task, offset)
    }
    for (const [task, { held, restoration, running }] of this.#entries) {
      if (held.subtopology.stores.length === 0) continue
      const { lags } = restoration
      const offset = offsetSumOf(held)
      offsets.set(task, offset)
      if (running !== null || lags.length > 0)
        endOffsets.set(task, offset + lags.reduce((sum, { lag }) => sum + lag, 0))
    }
    return { held: this.held, offsets, endOffsets }
  }

  /** `caughtUp` is called when a warm-up task is ready to become active. */
  async open(id: TaskId, role: TaskRole, caughtUp: () => void): Promise<void> {
    const environment = this.#environment
    const { subtopologyId, partition } = partsOf(id)
    const subtopology = assertPresent(environment.topology.subtopologies[Number(subtopologyId)], 'a known subtopology')
    this.#dormant.delete(id)
    await this.#cleanup
    const held = { id, role, subtopology, partition, state: await this.#directory.openTask(id, subtopology.stores) }
    const cancellation = new AbortController()
    const { signal } = cancellation
    const restoration = new Restoration(environment, this.#changelogs, held, signal)
    const entry: Entry = { held, restoration, cancellation, background: Promise.resolve(), start: null, running: null }
    const prepare = async (): Promise<void> => {
      if (role !== 'active') return restoration.follow(role === 'warmup' ? caughtUp : () => {})
      const start = await activate(environment, held, restoration, signal)
      await prepareStores(subtopology, signal)
      entry.start = start
      environment.wake()
    }
    entry.background = prepare().catch((error: unknown) => {
      if (error !== signal.reason) environment.fail(error)
    })
    this.#entries.set(id, entry)
  }

  /** Only the processing loop starts a task, because a processor may write when it starts. */
  startRestored(writer: Writer): void {
    for (const entry of this.#entries.values()) {
      if (entry.start === null || entry.running !== null) continue
      entry.running = new RunningTask(this.#environment, entry.held, entry.start, this.#inputs, writer)
      this.running = [...this.running, entry.running]
    }
  }

  /** Discards the uncommitted state of the tasks. All of them stop before the first wait. */
  async close(tasks: readonly TaskId[]): Promise<void> {
    const entries = tasks.flatMap((task) => this.#entries.get(task) ?? [])
    this.running = this.running.filter(({ held }) => !tasks.includes(held.id))
    for (const entry of entries) {
      entry.cancellation.abort()
      entry.running?.close()
      entry.running = null
    }
    for (const { held, background } of entries) {
      await background
      await held.state.close()
      this.#entries.delete(held.id)
      const sinceMs = this.#environment.scheduler.monotonicMs()
      if (held.subtopology.stores.length > 0) this.#dormant.set(held.id, { offset: offsetSumOf(held), sinceMs })
    }
  }

  /** Deletes the state of tasks that moved away long ago. */
  cleanUp(assigned: Assignment): void {
    const { scheduler, settings, logger, fail } = this.#environment
    for (const [task, { sinceMs }] of this.#dormant) {
      if (assigned.has(task) || scheduler.monotonicMs() - sinceMs < settings.cleanupDelayMs) continue
      logger.info(`Deleting the local state of task ${task}, which is not assigned to this instance`)
      this.#dormant.delete(task)
      this.#cleanup = this.#cleanup.then(() => this.#directory.removeTask(task)).catch(fail)
    }
  }

  async release(): Promise<void> {
    this.#inputs.close()
    this.#changelogs.close()
    await this.close([...this.#entries.keys()])
    await this.#cleanup
  }
}
