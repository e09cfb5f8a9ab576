/** Says what is lost if a decommission gives up partitions that have no reachable replica. */
import { topicOverrides } from '@kavka/controller'
import type { IndexedImage } from '@kavka/controller'
import type { BrokerConfig } from '@kavka/kernel'
import {
  GROUP_METADATA_TOPIC,
  REST_PROXY_STATE_TOPIC,
  SHARE_GROUP_STATE_TOPIC,
  TRANSACTION_STATE_TOPIC,
} from '@kavka/protocol'
import type { QueryOf, TopicPartition } from '@kavka/protocol'

const HASH = 'Java hashCode modulo the partition count'

/** Returns null for the topic of an application. */
function internalLossOf(topic: string, config: BrokerConfig): string | null {
  switch (topic) {
    case GROUP_METADATA_TOPIC:
      return `the committed offsets and the members of the groups whose IDs map to these partitions (${HASH}). Their consumers restart at auto.offset.reset, and so repeat or skip records. Groups in other partitions keep their offsets`
    case TRANSACTION_STATE_TOPIC:
      return `the state of the transactional IDs that map to these partitions (${HASH}). Restart their producers, and stop the old instances first, because those are no longer fenced. Transactions that were open or completing hang; find them with \`kafka-transactions find-hanging\``
    case SHARE_GROUP_STATE_TOPIC:
      return 'the progress and the delivery counts that share groups stored in these partitions. An affected group receives no records from an affected partition until you stop its members and run `kafka-share-groups --reset-offsets`'
    case config.kavkaSchemaRegistryTopic:
      return 'all schemas, subjects and compatibility settings of the schema registry. Schema IDs start again at 1, so import the schemas with their old IDs before producers register new ones. Otherwise, existing records are decoded with wrong schemas'
    case REST_PROXY_STATE_TOPIC:
      return 'the consumer instances that the REST Proxy stored in these partitions. Their clients must create them again'
    default:
      return null
  }
}

export function isLossAccepted(
  image: IndexedImage,
  config: BrokerConfig,
  consent: QueryOf<'placement-plan'>['dataLoss'],
  topic: string,
): boolean {
  if (consent !== 'unclean-internal') return consent === 'all'
  const isUnclean = topicOverrides(image, topic).get('unclean.leader.election.enable')?.trim().toLowerCase() === 'true'
  return isUnclean && internalLossOf(topic, config) !== null
}

/** One text per topic, with the internal topics first. */
export function lossTexts(image: IndexedImage, config: BrokerConfig, partitions: readonly TopicPartition[]): string[] {
  const isInternal = (topic: string): number => Number(internalLossOf(topic, config) !== null)
  return [...new Set(partitions.map(({ topic }) => topic))]
    .toSorted((a, b) => isInternal(b) - isInternal(a) || (a < b ? -1 : 1))
    .map((topic) => {
      const lost = partitions.filter((one) => one.topic === topic)
      const numbers = lost.map(({ partition }) => partition).toSorted((a, b) => a - b)
      const count = image.topics.byName.get(topic)!.partitions.length
      const loss =
        internalLossOf(topic, config) ??
        'all records of these partitions. Their offsets start again at 0, so reset the offsets of their consumer groups'
      return `Data loss in ${topic}, partition(s) ${numbers.join(', ')} (${numbers.length} of ${count}): ${loss}.`
    })
}
