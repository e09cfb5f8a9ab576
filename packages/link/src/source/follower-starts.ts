/** Each replica applies retention itself, so a clean election can raise a partition's log start offset. */
import { groupBy, listOffsets, OffsetTime } from '@kavka/client'
import { DEBUGGING_REPLICA_ID, ErrorCode, topicPartitionName } from '@kavka/protocol'
import type { FetchResponse, TopicPartition } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'
import type { Source } from './source.ts'

/** Later versions need the topic ID. */
export const FOLLOWER_FETCH = { versionMax: 12, timeoutMs: 5_000 }

/** Returns the highest log start offset of each partition's in-sync followers, or 0 if none reports it. */
export async function followerStarts(source: Source, partitions: readonly TopicPartition[]): Promise<number[]> {
  const { client } = source
  const known = await source.topics([...new Set(partitions.map(({ topic }) => topic))])
  const queries = partitions.map(({ topic, partition }) => ({ topic, partition, time: OffsetTime.LATEST }))
  // Every in-sync replica has the high watermark in its range. Kavka's followers do not serve ListOffsets.
  const fetches = (await listOffsets(client, queries)).flatMap(({ item: { topic, partition }, value }) => {
    const { isrNodes = [], leaderId } = known.get(topic)?.partitions[partition] ?? {}
    const followers = isrNodes.filter((id) => id !== leaderId)
    return value === null ? [] : followers.map((id) => ({ id, topic, partition, fetchOffset: value.offset }))
  })
  const results = await attemptEach([...groupBy(fetches, ({ id }) => id)], ([id, own]) => {
    const topics = Array.from(
      groupBy(own, ({ topic }) => topic),
      ([topic, items]) => ({
        topic,
        partitions: items.map(({ partition, fetchOffset }) => ({ partition, fetchOffset, partitionMaxBytes: 1 })),
      }),
    )
    const request = { replicaId: DEBUGGING_REPLICA_ID, maxBytes: 1, topics }
    return client.toBroker(id, 'Fetch', request, { ...FOLLOWER_FETCH, errorOf })
  })
  const starts = new Map<string, number>()
  for (const { topic, partitions: fetched } of results.flatMap(([, one]) => (one.ok ? one.value.responses : [])))
    for (const { partitionIndex: partition, logStartOffset } of fetched) {
      const name = topicPartitionName({ topic, partition })
      starts.set(name, Math.max(logStartOffset, starts.get(name) ?? 0))
    }
  return partitions.map((one) => starts.get(topicPartitionName(one)) ?? 0)
}

/** The client repeats a fetch that is throttled, or that is ahead of the follower's high watermark. */
function errorOf({ responses }: FetchResponse): number {
  const codes = responses.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode))
  return codes.length === 0 || codes.includes(ErrorCode.OFFSET_NOT_AVAILABLE)
    ? ErrorCode.OFFSET_NOT_AVAILABLE
    : ErrorCode.NONE
}
