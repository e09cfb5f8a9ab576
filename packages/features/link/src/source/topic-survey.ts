/** Finds the source's topics that a link copies, or would copy. */
import { BrokerError } from '@kavka/client'
import { modeOf } from '@kavka/controller'
import type { LinkedTopic, MetadataImage } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import type { LinkRecord } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'
import { scopeOf } from './link-scope.ts'
import { describeReplicas } from './replica-settings.ts'
import type { Source, SourceTopic } from './source.ts'
import { copiesOf, isRecreated } from './topic-identity.ts'
import { mergedSettings, TOPIC_OVERRIDE, topicSettingsOf } from './topic-settings.ts'
import type { TopicSettings } from './topic-settings.ts'

export interface SurveyedTopic extends SourceTopic, TopicSettings {
  readonly linked: LinkedTopic | null
  /** True if a replica in the source compacts the topic, also while the copy does not. */
  readonly isCompacted: boolean
  readonly sourceReplicas: number
  readonly replicationFactor: number
  /** The inherited settings, if a replica has not responded. It may have other defaults. */
  readonly uncertain: readonly string[]
  /** Why the topic cannot be created or followed. */
  readonly obstacle: string | null
}

export async function surveyTopics(ports: LinkPorts, link: LinkRecord, source: Source): Promise<SurveyedTopic[]> {
  const all = await source.topics('all')
  const image = ports.image()
  const scope = scopeOf(link)
  const own = copiesOf(image, link, all)
  const topics = [...all.values()].filter(({ name, topicId }) => {
    const linked = own.get(name)
    return linked === undefined ? scope.topic(name) : linked.state === 'linked' && !isRecreated(linked, topicId)
  })
  const { client, brokerIds } = source
  const described = await describeReplicas(client, brokerIds, topics)
  const defaults = ports.topicConfig('')
  const surveyed = topics.map((topic): SurveyedTopic => {
    const replicas = described.get(topic.name) ?? [{ configs: [], errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }]
    const settings = replicas.map(({ configs }) => topicSettingsOf(configs, defaults))
    const hosts = topic.partitions.flatMap(({ replicaNodes }) => replicaNodes)
    const unconfirmed = hosts.every((nodeId) => brokerIds.includes(nodeId)) ? [] : replicas[0]!.configs
    const linked = own.get(topic.name) ?? null
    // A reassignment adds replicas for a while.
    const sourceReplicas = topic.partitions.reduce(
      (least, { replicaNodes }) => Math.min(least, replicaNodes.length),
      Infinity,
    )
    const existing = linked === null ? undefined : image.topics.byId.get(linked.topicId)?.partitions[0]
    return {
      ...topic,
      ...mergedSettings(settings, defaults),
      linked,
      isCompacted: settings.some(({ configs }) => configs['cleanup.policy']?.includes('compact')),
      uncertain: unconfirmed.filter(({ configSource }) => configSource !== TOPIC_OVERRIDE).map(({ name }) => name),
      sourceReplicas,
      replicationFactor:
        existing === undefined
          ? link.replicationFactor || Math.max(1, Math.min(sourceReplicas, hostCount(image)))
          : existing.replicas.length - existing.addingReplicas.length,
      obstacle:
        linked === null && image.topics.byName.has(topic.name)
          ? nameConflictOf(image, link, topic.name)
          : obstacleOf(topic, topic.errorCode || replicas[0]!.errorCode),
    }
  })
  return surveyed.toSorted((one, other) => (one.name < other.name ? -1 : 1))
}

export const CONFIGS_DENIED =
  "The link's principal lacks DescribeConfigs on the topic in the source (TOPIC_AUTHORIZATION_FAILED)"

function nameConflictOf({ links, topics }: MetadataImage, { linkId, isReversed }: LinkRecord, name: string): string {
  if (links.topics.get(topics.byName.get(name)!.id)?.linkId === linkId)
    return 'The source has recreated this topic, and this cluster has the former one, so the new records are not copied. Stop their producer and use --exclude-topics, or delete the local topic if you no longer need it'
  return isReversed
    ? 'This cluster has a topic with this name that is not reversed. Repeat `kavka link reverse`, which names the cause'
    : 'This cluster has another topic with this name. Use --exclude-topics, or delete that topic if you no longer need its records'
}

function obstacleOf({ partitions }: SourceTopic, errorCode: number): string | null {
  if (errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED) return CONFIGS_DENIED
  if (errorCode !== ErrorCode.NONE)
    return `The source does not describe the topic: ${new BrokerError(errorCode).message}`
  return partitions.length > 0 && partitions.every(({ partitionIndex }, index) => partitionIndex === index)
    ? null
    : 'The source does not list all partitions yet'
}

function hostCount(image: MetadataImage): number {
  const staying = [...image.brokers.values()].filter(({ id }) => modeOf(image, id)?.startsWith('decommission') !== true)
  return new Set(staying.map(({ id, hostId }) => hostId ?? id)).size
}
