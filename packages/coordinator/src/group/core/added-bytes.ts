/** Estimates the heap memory that a request would add to a group. */
import type { CommittedTopic, GroupTypeName } from '../group-coordinator-api.ts'
import type { Group } from './group.ts'
import type { GroupTable } from './group-table.ts'
import { groupBytes, groupIdBytes, memberBytes, offsetBytes, offsetTopicsBytes, unusualBytes } from './group-bytes.ts'

interface Joining {
  readonly groupId: string
  readonly memberId: string
  readonly instanceId?: string | null
  readonly rackId?: string | null
}

/** The memory that a join adds: the member, its metadata, and the group if it is new. A returning member adds none. */
export function joiningBytes(
  type: GroupTypeName,
  { groupId, memberId, instanceId = null, rackId }: Joining,
  payload: unknown,
  table: GroupTable,
): number {
  const group = table.get(groupId)
  if (group !== null && (group.members.has(memberId) || isStaticMember(group, instanceId))) return 0
  const usualBytes = group === null ? groupBytes(type, 1) + groupIdBytes(groupId) : memberBytes(type)
  return usualBytes + unusualBytes(payload) + unusualBytes([memberId, instanceId, rackId])
}

function isStaticMember(group: Group, instanceId: string | null): boolean {
  return instanceId !== null && group.type !== 'share' && group.staticMembers.has(instanceId)
}

interface Commit {
  readonly groupId: string
  /** Negative for a commit from outside the group. */
  readonly generationId: number
  readonly topics: readonly CommittedTopic[]
}

/**
 * The memory that a commit adds. This is the size of the new offsets minus the size of the offsets that they replace,
 * plus a simple group if the group does not exist.
 */
export function committedBytes({ groupId, generationId, topics }: Commit, table: GroupTable): number {
  const [isNew, offsets] = [table.get(groupId) === null, table.offsets(groupId)]
  // A commit by a member of a deleted group fails and adds nothing.
  if (isNew && generationId >= 0) return 0
  let bytes = isNew ? groupBytes('classic', 0) + groupIdBytes(groupId) : 0
  const topicCount = offsets?.topics().size ?? 0
  const addedCount = topics.reduce((count, { name }) => count + Number(offsets?.topics().has(name) !== true), 0)
  bytes += offsetTopicsBytes(topicCount + addedCount) - offsetTopicsBytes(topicCount)
  for (const { name, partitions } of topics) {
    for (const { partitionIndex, committedMetadata } of partitions) {
      const replaced = offsets?.get(name, partitionIndex) ?? null
      bytes += offsetBytes(committedMetadata ?? '') - (replaced === null ? 0 : offsetBytes(replaced.metadata))
    }
  }
  return bytes
}
