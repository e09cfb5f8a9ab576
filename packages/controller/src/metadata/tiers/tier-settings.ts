/** Validates the topic settings of tiered storage (KIP-405, KIP-950). */
import { resolveTopicConfig } from '@kavka/kernel'
import type { TopicConfig } from '@kavka/kernel'
import { ConfigResourceType, ErrorCode, isInternalTopic } from '@kavka/protocol'
import { apiError } from '../decision.ts'
import type { ApiError, DecisionContext, Overrides } from '../decision.ts'
import { clusterOverrides } from '../effective-configs.ts'
import type { ConfigRecord, MetadataRecord, SupportedFeature } from '../records.ts'
import { tierOf, tierRecord } from '../tiers-part.ts'

/** Registered by a broker that has a bucket. */
export const BUCKET_FEATURE: SupportedFeature = { name: 'kavka.bucket', min: 0, max: 1 }

export const REMOTE_STORAGE_ENABLE = 'remote.storage.enable'
const SAME_AS_RETENTION = -2

export function isTrue(value: string | null | undefined): boolean {
  return value?.trim().toLowerCase() === 'true'
}

/** Checks a topic's overrides before they are written. */
export function checkTiering(
  context: DecisionContext,
  topic: string,
  before: Overrides,
  after: Overrides,
): ApiError | null {
  const wasEnabled = isTrue(before.get(REMOTE_STORAGE_ENABLE))
  if (!wasEnabled && !isTrue(after.get(REMOTE_STORAGE_ENABLE))) return null
  const config = resolveTopicConfig(context.settings.config, clusterOverrides(context.image), after)
  const problem = config.remoteStorageEnable
    ? ((wasEnabled ? null : obstacleToTiering(context, topic)) ?? contradictionIn(config, after))
    : obstacleToDisabling(config)
  return problem === null ? null : apiError(ErrorCode.INVALID_CONFIG, problem)
}

/** A tier ends before its setting does, because the setting keeps brokers from deleting records that it lacks. */
export function tiersDisabledBy({ image }: DecisionContext, configs: readonly ConfigRecord[]): MetadataRecord[] {
  return configs.flatMap(({ resourceType, resourceName, name, value }) => {
    if (resourceType !== ConfigResourceType.TOPIC || name !== REMOTE_STORAGE_ENABLE || isTrue(value)) return []
    const tier = tierOf(image, image.topics.byName.get(resourceName)!.id)
    return tier === null ? [] : [tierRecord(tier, 'deleting', image.backup.current?.nextSequence)]
  })
}

function obstacleToTiering({ image, settings }: DecisionContext, topic: string): string | null {
  const cannot = `Cannot set remote.storage.enable=true on topic ${topic}`
  if (isInternalTopic(topic) || topic === settings.config.kavkaSchemaRegistryTopic)
    return `${cannot}: it is an internal topic.`
  const without = image.brokers.values().find(({ features }) => !features.has(BUCKET_FEATURE.name))
  return without === undefined
    ? null
    : `${cannot}: Tiered Storage functionality is disabled in the broker. Broker ${without.id} has no bucket; set kavka.bucket.url on every broker.`
}

function obstacleToDisabling({ remoteLogDeleteOnDisable }: TopicConfig): string | null {
  if (remoteLogDeleteOnDisable) return null
  return (
    'It is invalid to disable remote storage without deleting remote data. To keep the records in the bucket readable ' +
    'and stop uploads, set remote.storage.enable=true,remote.log.copy.disable=true and remove local.retention.*. To delete them, set ' +
    'remote.storage.enable=false,remote.log.delete.on.disable=true.'
  )
}

function contradictionIn(config: TopicConfig, overrides: Overrides): string | null {
  if (config.cleanupPolicy.includes('compact'))
    return 'Tiered storage is not supported for compacted topics: cleanup.policy must not contain compact when remote.storage.enable=true.'
  const limits = [
    ['ms', config.localRetentionMs, config.retentionMs],
    ['bytes', config.localRetentionBytes, config.retentionBytes],
  ] as const
  for (const [unit, local, total] of limits) {
    // A broker default is capped at the topic's retention instead, so that it never blocks a change of the topic.
    if (!overrides.has(`local.retention.${unit}`) || local === SAME_AS_RETENTION || local === total) continue
    if (config.remoteLogCopyDisable)
      return `local.retention.${unit} must be -2 or equal to retention.${unit} when remote.log.copy.disable=true, because records that are not uploaded stay on the local disks.`
    if (total >= 0 && (local < 0 || local > total))
      return `Invalid value ${local} for configuration local.retention.${unit}: Value must not be more than retention.${unit} property value: ${total}`
  }
  return null
}
