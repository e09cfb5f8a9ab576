import { describeLogDirs } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import type { TopicPartition } from '@kavka/protocol'
import type { PartitionReplicas } from './partition.ts'

/** A replica's current log directory and, during a move, its future one. */
export interface ReplicaLogDirs {
  readonly current?: string
  readonly future?: string
}

/** Looks up the log directories of replicas. Replicas on unavailable brokers have none. */
export async function findReplicaDirectories(
  client: KafkaClient,
  partitions: readonly PartitionReplicas[],
): Promise<(partition: TopicPartition, broker: number) => ReplicaLogDirs> {
  const { brokers } = await client.refresh([])
  const places = new Map<string, ReplicaLogDirs>()
  const asked = brokers
    .map(({ nodeId }) => nodeId as number)
    .filter((broker) => partitions.some(({ replicas }) => replicas.includes(broker)))
  await Promise.all(
    asked.map(async (broker) => {
      const hosted = partitions.filter(({ replicas }) => replicas.includes(broker))
      for (const { logDir, replicas } of await describeLogDirs(client, broker, hosted)) {
        for (const { topic, partition, isFutureKey } of replicas) {
          const key = `${broker} ${topic}-${partition}`
          places.set(key, { ...places.get(key), [isFutureKey ? 'future' : 'current']: logDir })
        }
      }
    }),
  )
  return ({ topic, partition }, broker) => places.get(`${broker} ${topic}-${partition}`) ?? {}
}
