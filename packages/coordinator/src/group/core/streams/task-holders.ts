import { taskRoles } from './tasks.ts'
import type { HeldTasks, TaskId, TaskRole } from './tasks.ts'

export interface TaskHolder {
  readonly memberId: string
  readonly role: TaskRole
}

/** The holders of each task, including those pending revocation. */
export class TaskHolders {
  readonly #holders = new Map<TaskId, TaskHolder[]>()

  of(task: TaskId): readonly TaskHolder[] {
    return this.#holders.get(task) ?? []
  }

  take(memberId: string, held: HeldTasks): void {
    for (const role of taskRoles) {
      for (const task of held[role].keys()) this.#holders.getOrInsert(task, []).push({ memberId, role })
    }
  }

  release(memberId: string, held: HeldTasks): void {
    for (const role of taskRoles) {
      for (const task of held[role].keys()) {
        const holders = this.#holders.get(task) ?? []
        const place = holders.findIndex((holder) => holder.memberId === memberId && holder.role === role)
        if (place >= 0) holders.splice(place, 1)
        if (holders.length === 0) this.#holders.delete(task)
      }
    }
  }
}
