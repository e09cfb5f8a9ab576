/** The topics that a consumer has subscribed to. */
import { types } from 'node:util'
import type { Consumer, KafkaClient } from '@kavka/client'
import { ErrorCode, ZERO_UUID } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { flagOf, invalid } from '../base/arguments.ts'
import { protocolError } from '../errors/translate-error.ts'
import type { ConsumerSubscribeTopic, ConsumerSubscribeTopics } from '../types/consumer.ts'

export interface SubscribedTopic {
  readonly fromBeginning: boolean
  /** The topic's metadata at the time of the subscription. */
  readonly known: ReturnType<KafkaClient['cluster']['topic']>
}

/** A partition that was created after the subscription has only new records, so none of them may be skipped. */
export function startsAtBeginning(
  subscribed: SubscribedTopic,
  { topic, partition }: TopicPartition,
  { cluster }: KafkaClient,
): boolean {
  const { fromBeginning, known } = subscribed
  if (fromBeginning || known === null) return fromBeginning
  const topicId = cluster.topic(topic)?.topicId
  return partition >= known.partitions.length || (known.topicId !== ZERO_UUID && topicId !== known.topicId)
}

export class Subscriptions {
  readonly topics = new Map<string, SubscribedTopic>()
  /** Resolves when the earlier calls of `add` have ended, which an application need not await before `run`. */
  settled: Promise<unknown> = Promise.resolve()

  add(subscription: ConsumerSubscribeTopics | ConsumerSubscribeTopic, open: () => Promise<Consumer>): Promise<void> {
    const wanted = wantedOf(subscription)
    const fromBeginning = flagOf('fromBeginning', subscription.fromBeginning, false)
    const opening = open()
    const adding = this.settled.then(async () => {
      const core = await opening
      const topics = await resolveTopics(core, wanted)
      if (subscription.signal?.aborted) return
      for (const topic of topics) this.topics.set(topic, { fromBeginning, known: core.client.cluster.topic(topic) })
    })
    this.settled = adding.catch(() => {})
    return adding
  }
}

function wantedOf(subscription: Partial<ConsumerSubscribeTopics & ConsumerSubscribeTopic>): (string | RegExp)[] {
  const { topic, topics = topic ? [topic] : undefined } = subscription
  if (topics === undefined) throw invalid('Missing required argument "topics"')
  if (!Array.isArray(topics)) throw invalid('Argument "topics" must be an array')
  for (const one of topics as unknown[]) {
    if (typeof one !== 'string' && !types.isRegExp(one))
      throw invalid(`Invalid topic ${String(one)} (${typeof one}), the topic name has to be a String or a RegExp`)
  }
  return [...topics]
}

async function resolveTopics({ client, config }: Consumer, wanted: readonly (string | RegExp)[]): Promise<string[]> {
  const names = wanted.filter((one) => typeof one === 'string')
  const mayCreate = config.allowAutoCreateTopics
  // A topic that is being created is unknown at first, or has no leader.
  const isPending = (code: number): boolean =>
    code === ErrorCode.LEADER_NOT_AVAILABLE || (mayCreate && code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  const { topics } = await client.refresh(names, {
    mayCreate,
    errorOf: (response) => response.topics.map(({ errorCode }) => errorCode).find(isPending) ?? ErrorCode.NONE,
  })
  const failed = topics.find(({ errorCode }) => errorCode !== ErrorCode.NONE)
  if (failed !== undefined) {
    const { message } = protocolError(failed.errorCode)
    throw protocolError(failed.errorCode, `Failed to subscribe to topic ${failed.name}: ${message}`)
  }
  if (names.length === wanted.length) return names
  const existing = (await client.refresh('all')).topics.flatMap(({ name }) => name ?? [])
  return wanted.flatMap((one) => (typeof one === 'string' ? one : existing.filter((name) => name.search(one) >= 0)))
}
