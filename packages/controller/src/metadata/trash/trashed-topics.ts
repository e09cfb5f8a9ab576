/** Moves a deleted topic into the trash, and looks up topics in the trash. */
import {
  ConfigResourceType,
  GROUP_METADATA_TOPIC,
  SHARE_GROUP_STATE_TOPIC,
  TRANSACTION_STATE_TOPIC,
  TRASHED_TOPIC_PARTITIONS_MAX,
} from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import { topicRulesOf } from '../access/topic-rules.ts'
import type { TopicRule } from '../access/topic-rules.ts'
import type { AclOperation } from '../acls/operations.ts'
import type { DecisionContext } from '../decision.ts'
import { clusterOverrides, topicOverrides } from '../effective-configs.ts'
import { resourceKey } from '../image.ts'
import type { MetadataChanges, MetadataImage, TopicImage } from '../image.ts'
import type { ConfigRecord, MetadataRecord } from '../records.ts'
import { isLoadingFromBackup } from '../restores-part.ts'
import { restoreEpochOf } from './restore-plan.ts'
import { currentTopicId, formerTopicIds } from './restored-topics-part.ts'
import type { TrashEntry } from './trash-part.ts'

const TRASH_RETENTION = 'kavka.topic.trash.retention.ms'
const NEW_CLUSTER_RETENTION_MS = 24 * 60 * 60 * 1000
/** Every node keeps the rules of every topic in the trash in memory. This is about 1,000 ACLs per operation. */
const RULES_LENGTH_MAX = 32_768
const COORDINATOR_TOPICS: readonly string[] = [GROUP_METADATA_TOPIC, TRANSACTION_STATE_TOPIC, SHARE_GROUP_STATE_TOPIC]

/**
 * The default of a new cluster is stored as a config of a resource that no API reads or changes. A setting
 * in the configuration file still takes precedence over it.
 */
export const newClusterTrashRecord: ConfigRecord = {
  kind: 'config',
  resourceType: ConfigResourceType.BROKER_LOGGER,
  resourceName: 'cluster-defaults',
  name: TRASH_RETENTION,
  value: String(NEW_CLUSTER_RETENTION_MS),
}

/** Returns 0 if the trash is disabled. */
export function trashRetentionMs({ image, settings }: Pick<DecisionContext, 'image' | 'settings'>): number {
  const { resourceType, resourceName } = newClusterTrashRecord
  const initial = image.configs.get(resourceKey(resourceType, resourceName))?.get(TRASH_RETENTION)
  return Number(
    clusterOverrides(image).get(TRASH_RETENTION) ?? settings.config.kavkaTopicTrashRetentionMs ?? initial ?? 0,
  )
}

/** Returns the records that precede the topic's `remove-topic` record. */
export function trashRecords(context: DecisionContext, topic: TopicImage, nowMs: number): MetadataRecord[] {
  const retentionMs = trashRetentionMs(context)
  if (retentionMs === 0 || isCoordinatorTopic(topic.name)) return []
  // Deleting a topic cancels its restore from a bucket, and its logs are incomplete.
  if (isLoadingFromBackup(context.image, topic.id)) return []
  if (topic.partitions.length > TRASHED_TOPIC_PARTITIONS_MAX) return []
  return [
    {
      kind: 'trashed-topic',
      topicId: topic.id,
      name: topic.name,
      deletedAtMs: nowMs,
      expiresAtMs: Math.min(nowMs + retentionMs, Number.MAX_SAFE_INTEGER),
      readRules: storedRules(context, 'Read', topic.name),
      describeRules: storedRules(context, 'Describe', topic.name),
      deleteRules: storedRules(context, 'Delete', topic.name),
      // A restore cancels a reassignment, so its throttles are obsolete.
      configs: Array.from(topicOverrides(context.image, topic.name), ([name, value]) => ({ name, value })).filter(
        ({ name }) => !name.endsWith('.replication.throttled.replicas'),
      ),
      partitions: topic.partitions.map(({ replicas, directories, addingReplicas, isr, elr, ...epochs }) => ({
        replicas,
        directories,
        addingReplicas,
        eligible: [...isr, ...elr],
        leaderEpoch: epochs.leaderEpoch,
        partitionEpoch: epochs.partitionEpoch,
      })),
    },
  ]
}

/** Without rules, only administrators have the permission. A part of the rules could lack a DENY. */
function storedRules(
  { image, settings }: DecisionContext,
  operation: AclOperation,
  name: string,
): readonly TopicRule[] {
  const rules: TopicRule[] = []
  let length = 0
  for (const rule of topicRulesOf(image.acls, operation, name, settings.config)) {
    length += rule.principal.length + rule.host.length
    if (length > RULES_LENGTH_MAX) return []
    rules.push(rule)
  }
  return rules
}

/**
 * Returns the entry of a deleted topic that can still be restored. A live topic can also have an entry, if the
 * controller failed between the two records of a deletion.
 */
export function restorableTopic(image: MetadataImage, topicId: Uuid): TrashEntry | null {
  const entry = image.trash.get(topicId)
  return entry === undefined || entry.state === 'purged' || image.topics.byId.has(topicId) ? null : entry
}

/**
 * Whether the topic is live, possibly with a new ID, or can be restored. State that belongs to the topic must be kept
 * until this is false.
 */
export function isLiveOrRestorable(image: MetadataImage, topicId: Uuid): boolean {
  const id = currentTopicId(image, topicId)
  return image.topics.byId.has(id) || restorableTopic(image, id) !== null
}

/**
 * Whether a log of a topic in the trash has a leader epoch from after the deletion. Version 0.3.0 has then restored the
 * topic with the same ID, and this metadata is an older backup. The entry in the trash does not apply to such a log.
 */
export function isWrittenAfterDeletion(
  image: MetadataImage,
  log: { readonly topicId: Uuid; readonly partition: number; readonly latestEpoch: number | null },
): boolean {
  const trashed = image.trash.get(log.topicId)?.topic.partitions[log.partition]
  return trashed !== undefined && (log.latestEpoch ?? -1) >= restoreEpochOf(trashed)
}

/** The coordinators create their topics again when needed, and old state must never replace the new state. */
export function isCoordinatorTopic(name: string): boolean {
  return COORDINATOR_TOPICS.includes(name)
}

/** Returns all IDs of the topics that were live or restorable in the previous image, and are neither in this image. */
export function lostTopicIds(image: MetadataImage, changes: MetadataChanges, previous: MetadataImage): Set<Uuid> {
  const trashed = image.trash === previous.trash ? [] : [...previous.trash.keys()]
  const before = [...changes.topicsDeleted.keys(), ...trashed.filter((id) => restorableTopic(previous, id) !== null)]
  const lost = before.filter((id) => !isLiveOrRestorable(image, id))
  return new Set(lost.flatMap((id) => [...formerTopicIds(previous, id), id, currentTopicId(image, id)]))
}

/** Returns the former IDs of the topics that were restored since the previous image. */
export function replacedTopicIds(image: MetadataImage, previous: MetadataImage): Uuid[] {
  if (image.restoredTopics === previous.restoredTopics) return []
  return [...image.restoredTopics.byId.values()]
    .filter(({ topicId }) => !previous.restoredTopics.byId.has(topicId))
    .flatMap(({ formerIds }) => formerIds)
}
