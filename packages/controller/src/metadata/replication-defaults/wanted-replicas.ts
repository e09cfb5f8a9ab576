/**
 * A topic whose replication factor comes from a setting starts with fewer replicas in a cluster that is too small, and
 * gains the others as brokers join. A factor that a user has named for the topic is final.
 */
import type { BrokerConfig } from '@kavka/kernel'
import {
  GROUP_METADATA_TOPIC,
  isInternalTopic,
  REST_PROXY_STATE_TOPIC,
  SHARE_GROUP_STATE_TOPIC,
  TRANSACTION_STATE_TOPIC,
} from '@kavka/protocol'
import type { DecisionContext } from '../decision.ts'
import type { MetadataImage, TopicImage } from '../image.ts'
import type { ConfigRecord, MetadataRecord } from '../records.ts'
import { targetReplicas } from '../started-moves.ts'
import { REPLICAS_MIN } from './default-min-isr.ts'
import { noteOf, noteRecord, subjectOf } from './topic-notes.ts'

/** The factor up to which the topic gains replicas, or null. `config` includes the dynamic settings. */
export function wantedReplicas(image: MetadataImage, config: BrokerConfig, { id, name }: TopicImage): number | null {
  const noted = noteOf(image, id, 'wanted.replicas')
  const override = config.kavkaDefaultReplicationFactor
  if (noted !== undefined) return Math.min(Number(noted), override ?? Infinity)
  const configured = internalFactorOf(name, config)
  return configured === null ? null : (override ?? configured)
}

/** Whether the topic lacks replicas that it is to gain, or has gained them and still has its lower minimum ISR. */
export function awaitsReplicas(image: MetadataImage, config: BrokerConfig, topic: TopicImage): boolean {
  const hasFewerThan = (count: number): boolean =>
    topic.partitions.some(({ replicas, addingReplicas }) => replicas.length - addingReplicas.length < count)
  const wanted = wantedReplicas(image, config, topic)
  if (wanted !== null && hasFewerThan(wanted)) return true
  return noteOf(image, topic.id, 'min.isr.lowered') !== undefined && !hasFewerThan(REPLICAS_MIN)
}

function internalFactorOf(topic: string, config: BrokerConfig): number | null {
  if (topic === GROUP_METADATA_TOPIC || topic === REST_PROXY_STATE_TOPIC) return config.offsetsTopicReplicationFactor
  if (topic === TRANSACTION_STATE_TOPIC) return config.transactionStateLogReplicationFactor
  if (topic === SHARE_GROUP_STATE_TOPIC) return config.shareCoordinatorStateTopicReplicationFactor
  const isOfRegistry = config.kavkaSchemaRegistryEnable && topic === config.kavkaSchemaRegistryTopic
  return isOfRegistry ? config.kavkaSchemaRegistryTopicReplicationFactor : null
}

/** A dedicated controller does not know whether the brokers run the schema registry. */
function followsSetting(topic: string, config: BrokerConfig): boolean {
  return topic === config.kavkaSchemaRegistryTopic || internalFactorOf(topic, config) !== null
}

/** Keeps the topic from growing beyond a factor that a user has chosen. */
export function chosenFactorRecords(
  { image, settings }: Pick<DecisionContext, 'image' | 'settings'>,
  { id, name }: TopicImage,
  factor: number,
): ConfigRecord[] {
  const mayGrow = noteOf(image, id, 'wanted.replicas') !== undefined || followsSetting(name, settings.config)
  return mayGrow ? [noteRecord(id, 'wanted.replicas', `${factor}`)] : []
}

/** An internal topic that a client creates keeps the replicas that the client has asked for. */
export function clientCreationRecords(records: readonly MetadataRecord[]): ConfigRecord[] {
  const noted = new Set(
    records.flatMap((one) => (one.kind === 'config' ? (subjectOf(one, 'wanted.replicas') ?? []) : [])),
  )
  return records.flatMap((topic, at) => {
    const first = records[at + 1]
    if (topic.kind !== 'topic' || first?.kind !== 'partition') return []
    if (!isInternalTopic(topic.name) || noted.has(topic.topicId)) return []
    return [noteRecord(topic.topicId, 'wanted.replicas', `${first.replicas.length}`)]
  })
}

/** Yields the records that end the growth of topics that have their replicas. */
export function* endedGrowth(image: MetadataImage, config: BrokerConfig): Generator<ConfigRecord> {
  for (const { id, name, partitions } of image.topics.byId.values()) {
    const noted = noteOf(image, id, 'wanted.replicas')
    // Without its note, an internal topic would follow its setting again.
    if (noted === undefined || followsSetting(name, config)) continue
    if (partitions.every((one) => one.addingReplicas.length === 0 && targetReplicas(one).length >= Number(noted)))
      yield noteRecord(id, 'wanted.replicas', null)
  }
}
