/** Reads the offsets of consumer, streams and share groups in one form. */
import {
  BrokerError,
  describeShareGroupOffsets,
  fetchCommitted,
  listGroups,
  offsetsAt,
  OffsetTime,
} from '@kavka/client'
import type { CommittedOffset, KafkaClient, ListedGroup } from '@kavka/client'
import { ErrorCode, topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'

/** Kafka Connect's workers and schema registries use groups only for elections. */
const WITHOUT_OFFSETS = ['connect', 'sr']
/** A share group's assignment epoch rises only while it has members. */
export const FIRST_ASSIGNMENT_EPOCH = 1

export interface GroupOffset extends CommittedOffset {
  /** True for offset 0 of an empty partition, if the cluster may not have stored it. */
  readonly isAssumed?: boolean
}

export interface GroupPositions {
  readonly offsets: readonly GroupOffset[]
  /** A share group's partitions without a start offset. Kafka stores one only at the first acknowledgment. */
  readonly unset: readonly TopicPartition[]
}

export async function groupsOf(client: KafkaClient): Promise<ListedGroup[]> {
  return (await listGroups(client)).filter(({ protocolType }) => !WITHOUT_OFFSETS.includes(protocolType))
}

export function isShareGroup({ protocolType }: ListedGroup): boolean {
  return protocolType === 'share'
}

export function byPartition(offsets: readonly CommittedOffset[]): Map<string, CommittedOffset> {
  return new Map(offsets.map((one) => [topicPartitionName(one), one]))
}

/** ListGroups has the state only from Kafka 2.6 on. */
export async function hasMembers(client: KafkaClient, { groupId, state }: ListedGroup): Promise<boolean> {
  if (state !== '') return !['empty', 'dead'].includes(state.toLowerCase())
  const { groups } = await client.toCoordinator({ type: 'group', key: groupId }, 'DescribeGroups', {
    groups: [groupId],
  })
  return groups.some(({ members }) => members.length > 0)
}

export async function offsetsOf(
  client: KafkaClient,
  group: ListedGroup,
  requireStable: boolean,
): Promise<readonly GroupOffset[]> {
  return (await positionsOf(client, group, requireStable)).offsets
}

export async function positionsOf(
  client: KafkaClient,
  group: ListedGroup,
  requireStable: boolean,
): Promise<GroupPositions> {
  try {
    if (isShareGroup(group)) return await startOffsetsOf(client, group.groupId)
    return { offsets: await fetchCommitted(client, group.groupId, null, { requireStable }), unset: [] }
  } catch (error) {
    if (error instanceof BrokerError && error.code === ErrorCode.GROUP_ID_NOT_FOUND) return { offsets: [], unset: [] }
    throw error
  }
}

/**
 * Waits for a group's transactional commits if it has offsets in these partitions. The first request names them,
 * because a request for all offsets omits a partition whose first commit is pending.
 */
export async function stableOffsetsOf(
  client: KafkaClient,
  group: ListedGroup,
  partitions: readonly TopicPartition[],
): Promise<readonly GroupOffset[]> {
  if (partitions.length === 0) return []
  const mayHaveOffsets = isShareGroup(group) || (await fetchCommitted(client, group.groupId, partitions)).length > 0
  return mayHaveOffsets ? offsetsOf(client, group, true) : []
}

/** Kavka stores offset 0 for a group that has polled an empty partition, but reports it only after the first record. */
async function startOffsetsOf(client: KafkaClient, groupId: string): Promise<GroupPositions> {
  const describe = () => describeShareGroupOffsets(client, groupId, { isComplete: true })
  const first = await describe()
  const absent = first.filter(({ startOffset }) => startOffset === null)
  const ends = absent.length === 0 ? [] : await offsetsAt(client, absent, OffsetTime.LATEST)
  const empty = new Set(absent.filter((_, index) => ends[index] === 0).map(topicPartitionName))
  // The first record can arrive between the two requests.
  const described = empty.size === absent.length ? first : await describe()
  const offsets: GroupOffset[] = []
  const unset: TopicPartition[] = []
  for (const { topic, partition, startOffset } of described) {
    const isAssumed = startOffset === null
    if (isAssumed && !empty.has(topicPartitionName({ topic, partition }))) unset.push({ topic, partition })
    else offsets.push({ topic, partition, offset: startOffset ?? 0, leaderEpoch: -1, metadata: '', isAssumed })
  }
  return { offsets, unset }
}
