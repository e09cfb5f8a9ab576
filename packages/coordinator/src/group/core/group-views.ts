import { ErrorCode } from '@kavka/protocol'
import type { DescribedGroup, GroupView, OffsetView } from '../group-coordinator-api.ts'
import type { Group } from './group.ts'
import type { GroupTable } from './group-table.ts'
import { isTrashedName } from './offsets/trashed-names.ts'

/** For lists and metrics. */
export function* groupViews(table: GroupTable): Iterable<GroupView> {
  for (const group of table.all()) yield groupView(table, group)
}

export function groupView(table: GroupTable, group: Group): GroupView {
  return {
    groupId: group.groupId,
    type: group.type,
    state: group.stateName,
    protocolType: group.protocolType ?? '',
    generationId: group.epoch,
    memberCount: group.memberCount,
    offsetCount: () => offsetCountOf(table, group.groupId),
    offsetTopics: () => offsetTopicsOf(table, group.groupId),
    offsets: offsetViews(table, group.groupId),
    subscribedTopics: () => subscribedTopicsOf(group),
    clients: () => group.members.values(),
  }
}

function subscribedTopicsOf(group: Group): Iterable<string> {
  if (group.memberCount === 0) return []
  if (group.type === 'classic') return group.subscribedTopics ?? []
  return group.type === 'consumer' ? group.subscribedNames : []
}

/** The DescribeGroups result for a group that does not exist. */
export function groupNotFound(groupId: string): DescribedGroup {
  return {
    errorCode: ErrorCode.GROUP_ID_NOT_FOUND,
    errorMessage: `Group ${groupId} not found.`,
    groupId,
    groupState: 'Dead',
    protocolType: '',
    protocolData: '',
    members: [],
  }
}

function* offsetViews(table: GroupTable, groupId: string): Iterable<OffsetView> {
  for (const [topic, partition, committed] of table.offsets(groupId)?.entries() ?? []) {
    if (isTrashedName(topic)) continue
    yield {
      topic,
      topicId: committed.topicId,
      partition,
      committedOffset: committed.offset,
      committedLeaderEpoch: committed.leaderEpoch,
      metadata: committed.metadata,
      commitTimestampMs: committed.commitTimestampMs,
    }
  }
}

function offsetTopicsOf(table: GroupTable, groupId: string): string[] {
  return [...(table.offsets(groupId)?.topics().keys() ?? [])].filter((topic) => !isTrashedName(topic))
}

function offsetCountOf(table: GroupTable, groupId: string): number {
  let count = 0
  for (const { size } of table.offsets(groupId)?.topics().values() ?? []) count += size
  return count
}
