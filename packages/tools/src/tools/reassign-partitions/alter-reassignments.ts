import { alterReassignments, BrokerError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { messageOf } from '../../errors/java-exception.ts'
import { inOrder } from './partition.ts'

/** Starts reassignments, or cancels those whose `replicas` is null. Returns one error line per failed partition. */
export async function submitReassignments(
  client: KafkaClient,
  partitions: readonly (TopicPartition & { readonly replicas: readonly number[] | null })[],
  allowReplicationFactorChange = true,
): Promise<string[]> {
  try {
    const outcomes = await alterReassignments(client, partitions, { allowReplicationFactorChange })
    return inOrder(outcomes.filter(({ errorCode }) => errorCode !== 0)).map(
      (one) => `${topicPartitionName(one)}: ${messageOf(new BrokerError(one.errorCode, one.errorMessage))}`,
    )
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error
    return inOrder(partitions).map((one) => `${topicPartitionName(one)}: ${messageOf(error)}`)
  }
}
