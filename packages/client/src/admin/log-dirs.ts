import type { TopicPartition } from '@kavka/protocol'
import { partitionsByTopic } from '../cluster/partitions-by-topic.ts'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import type { AdminOptions } from './admin-options.ts'

export type LogDir = Awaited<ReturnType<typeof describeLogDirs>>[number]

/** Returns a broker's log directories, each with its replicas of the wanted partitions. Null stands for all. */
export async function describeLogDirs(
  client: KafkaClient,
  broker: number,
  wanted: readonly TopicPartition[] | null,
  options: AdminOptions = {},
) {
  const request = { topics: wanted && partitionsByTopic(wanted) }
  const { results } = await client.toBroker(broker, 'DescribeLogDirs', request, options)
  return results.map(({ topics, ...directory }) => ({
    ...directory,
    replicas: topics.flatMap(({ name, partitions }) =>
      partitions.map((one) => ({ ...one, topic: name, partition: one.partitionIndex })),
    ),
  }))
}
