import { BrokerError, listReassignments, UnsupportedVersionError } from '@kavka/client'
import type { KafkaClient, Reassignment } from '@kavka/client'
import { ErrorCode, topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'

/**
 * Returns the ongoing reassignments by `topic-partition`. Null stands for all partitions. The result is
 * empty if the broker does not support the API or denies the request.
 */
export async function ongoingReassignments(
  client: KafkaClient,
  partitions: readonly TopicPartition[] | null,
): Promise<ReadonlyMap<string, Reassignment>> {
  try {
    return new Map((await listReassignments(client, partitions)).map((one) => [topicPartitionName(one), one]))
  } catch (error) {
    if (
      error instanceof UnsupportedVersionError ||
      (error instanceof BrokerError && error.code === ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
    )
      return new Map()
    throw error
  }
}
