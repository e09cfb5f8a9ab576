import { ErrorCode } from '@kavka/protocol'
import type { DescribeProducersResponse, TopicPartition } from '@kavka/protocol'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import type { BrokerConnection } from '../connection/broker-connection.ts'
import { BrokerError } from '../errors.ts'
import type { AdminOptions } from './admin-options.ts'
import { requestFromLeaders } from './leader-requests.ts'

export type ProducerState = DescribeProducersResponse['topics'][number]['partitions'][number]['activeProducers'][number]

export interface PartitionProducers extends TopicPartition {
  readonly producers: readonly ProducerState[]
}

/**
 * Returns the producer states of each partition from its leader, or from the replica on `brokerId`. Rejects on the
 * first error.
 */
export async function describeProducers(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  brokerId?: number,
): Promise<PartitionProducers[]> {
  if (partitions.length === 0) return []
  if (brokerId !== undefined) {
    const topics = Array.from(
      Map.groupBy(partitions, ({ topic }) => topic),
      ([name, items]) => ({ name, items }),
    )
    const answers = await ask(await client.connectTo(brokerId), topics, client.config.requestTimeoutMs)
    return answers.map(({ topic, partition, errorCode, value }) => {
      if (errorCode !== ErrorCode.NONE)
        throw new BrokerError(errorCode, `${refusal({ topic, partition })} ${reasonOf(errorCode, topic, brokerId)}`)
      return { topic, partition, producers: value }
    })
  }
  const answers = await producersFromLeaders(client, partitions)
  return answers.map(({ item, value, error }) => {
    if (error instanceof BrokerError && !error.retriable)
      throw new BrokerError(error.code, `${refusal(item)} ${reasonOf(error.code, item.topic)}`)
    if (error !== null) throw error
    return { topic: item.topic, partition: item.partition, producers: value! }
  })
}

/** Returns the producer states or the error of each partition. */
export function producersFromLeaders(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  options: AdminOptions = {},
) {
  return requestFromLeaders(client, partitions, { ...options, ask })
}

async function ask(
  connection: BrokerConnection,
  topics: readonly { name: string; items: readonly TopicPartition[] }[],
  timeoutMs: number,
) {
  const body = {
    topics: topics.map(({ name, items }) => ({ name, partitionIndexes: items.map(({ partition }) => partition) })),
  }
  const answer = await connection.request('DescribeProducers', body, { timeoutMs })
  return answer.topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex, errorCode, activeProducers }) => ({
      topic: name,
      partition: partitionIndex,
      errorCode,
      value: activeProducers,
    })),
  )
}

function refusal({ topic, partition }: TopicPartition): string {
  return `Failed to describe active producers for partition ${topic}-${partition}`
}

function reasonOf(errorCode: number, topic: string, brokerId?: number): string {
  if (errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED) return `due to authorization failure on topic \`${topic}\``
  return errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER && brokerId !== undefined
    ? `on brokerId ${brokerId}`
    : 'due to unexpected error'
}
