import { newDeadline } from '../../../runtime/deadline-queue.ts'
import type { Deadline, DeadlineQueue } from '../../../runtime/deadline-queue.ts'
import type { GroupTimer, MemberDeadline } from '../group-timer.ts'

/** The deadlines of each group member. They are not persisted, so a new coordinator restarts them. */
export class MemberClocks {
  readonly #groupId: string
  readonly #deadlines = new Map<string, Map<MemberDeadline, Deadline<GroupTimer>>>()

  constructor(groupId: string) {
    this.#groupId = groupId
  }

  set(timers: DeadlineQueue<GroupTimer>, memberId: string, what: MemberDeadline, atMs: number): void {
    const deadline = this.#deadlines
      .getOrInsertComputed(memberId, () => new Map())
      .getOrInsertComputed(what, () =>
        newDeadline({ kind: 'member', groupId: this.#groupId, memberId, what, clocks: this }),
      )
    timers.schedule(deadline, atMs)
  }

  /** Extends all deadlines of the member to at least `atMs`. */
  postpone(timers: DeadlineQueue<GroupTimer>, memberId: string, atMs: number): void {
    this.set(timers, memberId, 'session', atMs)
    for (const deadline of this.#deadlines.get(memberId)!.values()) {
      if (deadline.deadlineMs !== null && deadline.deadlineMs < atMs) timers.schedule(deadline, atMs)
    }
  }

  isSet(memberId: string, what: MemberDeadline): boolean {
    return (this.#deadlines.get(memberId)?.get(what)?.deadlineMs ?? null) !== null
  }

  /** Whether the deadline has passed without being cancelled or extended. */
  isOverdue(memberId: string, what: MemberDeadline): boolean {
    return this.#deadlines.get(memberId)?.get(what)?.deadlineMs === null
  }

  /** Cancels the deadline even if it has passed, because the request may have been queued in time. */
  cancel(timers: DeadlineQueue<GroupTimer>, memberId: string, what: MemberDeadline): void {
    const deadlines = this.#deadlines.get(memberId)
    const deadline = deadlines?.get(what)
    if (deadline !== undefined) timers.cancel(deadline)
    deadlines?.delete(what)
  }

  forget(timers: DeadlineQueue<GroupTimer>, memberId: string): void {
    for (const deadline of this.#deadlines.get(memberId)?.values() ?? []) timers.cancel(deadline)
    this.#deadlines.delete(memberId)
  }
}
