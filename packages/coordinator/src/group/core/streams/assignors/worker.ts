import type { StreamsMember } from '../streams-member.ts'
import type { TaskId, TaskRole, TaskSets } from '../tasks.ts'
import { compareNumbers } from '../../assigned/growing-queue.ts'

/** A member with its previous assignment. */
export interface AssignableMember {
  readonly memberId: string
  readonly member: StreamsMember
  /** Its previous target assignment. */
  readonly before: TaskSets
  /** The member's active tasks, excluding those that are pending revocation. */
  readonly working: Iterable<TaskId>
}

/** A member during assignment. `give` and `take` change its tasks. */
export interface Worker extends AssignableMember {
  /** Its index among all workers. */
  readonly place: number
  readonly active: ReadonlySet<TaskId>
  readonly standby: ReadonlySet<TaskId>
  readonly warmup: ReadonlySet<TaskId>
  /** All threads of the worker's process, including this worker. These threads share the local state stores. */
  readonly process: readonly Worker[]
  /** The tasks of the whole process. A process never has the same task twice. */
  readonly processTasks: ReadonlySet<TaskId>
}

/** Sorts by member ID, so that every coordinator computes the same assignment. */
export function workersOf(members: readonly AssignableMember[]): Worker[] {
  const processes = new Map<string, { readonly process: Worker[]; readonly processTasks: ReadonlySet<TaskId> }>()
  return members
    .toSorted((one, other) => (one.memberId < other.memberId ? -1 : 1))
    .map((member, place) => {
      const { processId } = member.member
      const shared = processes.getOrInsertComputed(processId, () => ({ process: [], processTasks: new Set() }))
      const worker: Worker = { ...member, ...shared, place, active: new Set(), standby: new Set(), warmup: new Set() }
      shared.process.push(worker)
      return worker
    })
}

export function give(worker: Worker, role: TaskRole, task: TaskId): void {
  for (const tasks of [worker[role], worker.processTasks]) (tasks as Set<TaskId>).add(task)
}

export function take(worker: Worker, role: TaskRole, task: TaskId): void {
  for (const tasks of [worker[role], worker.processTasks]) (tasks as Set<TaskId>).delete(task)
}

/** Whether any thread of the worker's process has the task, in any role. */
export function has({ processTasks }: Worker, task: TaskId): boolean {
  return processTasks.has(task)
}

/** Tasks per thread of the whole process, because its threads share disk and network. */
export function loadOf({ process, processTasks }: Worker): number {
  return processTasks.size / process.length
}

/** Returns the first worker with the lexicographically smallest key. */
export function least(workers: readonly Worker[], numbersOf: (worker: Worker) => readonly number[]): Worker | null {
  let best: Worker | null = null
  let bestNumbers: readonly number[] = []
  for (const worker of workers) {
    const numbers = numbersOf(worker)
    if (best !== null && compareNumbers(numbers, bestNumbers) >= 0) continue
    best = worker
    bestNumbers = numbers
  }
  return best
}

/** Groups the workers by task, keeping their order. */
export function workersBy(
  workers: readonly Worker[],
  tasksOf: (worker: Worker) => Iterable<TaskId>,
): ReadonlyMap<TaskId, readonly Worker[]> {
  const byTask = new Map<TaskId, Worker[]>()
  for (const worker of workers) {
    for (const task of tasksOf(worker)) byTask.getOrInsert(task, []).push(worker)
  }
  return byTask
}

/** Maps each task to its only owner. */
export function ownersBy(
  workers: readonly Worker[],
  tasksOf: (worker: Worker) => Iterable<TaskId>,
): ReadonlyMap<TaskId, Worker> {
  return new Map(workers.flatMap((worker) => Array.from(tasksOf(worker), (task) => [task, worker] as const)))
}
