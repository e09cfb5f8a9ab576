/** A mock broker that leads the topics `t` and `u` and coordinates the group `g`. */
import { buildBatch, ZERO_UUID } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import { metadataOf, MockBroker } from './mock-broker.ts'

export const TOPIC_IDS = { t: 'AAAAAAAAAAAAAAAAAAAAEA' as Uuid, u: 'AAAAAAAAAAAAAAAAAAAAIA' as Uuid }

/** Each topic has three partitions. A partition never ends: every fetch returns four more records. */
export async function scriptedTopics(): Promise<MockBroker> {
  const broker = await MockBroker.start()
  const leaders = [1, 1, 1]
  const metadata = metadataOf(
    [{ nodeId: 1, port: broker.port }],
    [
      { name: 't', leaders },
      { name: 'u', leaders },
    ],
  )
  const four = Array.from({ length: 4 }, () => ({ timestamp: 1, key: null, value: null }))
  broker.handlers = {
    Metadata: () => ({
      ...metadata,
      topics: metadata.topics!.map((one) => ({ ...one, topicId: TOPIC_IDS[one.name as 't' | 'u'] })),
    }),
    FindCoordinator: () => ({
      coordinators: [{ key: 'g', nodeId: 1, host: '', port: 0, errorCode: 0, errorMessage: null }],
    }),
    OffsetFetch: ({ topics }) => ({
      topics: topics!.map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((partitionIndex) => ({
          partitionIndex,
          committedOffset: 0,
          committedLeaderEpoch: -1,
          metadata: '',
          errorCode: 0,
        })),
      })),
    }),
    OffsetCommit: () => ({ topics: [{ name: 't', topicId: ZERO_UUID, partitions: [] }] }),
    Fetch: ({ topics }) =>
      ({
        responses: topics.map(({ topicId, partitions }) => ({
          topicId,
          partitions: partitions.map(({ partition, fetchOffset }) => ({
            partitionIndex: partition,
            records: buildBatch(four, { baseOffset: fetchOffset }),
          })),
        })),
      }) as never,
  }
  return broker
}
