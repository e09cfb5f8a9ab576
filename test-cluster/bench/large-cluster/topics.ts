/** Creates the topics of the large cluster, and waits for their replicas. */
import { Producer } from '@kavka/client'
import type { ClusterClient } from '../../support/client/cluster-client.ts'
import { eventually } from '../../support/process/eventually.ts'
import { isWhole } from '../compare/clusters/whole-cluster.ts'
import type { SeenPartition } from '../compare/clusters/whole-cluster.ts'

export const PARTITIONS_PER_TOPIC = 100
export const TIMEOUT_MS = 600_000

/** Resolves to the names of the topics when each partition has a record. */
export async function createTopics(client: ClusterClient, bootstrap: string, partitions: number): Promise<string[]> {
  const topics = Array.from({ length: Math.ceil(partitions / PARTITIONS_PER_TOPIC) }, (_, index) => `topic-${index}`)
  for (const topic of topics)
    await client.createTopic(topic, { partitions: PARTITIONS_PER_TOPIC, replicationFactor: 3, withinMs: TIMEOUT_MS })
  const producer = new Producer({ 'bootstrap.servers': bootstrap, 'delivery.timeout.ms': String(TIMEOUT_MS) })
  for (const topic of topics) {
    const write = (partition: number) => producer.send({ topic, partition, key: null, value: Buffer.alloc(100) })
    await Promise.all(Array.from({ length: PARTITIONS_PER_TOPIC }, (_, partition) => write(partition)))
  }
  await producer.close()
  await untilAllPartitions(client, 'all replicas are in sync', isWhole)
  return topics
}

export async function untilAllPartitions(
  client: ClusterClient,
  what: string,
  holds: (partition: SeenPartition) => boolean,
): Promise<void> {
  const check = async () => (await client.metadata(null)).topics.every(({ partitions }) => partitions.every(holds))
  await eventually(check, { what, withinMs: TIMEOUT_MS, everyMs: 500 })
}
