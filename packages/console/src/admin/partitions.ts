/** Resolves the topics, partitions and positions that a request names. */
import { BrokerError, listedOffsetsAt, positionIn, resolvePosition } from '@kavka/client'
import type { KafkaClient, ResolvedPosition, TopicView } from '@kavka/client'
import { HttpError } from '@kavka/http'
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
  const { topics } = await kafka.refresh([name], READ_TIMEOUT)
  const code = topics[0]?.errorCode ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
  if (code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) throw new BrokerError(code, `Topic ${name} does not exist`)
  const topic = kafka.cluster.topic(name)
  if (code !== ErrorCode.NONE || topic === null) throw new BrokerError(code)
  return topic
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
  const { partitions } = await existingTopic(kafka, topic)
  const missing = wanted?.find((partition) => partition >= partitions.length)
  if (missing !== undefined)
    throw new BrokerError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Topic ${topic} has no partition ${missing}`)
  return Array.from(new Set(wanted ?? partitions.keys()), (partition) => ({ topic, partition }))
}

export function resolve(
  kafka: KafkaClient,
  partitions: readonly TopicPartition[],
  text: string,
  isolation: Isolation = 'read_uncommitted',
): Promise<readonly ResolvedPosition[]> {
  const position = positionIn(text, kafka.scheduler.wallMs())
  if (position === null) {
    const forms = 'start, end, an offset (42), -10 for the last ten records, or a time (@2026-12-31T12:00Z, @-2h)'
    throw new HttpError(400, 'INVALID_REQUEST', `Invalid position '${text}': use ${forms}`)
  }
  return resolvePosition(partitions, position, (time) =>
    listedOffsetsAt(kafka, partitions, time, { ...READ_TIMEOUT, isolationLevel: isolation, withGaps: true }),
  )
}
