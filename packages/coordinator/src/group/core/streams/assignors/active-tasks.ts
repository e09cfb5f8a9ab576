import { partsOf } from '../tasks.ts'
import type { TaskId } from '../tasks.ts'
import { GrowingQueue } from '../../assigned/growing-queue.ts'
import { give, least, loadOf, ownersBy, workersBy } from './worker.ts'
import type { Worker } from './worker.ts'
import type { AssignmentSteps } from '../../assigned/assignment-steps.ts'

/** The candidates for a task: all workers, or the threads of one process. */
type Pool = readonly Worker[]

/** Assigns the tasks so that the workers' task counts differ by at most one. */
export function* placeActive(workers: Pool, tasks: readonly TaskId[]): AssignmentSteps {
  const shares = new Shares(workers, tasks.length)
  const owners = ownersBy(workers, ({ before }) => before.active)
  const copies = workersBy(workers, ({ before }) => [...before.standby, ...before.warmup])
  const targetOwners = ownersBy(workers, ({ before }) => before.warmup)
  const preferences: readonly ((task: TaskId) => readonly Pool[])[] = [
    (task) => poolsOf(owners.get(task)),
    (task) => poolsOf(targetOwners.get(task)),
    (task) => copies.get(task)?.map(({ process }) => process) ?? [],
    () => [workers],
  ]
  // Tasks that are being warmed up elsewhere are the first to move.
  let left = [...tasks.filter((task) => !targetOwners.has(task)), ...tasks.filter((task) => targetOwners.has(task))]
  left = yield* unplaced(left, (task) => shares.place(task, owners.get(task) ?? null))
  for (const preference of preferences)
    left = yield* unplaced(left, (task) => shares.place(task, shares.neediest(preference(task), task)))
}

function* unplaced(tasks: readonly TaskId[], place: (task: TaskId) => boolean): AssignmentSteps<TaskId[]> {
  const left: TaskId[] = []
  for (const task of tasks) {
    if (!place(task)) left.push(task)
    yield 1
  }
  return left
}

function poolsOf(worker: Worker | undefined): readonly Pool[] {
  return worker === undefined ? [] : [worker.process]
}

/** Tracks each worker's quota. If the tasks do not divide evenly, some workers get one extra. */
class Shares {
  readonly #least: number
  #larger: number
  /** Task counts per subtopology and worker index, used to spread each subtopology over all workers. */
  readonly #counts = new Map<string, Int32Array>()
  readonly #workerCount: number
  /** For the subtopology that is being placed. */
  #queues = new Map<Pool, GrowingQueue<Worker>>()
  #placed = ''

  constructor(workers: Pool, more: number) {
    const total = more + workers.reduce((sum, { active }) => sum + active.size, 0)
    this.#least = Math.floor(total / workers.length)
    this.#larger = (total % workers.length) - workers.filter(({ active }) => active.size > this.#least).length
    this.#workerCount = workers.length
  }

  /** Returns false if the worker is null or has reached its quota. */
  place(task: TaskId, worker: Worker | null): boolean {
    if (worker === null || !this.#hasRoom(worker)) return false
    if (worker.active.size === this.#least) this.#larger--
    give(worker, 'active', task)
    this.#countsOf(partsOf(task).subtopologyId)[worker.place]!++
    return true
  }

  /**
   * Returns the least loaded worker. If that worker has reached its quota, all other workers have reached their quotas
   * too.
   */
  neediest(pools: readonly Pool[], task: TaskId): Worker | null {
    const { subtopologyId } = partsOf(task)
    if (subtopologyId !== this.#placed) this.#queues = new Map()
    this.#placed = subtopologyId
    const counts = this.#countsOf(subtopologyId)
    const numbersOf = (worker: Worker): readonly number[] => [
      worker.active.size,
      counts[worker.place]!,
      loadOf(worker),
      worker.place,
    ]
    const first = pools.flatMap(
      (pool) => this.#queues.getOrInsertComputed(pool, () => new GrowingQueue(pool, numbersOf)).first() ?? [],
    )
    return least(first, numbersOf)
  }

  #hasRoom({ active }: Worker): boolean {
    return active.size < this.#least || (active.size === this.#least && this.#larger > 0)
  }

  #countsOf(subtopologyId: string): Int32Array {
    return this.#counts.getOrInsertComputed(subtopologyId, () => new Int32Array(this.#workerCount))
  }
}
