/** Compares the tasks that an instance holds with those that the coordinator has assigned. */
import type { Assignment, TaskId } from '../base/task-id.ts'

export interface Reconciliation {
  /** Includes the tasks that change their role, which are closed and opened again. */
  readonly close: readonly TaskId[]
  readonly open: Assignment
}

/** An `outdated` task is opened again, even if it keeps its role. */
export function reconcile(held: Assignment, target: Assignment, outdated: readonly TaskId[] = []): Reconciliation {
  const changes = (task: TaskId): boolean => held.get(task) !== target.get(task) || outdated.includes(task)
  return { close: [...held.keys()].filter(changes), open: new Map([...target].filter(([task]) => changes(task))) }
}

/**
 * The coordinator gives an active task to another member as soon as a heartbeat omits it. A heartbeat therefore names
 * a revoked task until it is committed and closed, and an assigned task before it is opened.
 */
export function reportedTasks(held: Assignment, target: Assignment): Assignment {
  return new Map([...target, ...[...held].filter(([, role]) => role === 'active')])
}
