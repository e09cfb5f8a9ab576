/** Reads from the metadata what a point covers. */
import { topicConfigKeys } from '@kavka/kernel'
import {
  formerTopicIds,
  inheritsObjects,
  isLoadingFromBackup,
  topicFromBackup,
  topicOverrides,
} from '@kavka/controller'
import type { MetadataImage, TopicImage } from '@kavka/controller'
import { isInternalTopic } from '@kavka/protocol'
import type { BackupContext } from '../backup-context.ts'
import type { BackedUpTopic } from '../stored/point-content.ts'

/** The topics whose leaders take part. The transaction log is not uploaded, because a restore ends all transactions. */
export function topicsInScope(image: MetadataImage): TopicImage[] {
  return [...image.topics.byId.values()].filter(({ id }) => !isLoadingFromBackup(image, id))
}

/** True if every partition had one leader, and the same tier, for the whole time between the two images. */
export function hasSameLeaders(before: MetadataImage, after: MetadataImage): boolean {
  const topics = topicsInScope(after)
  const isSame = ({ id, partitions }: TopicImage): boolean => {
    const earlier = before.topics.byId.get(id)?.partitions
    return partitions.every(({ partition, leaderEpoch }) => earlier?.[partition]?.leaderEpoch === leaderEpoch)
  }
  const hasSameTiers = before.tiers.activeByTopicId === after.tiers.activeByTopicId
  return hasSameTiers && topics.length === topicsInScope(before).length && topics.every(isSame)
}

export function backedUpTopics({ image, config, topicConfig }: BackupContext): BackedUpTopic[] {
  return topicsInScope(image()).map(({ id: topicId, name, partitions }) => {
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
    }
  })
}
