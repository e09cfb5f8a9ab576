/** Reads the settings of a transfer's target and the caller's permissions on it. */
import { BrokerError, createTopics, describeConfigs, throwUnlessNone } from '@kavka/client'
import type { KafkaClient, NewTopic, TopicView } from '@kavka/client'
import type { Refusal } from '@kavka/operations'
import { ConfigResourceType, ErrorCode } from '@kavka/protocol'
import type { TargetTopic } from '@kavka/records'

/** The bits of `topicAuthorizedOperations`. Storing the progress as a group's offsets needs Read. */
const NEEDED_OPERATIONS = { Read: 3, Write: 4, DescribeConfigs: 10 } as const
const OPERATIONS_UNKNOWN = -(2 ** 31)

/** Null if the topic does not exist. */
export async function targetView(client: KafkaClient, name: string): Promise<TopicView | null> {
  const [found] = (await client.refresh([name])).topics
  if (found!.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return null
  if (found!.errorCode !== ErrorCode.NONE)
    throw new BrokerError(
      found!.errorCode,
      `Cannot write to topic ${name}: ${new BrokerError(found!.errorCode).message}`,
    )
  return client.cluster.topic(name)
}

export async function accessRefusals(client: KafkaClient, { name, isInternal }: TopicView): Promise<Refusal[]> {
  if (isInternal) return [{ code: 'INVALID_TOPIC_EXCEPTION', text: `Topic ${name} is an internal topic.` }]
  const { topics } = await client.toAnyBroker('Metadata', (version) => ({
    topics: [{ name }],
    allowAutoTopicCreation: false,
    ...(version >= 8 ? { includeTopicAuthorizedOperations: true } : {}),
  }))
  const allowed = topics[0]?.topicAuthorizedOperations ?? OPERATIONS_UNKNOWN
  const denied = Object.entries(NEEDED_OPERATIONS).flatMap(([operation, bit]) =>
    allowed === OPERATIONS_UNKNOWN || (allowed & (1 << bit)) !== 0 ? [] : [operation],
  )
  if (denied.length === 0) return []
  const text = `Authorization failed: ${denied.join(', ')} on topic ${name} is denied. Grant it with \`kavka acl create\`.`
  return [{ code: 'TOPIC_AUTHORIZATION_FAILED', text }]
}

export async function existingTarget(client: KafkaClient, { name, partitions }: TopicView): Promise<TargetTopic> {
  return targetOf(name, partitions.length, await describeConfigs(client, { type: ConfigResourceType.TOPIC, name }))
}

/** With `validateOnly`, returns the topic that would be created. */
export async function newTarget(client: KafkaClient, topic: NewTopic, validateOnly: boolean): Promise<TargetTopic> {
  const [created] = await createTopics(client, [topic], { validateOnly })
  throwUnlessNone(created!.errorCode, created!.errorMessage)
  return targetOf(topic.name, created!.numPartitions, created!.configs ?? [])
}

function targetOf(
  name: string,
  partitions: number,
  configs: readonly { readonly name: string; readonly value: string | null }[],
): TargetTopic {
  return { name, partitions, configs: new Map(configs.map((entry) => [entry.name, entry.value])) }
}
