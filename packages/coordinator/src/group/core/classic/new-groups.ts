/**
 * Tracks classic groups that have not completed their first assignment. A single request creates such a group, so a
 * client could exhaust memory by sending new group IDs. The number of these groups is therefore limited, and the oldest
 * group is evicted. An eviction loses nothing: the members rejoin, and groups with offsets are kept.
 */
import type { ClassicGroup } from './classic-group.ts'

/** The limit per partition of `__consumer_offsets`. With the default 50 partitions, that is 100,000 per cluster. */
export const NEW_GROUPS_MAX = 2_000

export class NewGroups {
  /** Oldest first. */
  readonly #groups = new Map<string, ClassicGroup>()

  add(group: ClassicGroup): void {
    this.#groups.delete(group.groupId)
    this.#groups.set(group.groupId, group)
  }

  /** Call when the group has an assignment or has been removed. */
  delete(groupId: string): void {
    this.#groups.delete(groupId)
  }

  /** Removes and yields the groups that exceed the limit. */
  *surplus(): Iterable<ClassicGroup> {
    for (const [groupId, group] of this.#groups) {
      if (this.#groups.size <= NEW_GROUPS_MAX) return
      this.#groups.delete(groupId)
      yield group
    }
  }
}
