/** The dead-letter queue (DLQ) of a share group. */
import { describeConfigs, fetchCommitted, nullIfFailed } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { ConfigResourceType, redriveGroupOf, topicPartitionName } from '@kavka/protocol'
import { progressOf } from '../changes/redrive/progress.ts'
import { logExtents, retainedLag } from '../admin/log-extents.ts'

export interface DeadLetterQueue {
  readonly topic: string
  /**
   * The offsets after the group's last redrive, which include the records of other groups that share the topic. Null if
   * the topic or the progress of its redrives is unavailable.
   */
  readonly awaitingRedrive: number | null
}

const TOPIC_SETTING = 'errors.deadletterqueue.topic.name'
const TIMEOUT = { timeoutMs: 3_000 } as const

/** Returns null if the group has no DLQ, or if its settings are unavailable. */
export async function deadLetterQueueOf(client: KafkaClient, groupId: string): Promise<DeadLetterQueue | null> {
  const resource = { type: ConfigResourceType.GROUP, name: groupId }
  const configs = await describeConfigs(client, resource, TIMEOUT).catch(nullIfFailed)
  const topic = configs?.find(({ name }) => name === TOPIC_SETTING)?.value
  return topic ? { topic, awaitingRedrive: await countAwaiting(client, topic, groupId).catch(nullIfFailed) } : null
}

async function countAwaiting(client: KafkaClient, topic: string, groupId: string): Promise<number | null> {
  await client.refresh([topic])
  const partitions = (client.cluster.topic(topic)?.partitions ?? []).map(({ partition }) => ({ topic, partition }))
  if (partitions.length === 0) return null
  const [extents, committed] = await Promise.all([
    logExtents(client, partitions, TIMEOUT.timeoutMs),
    fetchCommitted(client, redriveGroupOf(topic), partitions, TIMEOUT),
  ])
  const stored = new Map(committed.map((one) => [one.partition, one]))
  let count = 0
  for (const one of partitions) {
    const extent = extents.get(topicPartitionName(one))
    if (extent === undefined) return null
    const { offset, groups } = progressOf(stored.get(one.partition), extent.start)
    count += retainedLag({ offset: Math.max(offset, groups.get(groupId) ?? 0) }, extent)!
  }
  return count
}
