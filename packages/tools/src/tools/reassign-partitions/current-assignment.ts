import { BrokerError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { ErrorCode, topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import type { PartitionReplicas } from './partition.ts'

/** Returns the replicas of all partitions of the topics. */
export async function currentAssignment(client: KafkaClient, topics: readonly string[]): Promise<PartitionReplicas[]> {
  const answer = await client.refresh(topics)
  return answer.topics.flatMap(({ errorCode, name, partitions }) => {
    if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) throw new BrokerError(errorCode, `Topic ${name} not found.`)
    if (errorCode !== ErrorCode.NONE) throw new BrokerError(errorCode)
    return partitions.map(({ partitionIndex, replicaNodes }) => ({
      topic: name!,
      partition: partitionIndex,
      replicas: replicaNodes,
    }))
  })
}

/** Like `currentAssignment`, for individual partitions. Throws if one does not exist. */
export async function currentReplicasOf(
  client: KafkaClient,
  wanted: readonly TopicPartition[],
): Promise<PartitionReplicas[]> {
  const names = new Set(wanted.map(topicPartitionName))
  const found = (await currentAssignment(client, [...new Set(wanted.map(({ topic }) => topic))])).filter((one) =>
    names.has(topicPartitionName(one)),
  )
  const foundNames = new Set(found.map(topicPartitionName))
  const missing = [...names].filter((name) => !foundNames.has(name))
  if (missing.length > 0)
    throw new BrokerError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Unable to find partition: ${missing.join(', ')}`)
  return found
}
