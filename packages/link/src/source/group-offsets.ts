/** Reads and writes the offsets of consumer, streams and share groups in one form. */
import {
  alterShareGroupOffsets,
  BrokerError,
  commitOffsets,
  describeShareGroupOffsets,
  fetchCommitted,
  listGroups,
} from '@kavka/client'
import type { CommittedOffset, KafkaClient, ListedGroup } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { chunksOf } from '../attempts.ts'

/** Kafka Connect's workers and schema registries use groups only for elections. */
const WITH_OFFSETS = ['', 'consumer', 'streams', 'share']
/** One commit is one batch of the offsets topic. */
const OFFSETS_PER_COMMIT = 200

export async function groupsOf(client: KafkaClient): Promise<ListedGroup[]> {
  return (await listGroups(client)).filter(({ protocolType }) => WITH_OFFSETS.includes(protocolType))
}

export function isShareGroup({ protocolType }: ListedGroup): boolean {
  return protocolType === 'share'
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
): Promise<readonly CommittedOffset[]> {
  try {
    if (!isShareGroup(group)) return await fetchCommitted(client, group.groupId, null, { requireStable })
    const described = await describeShareGroupOffsets(client, group.groupId, { isComplete: true })
    return described.flatMap(({ topic, partition, startOffset }) =>
      startOffset === null ? [] : [{ topic, partition, offset: startOffset, leaderEpoch: -1, metadata: '' }],
    )
  } catch (error) {
    if (error instanceof BrokerError && error.code === ErrorCode.GROUP_ID_NOT_FOUND) return []
    throw error
  }
}

/** The coordinator rejects this for a group that has members. */
export async function writeOffsets(
  client: KafkaClient,
  group: ListedGroup,
  offsets: readonly CommittedOffset[],
): Promise<void> {
  for (const chunk of chunksOf(offsets, OFFSETS_PER_COMMIT))
    await (isShareGroup(group) ? alterShareGroupOffsets : commitOffsets)(client, group.groupId, chunk)
}
