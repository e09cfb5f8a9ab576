import { fetchCommitted } from '@kavka/client'
import type { TopicPartition } from '@kavka/protocol'
import { inHashOrder, topicPartitionHash } from '../../text/java-hash-order.ts'
import { knownPartitionsIn } from '../consumer-groups/topic-arguments.ts'
import type { Context } from './checks.ts'
import { describeGroup, sourceTopics } from './described-group.ts'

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
  return inHashOrder(await knownPartitionsIn(client, options.values('input-topic'), timeoutMs), topicPartitionHash)
}
