import { ErrorCode } from '@kavka/protocol'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { BrokerError } from '../errors.ts'
import type { ConsumerConfig } from '../config/consumer-keys.ts'

/** A list of topics, or a pattern or predicate that selects them. */
export type WantedTopics = readonly string[] | RegExp | ((topic: string) => boolean)

/**
 * Returns the topics of a subscription, matching a pattern against the existing topics. Rejects for an invalid or
 * unauthorized topic name.
 */
export async function subscribedTopics(
  client: KafkaClient,
  wanted: WantedTopics,
  config: ConsumerConfig,
): Promise<readonly string[]> {
  if (!(wanted instanceof RegExp) && typeof wanted !== 'function') {
    const { topics } = await client.refresh(wanted, { mayCreate: config.allowAutoCreateTopics })
    const refused = topics.find(
      ({ errorCode }) =>
        errorCode === ErrorCode.INVALID_TOPIC_EXCEPTION || errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED,
    )
    if (refused !== undefined)
      throw new BrokerError(refused.errorCode, topicErrorText(refused.errorCode, refused.name ?? ''))
    return wanted
  }
  const { topics } = await client.refresh('all')
  return topics
    .filter(
      ({ name, isInternal }) =>
        name !== null && isWanted(wanted, name) && !(isInternal && config.excludeInternalTopics),
    )
    .map(({ name }) => name!)
}

export function isWanted(wanted: WantedTopics, topic: string): boolean {
  if (wanted instanceof RegExp) return topic.search(wanted) >= 0
  return typeof wanted === 'function' ? wanted(topic) : wanted.includes(topic)
}

/** Whether both subscriptions are lists of the same topics. */
export function isSameList(one: WantedTopics, other: WantedTopics): boolean {
  return (
    Array.isArray(one) && Array.isArray(other) && [...new Set(one)].sort().join() === [...new Set(other)].sort().join()
  )
}

function topicErrorText(code: number, topic: string): string {
  return code === ErrorCode.INVALID_TOPIC_EXCEPTION
    ? `Invalid topics: [${topic}]`
    : `Not authorized to access topics: [${topic}]`
}
