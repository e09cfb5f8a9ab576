/** Reads consumer, share and streams groups, which each need their own requests, into one form. */
import {
  BrokerError,
  describeConsumerGroup,
  describeShareGroup,
  describeShareGroupOffsets,
  describeStreamsGroup,
  fetchCommitted,
  listGroups,
} from '@kavka/client'
import type { DescribedGroup, KafkaClient } from '@kavka/client'
import { similarNames } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { asUsageError } from '../../session/failures.ts'
import { UsageError } from '../../usage-error.ts'

type Member = Pick<DescribedGroup['members'][number], 'memberId' | 'clientId' | 'host' | 'assignment'>

export interface GroupDetails {
  readonly type: 'consumer' | 'share' | 'streams'
  readonly state: string
  readonly assignor: string | null
  readonly members: readonly Member[]
  readonly subscribedTopics: readonly string[]
  /** A share group has start offsets, and its broker reports the lag without the acknowledged records. */
  readonly offsets: readonly (TopicPartition & { readonly offset: number; readonly lag?: number | null })[]
}

export async function groupDetails(client: KafkaClient, groupId: string): Promise<GroupDetails> {
  try {
    return await consumerGroup(client, groupId)
  } catch (error) {
    if (!(error instanceof BrokerError) || error.code !== ErrorCode.GROUP_ID_NOT_FOUND)
      throw asUsageError(error, groupId)
  }
  const groups = await listGroups(client)
  const type = groups.find((group) => group.groupId === groupId)?.type.toLowerCase()
  if (type === 'share') return shareGroup(client, groupId)
  if (type === 'streams') return streamsGroup(client, groupId)
  const near = similarNames(
    groupId,
    groups.map((group) => group.groupId),
  )
  throw new UsageError(
    `kavka: group ${groupId} does not exist${near.length > 0 ? `. Did you mean ${near.join(' or ')}?` : ''}`,
  )
}

async function consumerGroup(client: KafkaClient, groupId: string): Promise<GroupDetails> {
  const { state, assignor, members } = await describeConsumerGroup(client, groupId)
  return {
    type: 'consumer',
    state,
    assignor,
    members,
    subscribedTopics: members.flatMap(({ subscribedTopics }) => subscribedTopics),
    offsets: await fetchCommitted(client, groupId, null),
  }
}

async function shareGroup(client: KafkaClient, groupId: string): Promise<GroupDetails> {
  const { groupState, assignorName, members } = await describeShareGroup(client, groupId)
  const offsets = await describeShareGroupOffsets(client, groupId, { isComplete: true })
  return {
    type: 'share',
    state: groupState,
    assignor: assignorName,
    members: members.map(({ memberId, clientId, clientHost, assignment }) => ({
      memberId,
      clientId,
      host: clientHost,
      assignment: assignment.topicPartitions.flatMap(({ topicName, partitions }) =>
        partitions.map((partition) => ({ topic: topicName, partition })),
      ),
    })),
    subscribedTopics: members.flatMap(({ subscribedTopicNames }) => subscribedTopicNames),
    offsets: offsets.flatMap(({ topic, partition, startOffset, lag }) =>
      startOffset === null ? [] : { topic, partition, offset: startOffset, lag },
    ),
  }
}

/** An active task reads one partition of each input topic of its subtopology. */
async function streamsGroup(client: KafkaClient, groupId: string): Promise<GroupDetails> {
  const { groupState, assignorName, topology, members } = await describeStreamsGroup(client, groupId)
  const inputs = new Map(
    topology?.subtopologies?.map(({ subtopologyId, sourceTopics, repartitionSourceTopics }) => [
      subtopologyId,
      [...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)],
    ]),
  )
  const subscribedTopics = [...inputs.values()].flat()
  await client.refresh(subscribedTopics)
  const partitionsOfTasks = (subtopologyId: string, partitions: readonly number[]): TopicPartition[] =>
    (inputs.get(subtopologyId) ?? [])
      .flatMap((topic) => partitions.map((partition) => ({ topic, partition })))
      .filter((one) => client.cluster.partition(one) !== null)
  return {
    type: 'streams',
    state: groupState,
    assignor: assignorName,
    members: members.map(({ memberId, clientId, clientHost, assignment }) => ({
      memberId,
      clientId,
      host: clientHost,
      assignment: assignment.activeTasks.flatMap((tasks) => partitionsOfTasks(tasks.subtopologyId, tasks.partitions)),
    })),
    subscribedTopics,
    offsets: await fetchCommitted(client, groupId, null),
  }
}
