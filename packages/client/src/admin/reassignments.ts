/** Partition reassignments and leader elections. */
import type { TopicPartition } from '@kavka/protocol'
import { partitionsByTopic } from '../cluster/partitions-by-topic.ts'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import type { Outcome } from '../errors.ts'
import { brokerTimeoutMs } from './admin-options.ts'
import type { AdminOptions } from './admin-options.ts'

export interface Reassignment extends TopicPartition {
  readonly replicas: number[]
  readonly adding: number[]
  readonly removing: number[]
}

const ELECTION_TYPES = { PREFERRED: 0, UNCLEAN: 1 } as const
export type ElectionType = keyof typeof ELECTION_TYPES

/** Returns the ongoing reassignments of the partitions. Null stands for all partitions. */
export async function listReassignments(
  client: KafkaClient,
  wanted: readonly TopicPartition[] | null,
  options: AdminOptions = {},
): Promise<Reassignment[]> {
  const named =
    wanted && partitionsByTopic(wanted).map(({ topic, partitions }) => ({ name: topic, partitionIndexes: partitions }))
  const request = { topics: named, timeoutMs: brokerTimeoutMs(client, options) }
  const { topics } = await client.toController('ListPartitionReassignments', request, options)
  return topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex, replicas, addingReplicas, removingReplicas }) => ({
      topic: name,
      partition: partitionIndex,
      replicas: [...replicas],
      adding: [...addingReplicas],
      removing: [...removingReplicas],
    })),
  )
}

/** Starts reassignments, or cancels those whose `replicas` is null. */
export async function alterReassignments(
  client: KafkaClient,
  targets: readonly (TopicPartition & { readonly replicas: readonly number[] | null })[],
  options: AdminOptions & { readonly allowReplicationFactorChange?: boolean } = {},
): Promise<(TopicPartition & Outcome)[]> {
  const { allowReplicationFactorChange = true, ...call } = options
  const topics = [...Map.groupBy(targets, ({ topic }) => topic)].map(([name, ofTopic]) => ({
    name,
    partitions: ofTopic.map(({ partition, replicas }) => ({ partitionIndex: partition, replicas })),
  }))
  const request = (version: number) => ({
    ...(version >= 1 ? { allowReplicationFactorChange } : {}),
    topics,
    timeoutMs: brokerTimeoutMs(client, call),
  })
  const { responses } = await client.toController('AlterPartitionReassignments', request, call)
  return responses.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex, ...outcome }) => ({ topic: name, partition: partitionIndex, ...outcome })),
  )
}

/** Null stands for all partitions. */
export async function electLeaders(
  client: KafkaClient,
  type: ElectionType,
  wanted: readonly TopicPartition[] | null,
  options: AdminOptions = {},
): Promise<(TopicPartition & Outcome)[]> {
  const request = (version: number) => ({
    ...(version >= 1 ? { electionType: ELECTION_TYPES[type] } : {}),
    topicPartitions: wanted && partitionsByTopic(wanted),
    timeoutMs: brokerTimeoutMs(client, options),
  })
  const { replicaElectionResults } = await client.toController('ElectLeaders', request, options)
  return replicaElectionResults.flatMap(({ topic, partitionResult }) =>
    partitionResult.map(({ partitionId, ...outcome }) => ({ topic, partition: partitionId, ...outcome })),
  )
}
