import type { TaskState } from '../../state/task-state.ts'
import type { Subtopology } from '../../topology/topology.ts'
import type { TaskId, TaskRole } from '../base/task-id.ts'

/** A task whose state this instance has open. */
export interface HeldTask {
  readonly id: TaskId
  readonly role: TaskRole
  readonly subtopology: Subtopology
  readonly partition: number
  readonly state: TaskState
}

export function inputTopicsOf({ sourceTopics, repartitionSourceTopics }: Subtopology): string[] {
  return [...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)]
}

/** The sum of the changelog offsets that the task's stores contain. */
export function offsetSumOf({ subtopology, state }: HeldTask): number {
  return subtopology.stores.reduce((sum, { name }) => sum + (state.checkpoint(name)?.offset ?? 0), 0)
}
