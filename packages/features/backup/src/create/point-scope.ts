/** Reads from the metadata what a point covers. */
import { topicConfigKeys } from '@kavka/kernel'
import {
  formerTopicIds,
  inheritsObjects,
  isLoadingFromBackup,
  lineageOf,
  tierOf,
  topicFromBackup,
  topicOverrides,
} from '@kavka/controller'
import type { MetadataImage, TopicImage } from '@kavka/controller'
import { isInternalTopic } from '@kavka/protocol'
import type { BrokerConfig } from '@kavka/kernel'
import type { Uuid } from '@kavka/protocol'
import type { BackupContext } from '../backup-context.ts'
import type { BackedUpTopic, PointContent } from '../stored/point-content.ts'

export function isExcluded(config: BrokerConfig, topic: string): boolean {
  if (isInternalTopic(topic) || topic === config.kavkaSchemaRegistryTopic) return false
  return config.kavkaBackupExcludeTopics.some((pattern) => matches(pattern, topic))
}

/** In `pattern`, a star matches any characters. */
function matches(pattern: string, name: string): boolean {
  const [first = '', ...others] = pattern.split('*')
  const last = others.pop()
  if (last === undefined) return name === first
  let at = first.length
  for (const part of others) {
    const found = name.indexOf(part, at)
    if (found < 0) return false
    at = found + part.length
  }
  return name.startsWith(first) && name.endsWith(last) && at <= name.length - last.length
}

/** The topics whose leaders take part. The transaction log is not uploaded, because a restore ends all transactions. */
export function topicsInScope(image: MetadataImage, excludedIds: ReadonlySet<Uuid>): TopicImage[] {
  return [...image.topics.byId.values()].filter(({ id }) => !isLoadingFromBackup(image, id) && !excludedIds.has(id))
}

/** True if every partition had one leader, and the same tier, for the whole time between the two images. */
export function hasSameLeaders(before: MetadataImage, after: MetadataImage, excludedIds: ReadonlySet<Uuid>): boolean {
  const topics = topicsInScope(after, excludedIds)
  const isSame = ({ id, partitions }: TopicImage): boolean => {
    const earlier = before.topics.byId.get(id)?.partitions
    return partitions.every(({ partition, leaderEpoch }) => earlier?.[partition]?.leaderEpoch === leaderEpoch)
  }
  const hasSameTiers = before.tiers.activeByTopicId === after.tiers.activeByTopicId
  return hasSameTiers && topics.length === topicsInScope(before, excludedIds).length && topics.every(isSame)
}

export function backedUpTopics(
  { image, config, topicConfig }: BackupContext,
  excludedIds: ReadonlySet<Uuid>,
): BackedUpTopic[] {
  return topicsInScope(image(), excludedIds).map(({ id: topicId, name, partitions }) => {
    const overrides = topicOverrides(image(), name)
    const own = [...overrides].filter(([key]) => !key.endsWith('.replication.throttled.replicas'))
    // A cluster with other defaults for these settings would delete restored records.
    const defaults = (['cleanupPolicy', 'retentionMs', 'retentionBytes'] as const)
      .map((property) => {
        const key = topicConfigKeys[property]
        return { name: key.name, value: key.format(topicConfig(name)[property] as never) ?? '', isDefault: true }
      })
      .filter((one) => !overrides.has(one.name))
    const origin = topicFromBackup(image(), topicId)
    const isInheriting =
      origin !== null && partitions.some(({ partition }) => inheritsObjects(image(), origin, partition))
    const gaps = partitions.map(({ partition }) =>
      lineageOf(image(), topicId, partition).gaps.filter((gap) => gap.endOffset < gap.nextOffset),
    )
    return {
      name,
      topicId,
      formerIds: formerTopicIds(image(), topicId),
      partitions: partitions.length,
      replicationFactor: partitions.reduce(
        (max, one) => Math.max(max, one.replicas.length - one.removingReplicas.length),
        1,
      ),
      leaderEpoch: partitions.reduce((max, { leaderEpoch }) => Math.max(max, leaderEpoch), 0),
      isInternal: isInternalTopic(name) || name === config().kavkaSchemaRegistryTopic,
      configs: [...own.map(([key, value]) => ({ name: key, value, isDefault: false })), ...defaults],
      tierOrigins: isInheriting ? origin.tierOrigins : [],
      ...(gaps.some(({ length }) => length > 0) && { gaps }),
    }
  })
}

export function excludedIn(
  image: MetadataImage,
  excludedIds: ReadonlySet<Uuid>,
): Pick<PointContent, 'excludedTopics' | 'excludedTiers'> {
  const tiers = [...excludedIds].flatMap((id) => [...(tierOf(image, id)?.partitions.values() ?? [])])
  return {
    excludedTopics: [...excludedIds].flatMap((id) => image.topics.byId.get(id)?.name ?? []),
    excludedTiers: tiers
      .filter(({ manifestVersion }) => manifestVersion > 0)
      .map(({ tierId, partition, manifestVersion, manifestAttempt }) => ({
        tierId,
        partition,
        manifestVersion,
        manifestAttempt,
      })),
  }
}
