/** A task ID is the subtopology and the partition, such as `0_3`. */
export type TaskId = string
export type TaskRole = 'active' | 'standby' | 'warmup'
export type Assignment = ReadonlyMap<TaskId, TaskRole>

export function taskIdOf(subtopology: number | string, partition: number): TaskId {
  return `${subtopology}_${partition}`
}

export function partsOf(task: TaskId): { readonly subtopologyId: string; readonly partition: number } {
  const separator = task.lastIndexOf('_')
  return { subtopologyId: task.slice(0, separator), partition: Number(task.slice(separator + 1)) }
}

/** Holds the stores of the global tables in the state directory. The coordinator does not know it. */
export const GLOBAL_TASK: TaskId = 'global'
