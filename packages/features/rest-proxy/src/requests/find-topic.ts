/** Looks up topics and partitions as the request's principal, with the REST Proxy's errors. */
import { BrokerError } from '@kavka/client'
import type { KafkaClient, PartitionView, TopicView } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { checked, topicName } from './request-fields.ts'
import { RestCode, RestError } from './rest-error.ts'

/** `mayCreate` applies `auto.create.topics.enable`. */
export async function findTopic(kafka: KafkaClient, name: string, mayCreate = false): Promise<TopicView> {
  checked(topicName, name, 'topic')
  const { topics } = await kafka.refresh([name], {
    mayCreate,
    errorOf: ({ errorCode, topics: [topic] }) =>
      topic?.errorCode === ErrorCode.LEADER_NOT_AVAILABLE ? topic.errorCode : errorCode,
  })
  const { errorCode } = topics[0]!
  if (errorCode === ErrorCode.NONE) return kafka.cluster.topic(name)!
  if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
    throw new RestError(RestCode.TOPIC_NOT_FOUND, `Topic ${name} not found`)
  throw new BrokerError(errorCode, `Topic ${name}: ${new BrokerError(errorCode).message}`)
}

export function findPartition({ name, partitions }: TopicView, partition: number | string): PartitionView {
  const found = /^\d+$/.test(String(partition)) ? partitions[Number(partition)] : undefined
  if (found !== undefined) return found
  throw new RestError(
    RestCode.PARTITION_NOT_FOUND,
    `Partition ${partition} not found; topic ${name} has partitions 0 to ${partitions.length - 1}`,
  )
}

export function checkCluster(asked: string, clusterId: string): void {
  if (asked !== clusterId)
    throw new RestError(RestCode.CLUSTER_NOT_FOUND, `Cluster ${asked} not found; this cluster's ID is ${clusterId}`)
}
