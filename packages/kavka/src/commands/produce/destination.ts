/** Checks or creates the topic of `kavka produce`. */
import { BrokerError, createTopics, UnsupportedVersionError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { existingTopics, throwIfRestoreRequired } from '@kavka/operations'
import { ErrorCode, topicNameProblem } from '@kavka/protocol'
import { waitForLeaders } from '../wait-for-leaders.ts'

/**
 * Fails if the topic does not exist, or if the only possible partition is offline. The records would otherwise wait for
 * minutes.
 */
export async function checkDestination(client: KafkaClient, topic: string, wanted: number | undefined): Promise<void> {
  const [view] = await existingTopics(client, [topic])
  const partition = wanted ?? (view!.partitions.length === 1 ? 0 : undefined)
  if (partition !== undefined) await waitForLeaders(client, [{ topic, partition }])
}

export async function createIfMissing(client: KafkaClient, topic: string): Promise<void> {
  const problem = topicNameProblem(topic)
  if (problem !== null) throw new BrokerError(ErrorCode.INVALID_TOPIC_EXCEPTION, problem)
  const codeOf = async (mayCreate: boolean): Promise<number | undefined> =>
    (await client.refresh([topic], { mayCreate })).topics[0]?.errorCode
  const code = await codeOf(false)
  if (code === ErrorCode.LEADER_NOT_AVAILABLE) await throwIfRestoreRequired(client, topic)
  if (code !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return
  const error = await creationError(client, topic)
  if (error === null) return
  // Kafka before 2.4 applies its defaults only to a topic that it creates automatically.
  const automatic = await codeOf(true)
  if (automatic !== ErrorCode.NONE && automatic !== ErrorCode.LEADER_NOT_AVAILABLE) throw error
}

async function creationError(client: KafkaClient, name: string): Promise<Error | null> {
  try {
    const { errorCode, errorMessage } = (await createTopics(client, [{ name }]))[0]!
    const exists = errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS
    return exists ? null : new BrokerError(errorCode, errorMessage)
  } catch (error) {
    if (error instanceof UnsupportedVersionError || error instanceof BrokerError) return error
    throw error
  }
}
