import type { KafkaClient, TopicView } from '@kavka/client'
import { similarNames } from '@kavka/kernel'
import { throwIfRestoreRequired } from '@kavka/operations'
import { ErrorCode } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { UsageError } from '../../usage-error.ts'

/** Returns the metadata of the named topics. Throws for an unknown topic, with suggestions of similar names. */
export async function existingTopics(client: KafkaClient, names: readonly string[]): Promise<readonly TopicView[]> {
  const { topics } = await client.refresh(names)
  const codes = new Map(topics.map(({ name, errorCode }) => [name, errorCode]))
  const views: TopicView[] = []
  for (const name of new Set(names)) {
    const view = client.cluster.topic(name)
    if (view === null) throw await missingTopicError(client, name, codes.get(name))
    views.push(view)
  }
  return views
}

/** Returns all partitions of the topics, or only those in `wanted`. Throws if no topic has a requested partition. */
export function chosenPartitions(views: readonly TopicView[], wanted?: readonly number[]): readonly TopicPartition[] {
  const all = views.flatMap(({ name, partitions }) => partitions.map(({ partition }) => ({ topic: name, partition })))
  const missing = wanted?.find((one) => !all.some(({ partition }) => partition === one))
  if (missing !== undefined)
    throw new UsageError(`kavka: ${views.map(({ name }) => name).join(', ')} has no partition ${missing}`)
  return wanted === undefined ? all : all.filter(({ partition }) => wanted.includes(partition))
}

/**
 * Checks that the topics still have the same IDs. Call it before an irreversible operation, because a topic can be
 * recreated while the confirmation prompt is open.
 */
export async function unchangedTopics(client: KafkaClient, views: readonly TopicView[]): Promise<void> {
  const now = await existingTopics(
    client,
    views.map(({ name }) => name),
  )
  const other = views.find(({ topicId }, index) => now[index]!.topicId !== topicId)
  if (other !== undefined)
    throw new UsageError(`kavka: ${other.name} was deleted and recreated in the meantime; nothing was changed`)
}

async function missingTopicError(
  client: KafkaClient,
  name: string,
  errorCode = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION as number,
): Promise<UsageError> {
  if (errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED)
    return new UsageError(`kavka: not authorized to describe topic ${name}; grant access with kavka acl create`)
  if (errorCode === ErrorCode.LEADER_NOT_AVAILABLE) {
    await throwIfRestoreRequired(client, name)
    return new UsageError(`kavka: metadata for topic ${name} is temporarily unavailable; try again`)
  }
  const { topics } = await client.refresh('all')
  const near = similarNames(
    name,
    topics.flatMap((topic) => topic.name ?? []),
  )
  return new UsageError(
    `kavka: topic ${name} does not exist${near.length > 0 ? `. Did you mean ${near.join(' or ')}?` : ''}`,
  )
}
