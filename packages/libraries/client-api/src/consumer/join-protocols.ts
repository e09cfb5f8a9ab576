/** Connects an application's partition assigners to the core's group membership. */
import { listOffsets, OffsetTime } from '@kavka/client'
import type { JoinProtocol, KafkaClient } from '@kavka/client'
import { invalid } from '../base/arguments.ts'
import { translateError } from '../errors/translate-error.ts'
import type { Cluster, PartitionAssigner } from '../types/assigners.ts'
import type { Logger } from '../types/logger.ts'
import type { PartitionMetadata } from '../types/producer.ts'
import { AssignerProtocol } from './assigner-protocol.ts'

export function joinProtocolsOf(
  assigners: readonly PartitionAssigner[],
  client: KafkaClient,
  { groupId, logger, topics }: { groupId: string; logger: Logger; topics: readonly string[] },
): JoinProtocol[] {
  const cluster = clusterOf(client, new Set(topics))
  return assigners.map((create) => {
    const assigner = create({ cluster, groupId, logger })
    if (typeof assigner?.name !== 'string' || typeof assigner.assign !== 'function')
      throw invalid('Invalid partitionAssigners: an assigner needs a name and the functions assign and protocol')
    const isCooperative = assigner.cooperative === true
    return {
      name: assigner.name,
      isCooperative,
      metadata: ({ owned, generation }) => {
        const ownership = isCooperative ? { ownedPartitions: [...owned], generationId: generation } : {}
        return assigner.protocol({ topics: [...topics], ...ownership }).metadata
      },
      assign: async (joined) => {
        await cluster.addMultipleTargetTopics(joined.flatMap(({ metadata }) => topicsIn(metadata)))
        const members = joined.map(({ memberId, metadata }) => ({ memberId, memberMetadata: metadata }))
        const assignments = await assigner.assign({ members, topics: [...topics] })
        return assignments.map(({ memberId, memberAssignment }) => ({ memberId, assignment: memberAssignment }))
      },
    }
  })
}

/** A custom assigner may use its own format. */
function topicsIn(metadata: Buffer): readonly string[] {
  try {
    return AssignerProtocol.MemberMetadata.decode(metadata)?.topics ?? []
  } catch {
    return []
  }
}

function clusterOf(client: KafkaClient, targets: Set<string>): Cluster {
  const refreshMetadata = async (): Promise<void> => {
    await client.refresh([...targets])
  }
  const addMultipleTargetTopics = (topics: readonly string[]): Promise<void> => {
    for (const topic of topics) targets.add(topic)
    return refreshMetadata()
  }
  const findTopicPartitionMetadata = (topic: string): PartitionMetadata[] =>
    (client.cluster.topic(topic)?.partitions ?? []).map((one) => ({
      partitionErrorCode: one.errorCode,
      partitionId: one.partition,
      leader: one.leaderId,
      replicas: [...one.replicas],
      isr: [...one.isr],
      offlineReplicas: [...one.offlineReplicas],
    }))
  return {
    refreshMetadata,
    refreshMetadataIfNecessary: refreshMetadata,
    addMultipleTargetTopics,
    addTargetTopic: (topic) => addMultipleTargetTopics([topic]),
    findTopicPartitionMetadata,
    getNodeIds: () => client.cluster.brokers.map(({ nodeId }) => nodeId),
    metadata: async () => {
      const { brokers, topics } = await client.refresh([...targets])
      return {
        brokers: brokers.map(({ nodeId, host, port, rack }) => ({ nodeId, host, port, ...(rack ? { rack } : {}) })),
        topicMetadata: topics.map(({ errorCode, name }) => ({
          topicErrorCode: errorCode,
          topic: name!,
          partitionMetadata: findTopicPartitionMetadata(name!),
        })),
      }
    },
    findLeaderForPartitions: (topic, partitions) => {
      const leaderOf = (partition: number): number => client.cluster.partition({ topic, partition })?.leaderId ?? -1
      return Object.fromEntries([...Map.groupBy(partitions, leaderOf)].filter(([leaderId]) => leaderId >= 0))
    },
    findGroupCoordinatorMetadata: async ({ groupId }) => {
      const { nodeId, host, port } = client.cluster.broker(await client.coordinatorOf({ type: 'group', key: groupId }))!
      return { errorCode: 0, coordinator: { nodeId, host, port } }
    },
    defaultOffset,
    fetchTopicsOffset: (topics) => Promise.all(topics.map((one) => topicOffsetsOf(client, one))),
  }
}

export function defaultOffset({ fromBeginning }: { fromBeginning: boolean }): number {
  return fromBeginning ? OffsetTime.EARLIEST : OffsetTime.LATEST
}

async function topicOffsetsOf(client: KafkaClient, query: Parameters<Cluster['fetchTopicsOffset']>[0][number]) {
  const { topic, partitions, fromBeginning = false, fromTimestamp = defaultOffset({ fromBeginning }) } = query
  const results = await listOffsets(
    client,
    partitions.map(({ partition }) => ({ topic, partition, time: fromTimestamp })),
  )
  return {
    topic,
    partitions: results.map(({ item, value, error }) => {
      if (error !== null) throw translateError(error)
      return { partition: item.partition, offset: String(value!.offset) }
    }),
  }
}
