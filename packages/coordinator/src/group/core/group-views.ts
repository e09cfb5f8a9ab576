import { ErrorCode } from '@kavka/protocol'
import type { DescribedGroup, GroupView } from '../group-coordinator-api.ts'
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
    offsets: () => offsetsOf(table, group.groupId),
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

function offsetsOf(table: GroupTable, groupId: string): ReturnType<GroupView['offsets']> {
  return [...(table.offsets(groupId)?.topics() ?? [])].filter(([topic]) => !isTrashedName(topic))
}

function offsetCountOf(table: GroupTable, groupId: string): number {
  let count = 0
  for (const { size } of table.offsets(groupId)?.topics().values() ?? []) count += size
  return count
}
