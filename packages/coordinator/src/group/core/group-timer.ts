import type { DeadlineQueue } from '../../runtime/deadline-queue.ts'

/**
 * A member's deadlines: send a heartbeat (`session`), revoke partitions (`revoke`) and, for classic members, rejoin
 * (`join`) and send SyncGroup (`sync`).
 */
export type MemberDeadline = 'session' | 'revoke' | 'join' | 'sync'

/** A timer compares this object by identity with the group in the table. */
interface GroupInstance {
  readonly groupId: string
}

/** The part of `MemberClocks` that the handler of a member's timer uses. */
interface MemberDeadlines {
  set(timers: DeadlineQueue<GroupTimer>, memberId: string, what: MemberDeadline, atMs: number): void
  isOverdue(memberId: string, what: MemberDeadline): boolean
  forget(timers: DeadlineQueue<GroupTimer>, memberId: string): void
}

/** The timers of a partition's groups. */
export type GroupTimer =
  /**
   * The timer references the classic group object, because another group may now have the same group ID and a member
   * with the same member ID.
   */
  | { readonly kind: 'session'; readonly group: GroupInstance; readonly memberId: string }
  | { readonly kind: 'join'; readonly group: GroupInstance }
  | { readonly kind: 'sync'; readonly group: GroupInstance }
  /** `clocks` identifies the group instance, so that timers from before a migration are ignored. */
  | {
      readonly kind: 'member'
      readonly groupId: string
      readonly memberId: string
      readonly what: MemberDeadline
      readonly clocks: MemberDeadlines
    }
  /** The group's next target assignment is due. */
  | { readonly kind: 'assignment'; readonly groupId: string }
  /** The next slice of regex matching is due. */
  | { readonly kind: 'matching'; readonly groupId: string }
  | { readonly kind: 'offset-expiry' }
  /** Offsets of topics that entered or left the trash may still have to be moved. */
  | { readonly kind: 'offset-moves' }
  /** The check for groups without members and offsets is due. */
  | { readonly kind: 'unused-groups' }
