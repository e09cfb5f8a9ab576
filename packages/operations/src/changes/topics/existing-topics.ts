/** Resolves the topics and partitions that a change names. */
import { BrokerError } from '@kavka/client'
import type { KafkaClient, TopicView } from '@kavka/client'
import { similarNames } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { throwIfRestoreRequired } from '../../admin/required-restore.ts'
import type { Target } from '../plan.ts'

/** Longer than a leader election, and short enough to report an offline partition while the user is still waiting. */
export const READ_TIMEOUT = { timeoutMs: 5_000 } as const

/** Rejects for an unknown topic, and suggests similar names. */
export async function existingTopics(
  client: KafkaClient,
  names: readonly string[],
  { timeoutMs }: { readonly timeoutMs?: number } = {},
): Promise<readonly TopicView[]> {
  const { topics } = await client.refresh(names, timeoutMs === undefined ? {} : { timeoutMs })
  const codes = new Map(topics.map(({ name, errorCode }) => [name, errorCode]))
  const missing = names.find((name) => codes.get(name) !== ErrorCode.NONE || client.cluster.topic(name) === null)
  if (missing !== undefined) throw await missingTopicError(client, missing, codes.get(missing))
  return Array.from(new Set(names), (name) => client.cluster.topic(name)!)
}

/** Returns all partitions of the topics, or only those in `wanted`. Throws if no topic has a wanted partition. */
export function chosenPartitions(topics: readonly TopicView[], wanted?: readonly number[]): readonly TopicPartition[] {
  const all = topics.flatMap(({ name, partitions }) => partitions.map(({ partition }) => ({ topic: name, partition })))
  if (wanted === undefined) return all
  const chosen = new Set(wanted)
  const [missing] = chosen.difference(new Set(all.map(({ partition }) => partition)))
  if (missing === undefined) return all.filter(({ partition }) => chosen.has(partition))
  const names = topics.map(({ name }) => name).join(', ')
  throw new BrokerError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Topic ${names} has no partition ${missing}`)
}

export function topicTarget({ name, topicId }: TopicView): Target {
  return { type: 'topic', name, id: topicId }
}

async function missingTopicError(client: KafkaClient, name: string, code: number | undefined): Promise<BrokerError> {
  if (code === ErrorCode.TOPIC_AUTHORIZATION_FAILED)
    return new BrokerError(code, `Not authorized to describe topic ${name}; grant access with kavka acl create`)
  if (code === ErrorCode.LEADER_NOT_AVAILABLE) {
    await throwIfRestoreRequired(client, name)
    return new BrokerError(code, `The metadata of topic ${name} is temporarily unavailable; try again`)
  }
  const { topics } = await client.refresh('all')
  const near = similarNames(
    name,
    topics.flatMap((topic) => topic.name ?? []),
  )
  const hint = near.length > 0 ? `. Did you mean ${near.join(' or ')}?` : ''
  return new BrokerError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Topic ${name} does not exist${hint}`)
}

/** `topic orders`, or `3 topics`. */
export function topicsText(names: readonly string[]): string {
  return names.length === 1 ? `topic ${names[0]}` : `${names.length} topics`
}
