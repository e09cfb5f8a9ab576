import { ErrorCode } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import type { KafkaClient } from '../cluster/kafka-client.ts'

/**
 * Deletes a group's committed offsets for the given partitions. Resolves with their error codes, in order. Rejects on a
 * group-level error.
 */
export async function deleteGroupOffsets(
  client: KafkaClient,
  groupId: string,
  partitions: readonly TopicPartition[],
  options: { readonly timeoutMs?: number } = {},
): Promise<readonly number[]> {
  const topics = Array.from(
    Map.groupBy(partitions, ({ topic }) => topic),
    ([name, ofTopic]) => ({ name, partitions: ofTopic.map(({ partition }) => ({ partitionIndex: partition })) }),
  )
  const response = await client.toCoordinator(
    { type: 'group', key: groupId },
    'OffsetDelete',
    { groupId, topics },
    options,
  )
  return partitions.map(
    ({ topic, partition }) =>
      response.topics
        .find(({ name }) => name === topic)
        ?.partitions.find(({ partitionIndex }) => partitionIndex === partition)?.errorCode ??
      ErrorCode.UNKNOWN_SERVER_ERROR,
  )
}
