import { BrokerError, fetchCommitted } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { inHashOrder, topicPartitionHash } from '../../text/java-hash-order.ts'
import { partitionsIn } from '../consumer-groups/topic-arguments.ts'
import { describeGroup, sourceTopics } from './described-group.ts'
import type { Context } from './context.ts'

/**
 * Returns the partitions of `--input-topic` or, for `--all-input-topics`, the source partitions with committed offsets.
 */
export async function inputPartitions(context: Context, group: string): Promise<readonly TopicPartition[]> {
  const { client, options, timeoutMs } = context
  if (options.has('all-input-topics')) {
    const sources = sourceTopics(await describeGroup(context, group))
    const committed = await fetchCommitted(client, group, null, { timeoutMs })
    return inHashOrder(
      committed.filter(({ topic }) => sources.has(topic)),
      topicPartitionHash,
    )
  }
  if (!options.has('input-topic')) return []
  const { partitions, unknownTopics } = await partitionsIn(client, options.values('input-topic'), timeoutMs)
  if (unknownTopics.length > 0) throw new BrokerError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  return inHashOrder(partitions, topicPartitionHash)
}
