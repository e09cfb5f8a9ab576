/** Estimates the heap memory that a request would add to a group. */
import type { MetadataImage } from '@kavka/controller'
import type { Uuid } from '@kavka/protocol'
import type { CommittedTopic, GroupTypeName } from '../group-coordinator-api.ts'
import type { Group } from './group.ts'
import type { GroupTable } from './group-table.ts'
import {
  groupBytes,
  groupIdBytes,
  memberBytes,
  offsetBytes,
  offsetTopicsBytes,
  topicBytes,
  unusualBytes,
} from './group-bytes.ts'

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

/** The memory for the subscribed topics that are new to the group. */
export function subscribingBytes(
  type: 'consumer' | 'share',
  {
    groupId,
    subscribedTopicNames,
  }: { readonly groupId: string; readonly subscribedTopicNames: readonly string[] | null },
  table: GroupTable,
  image: MetadataImage,
): number {
  const group = table.get(groupId)
  let bytes = 0
  for (const name of new Set(subscribedTopicNames)) {
    const topic = image.topics.byName.get(name)
    if (topic === undefined) continue
    const isCounted = group?.type === 'consumer' ? group.isReading(name) : hasShareState(group, topic.id)
    if (!isCounted) bytes += topicBytes(type, groupId, topic.partitions.length)
  }
  return bytes
}

export function hasShareState(group: Group | null, topicId: Uuid): boolean {
  return group?.type === 'share' && (group.state.initialized.has(topicId) || group.state.initializing.has(topicId))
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
