/** After a cutover, the source can lose copied records and reuse their offsets. Its log end offset hides that. */
import { requestFromLeaders, UnsupportedVersionError } from '@kavka/client'
import type { KafkaClient, LeaderResult } from '@kavka/client'
import { ErrorCode, topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import { commonEnd, epochBefore, epochEnds } from './source-epochs.ts'
import type { SourceEpochs } from './source-epochs.ts'

export interface Cut extends TopicPartition {
  readonly cutOffset: number
  readonly sourceEpochs: SourceEpochs
}

/** The value is false if the records have no leader epoch, or if the source does not serve OffsetForLeaderEpoch. */
export function replacedBelowCut(
  client: KafkaClient,
  cuts: readonly Cut[],
): Promise<readonly LeaderResult<Cut, boolean>[]> {
  return requestFromLeaders(client, cuts, {
    ask: async (connection, topics) => {
      const items = topics.flatMap((one) => one.items)
      const queries = items.flatMap(({ topic, partition, cutOffset, sourceEpochs }) => {
        const leaderEpoch = epochBefore(sourceEpochs, cutOffset)
        return leaderEpoch < 0 ? [] : { topic, partition, currentLeaderEpoch: -1, leaderEpoch }
      })
      const ends = await attempt(() => epochEnds(connection, queries))
      if (!ends.ok && !(ends.error instanceof UnsupportedVersionError)) throw ends.error
      return items.map(({ topic, partition, cutOffset, sourceEpochs }) => {
        const end = ends.ok ? ends.value.get(topicPartitionName({ topic, partition })) : undefined
        if (end === undefined || end.errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
          return { topic, partition, errorCode: ErrorCode.NONE, value: false }
        const value = end.endOffset >= 0 && commonEnd(sourceEpochs, cutOffset, end) < cutOffset
        return { topic, partition, errorCode: end.errorCode, value }
      })
    },
  })
}
