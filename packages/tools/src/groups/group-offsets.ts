/** The offset requests of the group tools. */
import { BrokerError, fetchCommitted, listOffsets } from '@kavka/client'
import type { ListedOffset } from '@kavka/client'
import { ErrorCode, topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import type { GroupContext } from './group-tool.ts'

type Context = Pick<GroupContext, 'client' | 'timeoutMs'>

/** Returns all committed offsets of a group, by `topic-partition`. */
export async function committedOffsetsOf({ client, timeoutMs }: Context, group: string) {
  const committed = await fetchCommitted(client, group, null, { timeoutMs })
  return new Map(committed.map((one) => [topicPartitionName(one), one]))
}

/** Rejects with the first partition's error, whose message stays the broker's. */
export async function offsetsOfLeaders(
  { client, timeoutMs }: Context,
  partitions: readonly TopicPartition[],
  time: number,
  withGaps = false,
): Promise<readonly (TopicPartition & Pick<ListedOffset, 'offset' | 'gaps'>)[]> {
  const queries = partitions.map(({ topic, partition }) => ({ topic, partition, time }))
  return (await listOffsets(client, queries, { timeoutMs, withGaps })).map(({ item, value, error }) => {
    if (error !== null) throw error
    return { topic: item.topic, partition: item.partition, offset: value!.offset, gaps: value!.gaps ?? [] }
  })
}

/** Returns `fallback` from a `catch` if the group does not exist. */
export function ifGroupIsMissing<Value>(fallback: Value): (error: unknown) => Value {
  return (error) => {
    if (error instanceof BrokerError && error.code === ErrorCode.GROUP_ID_NOT_FOUND) return fallback
    throw error
  }
}
