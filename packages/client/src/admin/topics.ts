/** Creates, expands and deletes topics. Each function returns one outcome for each topic. */
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { brokerTimeoutMs } from './admin-options.ts'
import type { AdminOptions } from './admin-options.ts'

/** One replica list for each partition. Without it, the controller chooses the replicas. */
type Assignment = readonly (readonly number[])[]

export interface NewTopic {
  readonly name: string
  readonly partitions?: number | undefined
  readonly replicationFactor?: number | undefined
  readonly assignment?: Assignment
  readonly configs?: Readonly<Record<string, string>> | undefined
}

const BROKER_DEFAULT = -1
const TOPIC_IDS_SINCE = 6

export async function createTopics(client: KafkaClient, wanted: readonly NewTopic[], options: AdminOptions = {}) {
  const topics = wanted.map(({ name, partitions, replicationFactor, assignment = [], configs = {} }) => ({
    name,
    numPartitions: partitions ?? BROKER_DEFAULT,
    replicationFactor: replicationFactor ?? BROKER_DEFAULT,
    assignments: assignment.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds })),
    configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
  }))
  const request = { topics, timeoutMs: brokerTimeoutMs(client, options) }
  return (await client.toController('CreateTopics', request, options)).topics
}

/** `count` is the new total. `assignment` covers only the new partitions. */
export async function createPartitions(
  client: KafkaClient,
  wanted: readonly { readonly name: string; readonly count: number; readonly assignment?: Assignment | undefined }[],
  options: AdminOptions = {},
) {
  const topics = wanted.map(({ name, count, assignment }) => ({
    name,
    count,
    assignments: assignment?.map((brokerIds) => ({ brokerIds })) ?? null,
  }))
  const request = { topics, timeoutMs: brokerTimeoutMs(client, options) }
  return (await client.toController('CreatePartitions', request, options)).results
}

export async function deleteTopics(client: KafkaClient, names: readonly string[], options: AdminOptions = {}) {
  const request = (version: number) => ({
    ...(version >= TOPIC_IDS_SINCE ? { topics: names.map((name) => ({ name })) } : { topicNames: names }),
    timeoutMs: brokerTimeoutMs(client, options),
  })
  return (await client.toController('DeleteTopics', request, options)).responses
}
