/** Compares the size of the source's topics with the free disk space of this cluster. */
import { describeLogDirs } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { formatBytes } from '@kavka/kernel'
import { linkFinding, topicPartitionName } from '@kavka/protocol'
import type { LinkFinding } from '@kavka/protocol'
import type { CheckedTopic } from './topic-findings.ts'

/** The size of the largest replica, by partition name. Old versions of Kafka return nothing instead of a denial. */
export async function partitionSizes(client: KafkaClient): Promise<Map<string, number>> {
  const sizes = new Map<string, number>()
  for (const { replicas } of await directoriesOf(client, null))
    for (const replica of replicas) {
      const name = topicPartitionName(replica)
      sizes.set(name, Math.max(sizes.get(name) ?? 0, replica.partitionSize))
    }
  return sizes
}

export async function diskFinding(
  local: KafkaClient,
  topics: readonly CheckedTopic[],
  isTiered: boolean,
): Promise<LinkFinding> {
  if (topics.some(({ sizeBytes }) => sizeBytes === null))
    return linkFinding(
      'not-checked',
      'disk',
      'The source does not report the size of all topics, so the disk space was not checked',
    )
  await local.refresh([])
  const freeBytes = (await directoriesOf(local, [])).reduce((sum, { usableBytes }) => sum + Math.max(0, usableBytes), 0)
  const neededBytes = topics.reduce((sum, { sizeBytes, replicationFactor }) => sum + sizeBytes! * replicationFactor, 0)
  const growth = topics.some(({ hasOldFormat }) => hasOldFormat)
    ? ', and about 40 bytes for each uncompressed record in an old format'
    : ''
  return linkFinding(
    neededBytes > freeBytes && !isTiered ? 'copy-failed' : neededBytes > 0.8 * freeBytes ? 'capacity' : 'info',
    'disk',
    `All replicas need ${formatBytes(neededBytes)}, plus any records in the source's tiered storage${growth}. The log directories report ${formatBytes(freeBytes)} free in total`,
  )
}

async function directoriesOf(client: KafkaClient, partitions: [] | null) {
  return (
    await Promise.all(client.cluster.brokers.map(({ nodeId }) => describeLogDirs(client, nodeId, partitions)))
  ).flat()
}
