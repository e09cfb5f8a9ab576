/** Resolves the topics, partitions and positions that a request names. */
import { BrokerError, listedOffsetsAt, resolvePosition } from '@kavka/client'
import type { KafkaClient, ResolvedPosition, TopicView } from '@kavka/client'
import { chosenPartitions, existingTopics, parsedPosition } from '@kavka/operations'
import { ErrorCode } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import type { ConsoleNode } from '../console-node.ts'

/**
 * Long enough for a leader election, and short enough to report an offline partition while the user is still waiting.
 */
export const READ_TIMEOUT = { timeoutMs: 5_000 } as const
export const WRITE_TIMEOUT = { timeoutMs: 15_000 } as const

export type Isolation = 'read_uncommitted' | 'read_committed'

export async function existingTopic(kafka: KafkaClient, name: string): Promise<TopicView> {
  return (await existingTopics(kafka, [name], READ_TIMEOUT))[0]!
}

/** Brokers protect only Kafka's internal topics, because other schema registries write to theirs as clients. */
export function rejectInternalTopic(node: ConsoleNode, topic: string, action: string): void {
  if (node.isInternalTopic(topic))
    throw new BrokerError(ErrorCode.INVALID_TOPIC_EXCEPTION, `Cannot ${action} ${topic}: it is an internal topic`)
}

/** Returns the requested partitions, or all partitions of the topic. */
export async function partitionsOf(
  kafka: KafkaClient,
  topic: string,
  wanted?: readonly number[],
): Promise<readonly TopicPartition[]> {
  return chosenPartitions([await existingTopic(kafka, topic)], wanted)
}

export function resolve(
  kafka: KafkaClient,
  partitions: readonly TopicPartition[],
  text: string,
  isolation: Isolation = 'read_uncommitted',
): Promise<readonly ResolvedPosition[]> {
  const position = parsedPosition(text, kafka.scheduler.wallMs())
  return resolvePosition(partitions, position, (time) =>
    listedOffsetsAt(kafka, partitions, time, { ...READ_TIMEOUT, isolationLevel: isolation, withGaps: true }),
  )
}
