/**
 * Estimated heap usage, measured over 20,000 groups after a full garbage collection, with typical ID and topic lengths.
 */
import type { GroupTypeName } from '../group-coordinator-api.ts'

const BYTES: Readonly<Record<GroupTypeName, { readonly empty: number; readonly member: number }>> = {
  classic: { empty: 2_100, member: 2_000 },
  consumer: { empty: 3_500, member: 950 },
  share: { empty: 2_500, member: 700 },
  streams: { empty: 7_000, member: 1_350 },
}
/** The temporary copies of a group's summary while the console lists all groups. */
const LISTED_BYTES = 900
/** The size of member metadata or a topology that the estimates above already include. */
const USUAL_CONTENT_BYTES = 1_000
/** The overhead of a string, array or object, and of a buffer. */
const VALUE_BYTES = 50
const BUFFER_BYTES = 100
/** The tables of one topic in a group's assignment, and one partition in those of a consumer group. */
const ASSIGNED_TOPIC_BYTES = 600
const ASSIGNED_PARTITION_BYTES = 80
/** The share coordinator's state for one partition, without the copies of the group ID in its keys. */
const SHARE_PARTITION_BYTES = 450
const SHARE_PARTITION_ID_COPIES = 3
const OFFSET_BYTES = 150
const OFFSET_TOPIC_BYTES = 250
const USUAL_ID_LENGTH = 100
const ID_CHARACTER_BYTES = 10
/** Assumes non-Latin text, the worst case. */
const CHARACTER_BYTES = 2

export function groupBytes(type: GroupTypeName, memberCount: number): number {
  return BYTES[type].empty + LISTED_BYTES + memberCount * BYTES[type].member
}

/** The memory of an unusually long group ID, which every list of groups copies a few times. */
export function groupIdBytes(groupId: string): number {
  return Math.max(0, groupId.length - USUAL_ID_LENGTH) * ID_CHARACTER_BYTES
}

/** The table of a topic's offsets. The estimate for a group includes the first one. */
export function offsetTopicsBytes(topicCount: number): number {
  return Math.max(0, topicCount - 1) * OFFSET_TOPIC_BYTES
}

/**
 * The memory for a topic that a group consumes. Share state is charged to the group's coordinator, although it is
 * spread over all brokers. Groups are spread in the same way, so the charges match on average.
 */
export function topicBytes(type: 'consumer' | 'share', groupId: string, partitionCount: number): number {
  const partitionBytes =
    type === 'consumer'
      ? ASSIGNED_PARTITION_BYTES
      : SHARE_PARTITION_BYTES + groupId.length * CHARACTER_BYTES * SHARE_PARTITION_ID_COPIES
  return ASSIGNED_TOPIC_BYTES + partitionCount * partitionBytes
}

export function memberBytes(type: GroupTypeName): number {
  return BYTES[type].member
}

/** The number of bytes by which the retained client data exceeds the typical size. */
export function unusualBytes(payload: unknown): number {
  return Math.max(0, contentBytes(payload) - USUAL_CONTENT_BYTES)
}

/** The estimated size of all nested strings and buffers. */
export function contentBytes(value: unknown): number {
  if (typeof value === 'string') return VALUE_BYTES + value.length * CHARACTER_BYTES
  if (Buffer.isBuffer(value)) return BUFFER_BYTES + value.length
  if (typeof value !== 'object' || value === null) return 0
  const parts: readonly unknown[] = Object.values(value)
  return parts.reduce<number>((sum, part) => sum + contentBytes(part), VALUE_BYTES)
}

export function offsetBytes(metadata: string): number {
  return OFFSET_BYTES + metadata.length * CHARACTER_BYTES
}
