/** Each replica applies retention itself, so a clean election can raise a partition's log start offset. */
import { groupBy, listOffsets, OffsetTime } from '@kavka/client'
import { DEBUGGING_REPLICA_ID, ErrorCode, topicPartitionName } from '@kavka/protocol'
import type { FetchResponse, TopicPartition } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'
import type { Source } from './source.ts'

/** Later versions need the topic ID. */
export const FOLLOWER_FETCH = { versionMax: 12, timeoutMs: 5_000 }

export interface FollowerStarts {
  /** The highest log start offset of the partition's followers, or 0 if none has reported it. */
  readonly of: (partition: TopicPartition) => number
  /** Names the followers that have not reported it. */
  readonly warnings: readonly string[]
}

export async function followerStarts(source: Source, partitions: readonly TopicPartition[]): Promise<FollowerStarts> {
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
  // A partition with an error can have 0 as a placeholder.
  for (const [[id], result] of results)
    for (const { topic, partitions: fetched } of result.ok ? result.value.responses : [])
      for (const { partitionIndex: partition, errorCode, logStartOffset } of fetched)
        if (errorCode === ErrorCode.NONE ? logStartOffset >= 0 : logStartOffset > 0)
          starts.set(replicaName({ topic, partition }, id), logStartOffset)
  const followersOf = (one: TopicPartition): string[] => {
    const { replicaNodes = [], leaderId } = known.get(one.topic)?.partitions[one.partition] ?? {}
    return replicaNodes.filter((id) => id !== leaderId).map((id) => replicaName(one, id))
  }
  const unknown = partitions.flatMap(followersOf).filter((name) => !starts.has(name))
  const warning = `These followers in the source are out of sync or did not report their log start offset: ${unknown.join(', ')}. If retention has deleted more records there than on the leader, their election loses those records`
  return {
    of: (partition) => Math.max(0, ...followersOf(partition).map((name) => starts.get(name) ?? 0)),
    warnings: unknown.length === 0 ? [] : [warning],
  }
}

function replicaName(partition: TopicPartition, brokerId: number): string {
  return `${topicPartitionName(partition)} on broker ${brokerId}`
}

/** The client repeats a fetch that is throttled, or that is ahead of the follower's high watermark. */
function errorOf({ responses }: FetchResponse): number {
  const codes = responses.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode))
  return codes.length === 0 || codes.includes(ErrorCode.OFFSET_NOT_AVAILABLE)
    ? ErrorCode.OFFSET_NOT_AVAILABLE
    : ErrorCode.NONE
}
