/** Resolves `--topic orders --topic payments:0,1` to partitions. A topic without a list selects all its partitions. */
import { BrokerError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { IllegalArgument } from '../../groups/group-tool.ts'

export async function partitionsIn(
  client: KafkaClient,
  topicArguments: readonly string[],
  timeoutMs: number,
): Promise<{ readonly partitions: readonly TopicPartition[]; readonly unknownTopics: readonly string[] }> {
  const named = topicArguments.filter((argument) => argument.includes(':')).flatMap(somePartitions)
  const whole = topicArguments.filter((argument) => !argument.includes(':'))
  const topics = whole.length === 0 ? [] : (await client.refresh(whole, { timeoutMs })).topics
  const all = topics
    .filter(({ errorCode }) => errorCode === ErrorCode.NONE)
    .flatMap(({ name, partitions }) =>
      partitions.map(({ partitionIndex }) => ({ topic: name!, partition: partitionIndex })),
    )
  const unknownTopics = topics.filter(({ errorCode }) => errorCode !== ErrorCode.NONE).map(({ name }) => name!)
  return { partitions: [...named, ...all.toSorted((a, b) => a.partition - b.partition)], unknownTopics }
}

/** Like `partitionsIn`, but rejects if a topic is unknown. */
export async function knownPartitionsIn(
  client: KafkaClient,
  topicArguments: readonly string[],
  timeoutMs: number,
): Promise<readonly TopicPartition[]> {
  const { partitions, unknownTopics } = await partitionsIn(client, topicArguments, timeoutMs)
  if (unknownTopics.length > 0) throw new BrokerError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  return partitions
}

function somePartitions(argument: string): readonly TopicPartition[] {
  const [topic, ids, ...more] = argument.split(':')
  if (ids === undefined || ids === '' || more.length > 0)
    throw new IllegalArgument(`Invalid topic arg '${argument}', expected topic name and partitions`)
  return ids.split(',').map((id) => {
    if (!/^[-+]?\d+$/.test(id))
      throw new IllegalArgument(`Invalid partition '${id}' specified in topic arg '${argument}''`)
    return { topic: topic!, partition: Number(id) }
  })
}
