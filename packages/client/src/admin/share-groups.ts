/** Admin operations on share groups. Every call rejects on a group-level error. */
import type { DeleteShareGroupOffsetsResponse, ShareGroupDescribeResponse, TopicPartition } from '@kavka/protocol'
import { ErrorCode } from '@kavka/protocol'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { BrokerError, throwUnlessNone } from '../errors.ts'

interface Options {
  readonly timeoutMs?: number
}

export type DescribedShareGroup = ShareGroupDescribeResponse['groups'][number]

export interface ShareGroupOffset extends TopicPartition {
  /** Null if the group has not started consuming the partition. */
  readonly startOffset: number | null
  readonly leaderEpoch: number | null
  readonly lag: number | null
}

export async function describeShareGroup(
  client: KafkaClient,
  groupId: string,
  options: Options = {},
): Promise<DescribedShareGroup> {
  const { groups } = await client.toCoordinator(
    { type: 'group', key: groupId },
    'ShareGroupDescribe',
    { groupIds: [groupId] },
    options,
  )
  throwUnlessNone(groups[0]!.errorCode, groups[0]!.errorMessage)
  return groups[0]!
}

/**
 * Returns the group's start offset and lag for each of its partitions. Partitions with an error are omitted. With
 * `isComplete`, such an error rejects the call, unless the topic has been deleted.
 */
export async function describeShareGroupOffsets(
  client: KafkaClient,
  groupId: string,
  { isComplete = false, ...options }: Options & { readonly isComplete?: boolean } = {},
): Promise<readonly ShareGroupOffset[]> {
  const { groups } = await client.toCoordinator(
    { type: 'group', key: groupId },
    'DescribeShareGroupOffsets',
    { groups: [{ groupId, topics: null }] },
    options,
  )
  throwUnlessNone(groups[0]!.errorCode, groups[0]!.errorMessage)
  for (const { errorCode, errorMessage } of isComplete ? groups[0]!.topics.flatMap(({ partitions }) => partitions) : [])
    if (errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) throwUnlessNone(errorCode, errorMessage)
  return groups[0]!.topics.flatMap(({ topicName, partitions }) =>
    partitions
      .filter(({ errorCode }) => errorCode === ErrorCode.NONE)
      .map((one) => ({
        topic: topicName,
        partition: one.partitionIndex,
        startOffset: one.startOffset < 0 ? null : one.startOffset,
        leaderEpoch: one.startOffset < 0 || one.leaderEpoch < 0 ? null : one.leaderEpoch,
        lag: one.startOffset < 0 || (one.lag ?? -1) < 0 ? null : one.lag!,
      })),
  )
}

/** Resets the offsets of an empty group. Rejects with the first partition error. */
export async function alterShareGroupOffsets(
  client: KafkaClient,
  groupId: string,
  offsets: readonly (TopicPartition & { readonly offset: number })[],
  options: Options = {},
): Promise<void> {
  const topics = Array.from(
    Map.groupBy(offsets, ({ topic }) => topic),
    ([topicName, ofTopic]) => ({
      topicName,
      partitions: ofTopic.map(({ partition, offset }) => ({ partitionIndex: partition, startOffset: offset })),
    }),
  )
  const response = await client.toCoordinator(
    { type: 'group', key: groupId },
    'AlterShareGroupOffsets',
    { groupId, topics },
    options,
  )
  throwUnlessNone(response.errorCode, response.errorMessage)
  for (const { errorCode, errorMessage } of response.responses.flatMap(({ partitions }) => partitions))
    throwUnlessNone(errorCode, errorMessage)
}

/** Deletes an empty group's offsets for the topics. Resolves with the error of each topic, or null for success. */
export async function deleteShareGroupOffsets(
  client: KafkaClient,
  groupId: string,
  topics: readonly string[],
  options: Options = {},
): Promise<ReadonlyMap<string, BrokerError | null>> {
  const response = await client.toCoordinator(
    { type: 'group', key: groupId },
    'DeleteShareGroupOffsets',
    { groupId, topics: topics.map((topicName) => ({ topicName })) },
    options,
  )
  throwUnlessNone(response.errorCode, response.errorMessage)
  return new Map(response.responses.map((one) => [one.topicName, errorIn(one)]))
}

function errorIn({
  errorCode,
  errorMessage,
}: DeleteShareGroupOffsetsResponse['responses'][number]): BrokerError | null {
  return errorCode === ErrorCode.NONE ? null : new BrokerError(errorCode, errorMessage)
}
