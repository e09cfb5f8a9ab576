import type { AssignedGroupDefaults, AssignedGroupSettings } from '../assigned-group-settings.ts'
import type { StreamsGroupDefaults, StreamsGroupSettings } from '../streams-group-settings.ts'
import type { ClassicContext } from './classic/classic-context.ts'
import type { GroupRemovals } from './group-removals.ts'
import type { GroupTable } from './group-table.ts'
import type { GroupWriteQueue } from '../../runtime/write-batch.ts'

/** The broker defaults for groups, and the limits on group-level configs. */
export type GroupDefaults = AssignedGroupDefaults<'consumer'> & AssignedGroupDefaults<'share'> & StreamsGroupDefaults

/** The state that group operations use, one per partition of `__consumer_offsets`. */
export interface GroupContext extends ClassicContext {
  readonly table: GroupTable
  readonly removals: GroupRemovals
  readonly writes: GroupWriteQueue
  /** Returns null if this broker has no replica of the partition. */
  isEmptyLog(topic: string, partition: number): boolean | null
  settingsOf(groupId: string): AssignedGroupSettings
  streamsSettingsOf(groupId: string): StreamsGroupSettings
  shareSettingsOf(groupId: string): AssignedGroupSettings
  /** Called when a new share group epoch is committed. */
  shareGroupRebalanced(): void
}
