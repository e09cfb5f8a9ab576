/** A task ID in the Kafka Streams format: `0_3` is partition 3 of subtopology 0. */
export type TaskId = string

/**
 * - `active`: the member processes the task.
 * - `standby`: the member keeps a replica of the task's state for fast failover.
 * - `warmup`: the member restores the state of a task that will move to this member.
 */
export const taskRoles = ['active', 'standby', 'warmup'] as const
export type TaskRole = (typeof taskRoles)[number]

/** A target assignment, or the tasks that a member reports as owned. */
export type TaskSets = Readonly<Record<TaskRole, ReadonlySet<TaskId>>>

/**
 * A member's tasks, each with the member epoch at which it was assigned. A commit for a task is rejected if it has an
 * older epoch.
 */
export type HeldTasks = Readonly<Record<TaskRole, ReadonlyMap<TaskId, number>>>

/** Tasks in the format of messages and records. */
export interface TaskIds {
  readonly subtopologyId: string
  readonly partitions: readonly number[]
}

type AnyTasks = Readonly<
  Record<TaskRole, { readonly size: number; has(task: TaskId): boolean; keys(): IterableIterator<TaskId> }>
>

const NO_TASK: ReadonlyMap<TaskId, never> = new Map<TaskId, never>()
export const NOTHING_HELD: HeldTasks = { active: NO_TASK, standby: NO_TASK, warmup: NO_TASK }
export const NO_TASKS: TaskSets = { active: new Set(), standby: new Set(), warmup: new Set() }

export function byRole<Value>(valueOf: (role: TaskRole) => Value): Record<TaskRole, Value> {
  return { active: valueOf('active'), standby: valueOf('standby'), warmup: valueOf('warmup') }
}

export function taskIdOf(subtopologyId: string, partition: number): TaskId {
  return `${subtopologyId}_${partition}`
}

export function partsOf(task: TaskId): { readonly subtopologyId: string; readonly partition: number } {
  const end = task.lastIndexOf('_')
  return { subtopologyId: task.slice(0, end), partition: Number(task.slice(end + 1)) }
}

export function sameTasks(one: AnyTasks, other: AnyTasks): boolean {
  return taskRoles.every((role) => one[role].size === other[role].size && isWithin(one[role].keys(), other[role]))
}

export function isWithin(tasks: Iterable<TaskId>, others: { has(task: TaskId): boolean }): boolean {
  for (const task of tasks) if (!others.has(task)) return false
  return true
}

export function haveCommonTask(one: AnyTasks, other: AnyTasks): boolean {
  return taskRoles.some((role) => [...one[role].keys()].some((task) => other[role].has(task)))
}

export function countOf(tasks: AnyTasks): number {
  return taskRoles.reduce((sum, role) => sum + tasks[role].size, 0)
}

export function tasksOf(named: readonly TaskIds[]): Set<TaskId> {
  return new Set(
    named.flatMap(({ subtopologyId, partitions }) => partitions.map((partition) => taskIdOf(subtopologyId, partition))),
  )
}

/** Groups the tasks by subtopology, sorted. */
export function namedTasks(tasks: Iterable<TaskId>): { subtopologyId: string; partitions: number[] }[] {
  const partitions = new Map<string, number[]>()
  for (const task of tasks) {
    const { subtopologyId, partition } = partsOf(task)
    partitions.getOrInsert(subtopologyId, []).push(partition)
  }
  const inOrder = [...partitions].toSorted(([one], [other]) => (one < other ? -1 : 1))
  return inOrder.map(([subtopologyId, numbers]) => ({
    subtopologyId,
    partitions: numbers.toSorted((one, other) => one - other),
  }))
}

/** The tasks of each role, in the format of messages and records. */
export function namedByRole(tasks: Readonly<Record<TaskRole, { keys(): Iterable<TaskId> }>>) {
  return {
    activeTasks: namedTasks(tasks.active.keys()),
    standbyTasks: namedTasks(tasks.standby.keys()),
    warmupTasks: namedTasks(tasks.warmup.keys()),
  }
}
