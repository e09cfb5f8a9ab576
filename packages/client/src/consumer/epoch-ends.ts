import { topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import type { BrokerConnection } from '../connection/broker-connection.ts'

export interface EpochEnd {
  readonly errorCode: number
  readonly leaderEpoch: number
  readonly endOffset: number
}

/** Sends OffsetForLeaderEpoch as a consumer. The results are by partition name. */
export async function epochEnds(
  connection: BrokerConnection,
  queries: readonly (TopicPartition & { readonly currentLeaderEpoch: number; readonly leaderEpoch: number })[],
): Promise<Map<string, EpochEnd>> {
  const topics = Array.from(
    Map.groupBy(queries, ({ topic }) => topic),
    ([topic, partitions]) => ({ topic, partitions }),
  )
  const response = await connection.request('OffsetForLeaderEpoch', (version) => ({
    topics,
    ...(version >= 3 ? { replicaId: -1 } : {}),
  }))
  return new Map(
    response.topics.flatMap(({ topic, partitions }) =>
      partitions.map((one) => [topicPartitionName({ topic, partition: one.partition }), one]),
    ),
  )
}
