/** Reads the members of consumer, share and streams groups, which each need their own requests, into one form. */
import { describeConsumerGroup, describeShareGroup, describeStreamsGroup } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import type { TopicPartition } from '@kavka/protocol'

export interface GroupMember {
  readonly id: string
  readonly instanceId: string | null
  readonly clientId: string
  readonly host: string
  readonly assignment: readonly TopicPartition[]
  /** Streams groups only. A task ID is the subtopology and the partition, such as `0_3`. */
  readonly tasks?: { readonly active: string[]; readonly standby: string[]; readonly warmup: string[] }
}

export interface GroupMembership {
  readonly type: 'consumer' | 'share' | 'streams'
  readonly state: string
  readonly assignor: string | null
  readonly members: readonly GroupMember[]
  readonly subscribedTopics: readonly string[]
}

interface Timeout {
  readonly timeoutMs?: number
}

/** Any other `type` than `share` and `streams` is a consumer group. */
export function groupMembership(
  client: KafkaClient,
  id: string,
  type: string,
  options: Timeout = {},
): Promise<GroupMembership> {
  return (type === 'share' ? shareGroup : type === 'streams' ? streamsGroup : consumerGroup)(client, id, options)
}

async function consumerGroup(client: KafkaClient, id: string, options: Timeout): Promise<GroupMembership> {
  const { state, assignor, members } = await describeConsumerGroup(client, id, options)
  return {
    type: 'consumer',
    state,
    assignor,
    members: members.map(({ memberId, groupInstanceId, clientId, host, assignment }) => {
      return { id: memberId, instanceId: groupInstanceId, clientId, host, assignment }
    }),
    subscribedTopics: members.flatMap(({ subscribedTopics }) => subscribedTopics),
  }
}

async function shareGroup(client: KafkaClient, id: string, options: Timeout): Promise<GroupMembership> {
  const { groupState, assignorName, members } = await describeShareGroup(client, id, options)
  return {
    type: 'share',
    state: groupState,
    assignor: assignorName,
    members: members.map(({ memberId, clientId, clientHost, assignment }) => ({
      id: memberId,
      instanceId: null,
      clientId,
      host: clientHost,
      assignment: assignment.topicPartitions.flatMap(({ topicName, partitions }) =>
        partitions.map((partition) => ({ topic: topicName, partition })),
      ),
    })),
    subscribedTopics: members.flatMap(({ subscribedTopicNames }) => subscribedTopicNames),
  }
}

/** An active task reads one partition of each input topic of its subtopology. */
async function streamsGroup(client: KafkaClient, id: string, options: Timeout): Promise<GroupMembership> {
  const { groupState, assignorName, topology, members } = await describeStreamsGroup(client, id, options)
  const inputs = new Map(
    topology?.subtopologies?.map(({ subtopologyId, sourceTopics, repartitionSourceTopics }) => [
      subtopologyId,
      [...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)],
    ]),
  )
  const subscribedTopics = [...inputs.values()].flat()
  await client.refresh(subscribedTopics, options)
  const partitionsOfTasks = (subtopologyId: string, partitions: readonly number[]): TopicPartition[] =>
    (inputs.get(subtopologyId) ?? [])
      .flatMap((topic) => partitions.map((partition) => ({ topic, partition })))
      .filter((one) => client.cluster.partition(one) !== null)
  return {
    type: 'streams',
    state: groupState,
    assignor: assignorName,
    members: members.map(({ memberId, instanceId, clientId, clientHost, assignment }) => ({
      id: memberId,
      instanceId,
      clientId,
      host: clientHost,
      assignment: assignment.activeTasks.flatMap((tasks) => partitionsOfTasks(tasks.subtopologyId, tasks.partitions)),
      tasks: {
        active: taskIdsOf(assignment.activeTasks),
        standby: taskIdsOf(assignment.standbyTasks),
        warmup: taskIdsOf(assignment.warmupTasks),
      },
    })),
    subscribedTopics,
  }
}

function taskIdsOf(tasks: readonly { subtopologyId: string; partitions: readonly number[] }[]): string[] {
  return tasks.flatMap(({ subtopologyId, partitions }) =>
    partitions.toSorted((a, b) => a - b).map((partition) => `${subtopologyId}_${partition}`),
  )
}
