/** Creates, expands and deletes topics. Each function returns one outcome for each topic. */
import { ZERO_UUID } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { brokerTimeoutMs } from './admin-options.ts'
import type { AdminOptions, WriteOptions } from './admin-options.ts'

/** One replica list for each partition. Without it, the controller chooses the replicas. */
type Assignment = readonly (readonly number[])[]

export interface NewTopic {
  readonly name: string
  readonly partitions?: number | undefined
  readonly replicationFactor?: number | undefined
  readonly assignment?: Assignment
  readonly configs?: Readonly<Record<string, string>> | undefined
}

type TopicToDelete = string | { readonly name: string; readonly topicId: Uuid }

const BROKER_DEFAULT = -1
const TOPIC_IDS_SINCE = 6

export async function createTopics(client: KafkaClient, wanted: readonly NewTopic[], options: WriteOptions = {}) {
  const topics = wanted.map(({ name, partitions, replicationFactor, assignment = [], configs = {} }) => ({
    name,
    numPartitions: partitions ?? BROKER_DEFAULT,
    replicationFactor: replicationFactor ?? BROKER_DEFAULT,
    assignments: assignment.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds })),
    configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
  }))
  const request = { topics, timeoutMs: brokerTimeoutMs(client, options), validateOnly: options.validateOnly ?? false }
  return (await client.toController('CreateTopics', request, options)).topics
}

/** `count` is the new total. `assignment` covers only the new partitions. */
export async function createPartitions(
  client: KafkaClient,
  wanted: readonly { readonly name: string; readonly count: number; readonly assignment?: Assignment | undefined }[],
  options: WriteOptions = {},
) {
  const topics = wanted.map(({ name, count, assignment }) => ({
    name,
    count,
    assignments: assignment?.map((brokerIds) => ({ brokerIds })) ?? null,
  }))
  const request = { topics, timeoutMs: brokerTimeoutMs(client, options), validateOnly: options.validateOnly ?? false }
  return (await client.toController('CreatePartitions', request, options)).results
}

/** A topic with an ID is deleted by that ID if the broker supports it, so that a later topic of its name is safe. */
export async function deleteTopics(client: KafkaClient, wanted: readonly TopicToDelete[], options: AdminOptions = {}) {
  const request = deleteTopicsRequest(wanted, brokerTimeoutMs(client, options))
  return (await client.toController('DeleteTopics', request, options)).responses
}

export function deleteTopicsRequest(wanted: readonly TopicToDelete[], timeoutMs: number) {
  const topics = wanted.map((one) => (typeof one === 'string' ? { name: one, topicId: ZERO_UUID } : one))
  return (version: number) => ({
    ...(version >= TOPIC_IDS_SINCE
      ? { topics: topics.map(({ name, topicId }) => ({ name: topicId === ZERO_UUID ? name : null, topicId })) }
      : { topicNames: topics.map(({ name }) => name) }),
    timeoutMs,
  })
}
