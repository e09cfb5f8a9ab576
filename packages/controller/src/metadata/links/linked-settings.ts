/** The topic settings that a cluster link keeps equal to the source's. */
import { ConfigResourceType, ErrorCode } from '@kavka/protocol'
import { apiError } from '../decision.ts'
import type { ApiError, DecisionContext, Overrides } from '../decision.ts'
import { resourceKey } from '../image.ts'
import { linkedTopicRecord, readOnlyReason } from '../links-part.ts'
import type { ConfigRecord, MetadataRecord } from '../records.ts'

const TIERED = 'remote.storage.enable'
const DELETE_RETENTION = 'delete.retention.ms'
const DEFAULT_DELETE_RETENTION = 'log.cleaner.delete.retention.ms'

/** Each cluster decides on its own durability, disks and bucket. */
const OF_DEPLOYMENT =
  /^(flush\.|remote\.|local\.retention\.|(leader|follower)\.replication\.|file\.|preallocate|unclean\.|min\.insync\.)/

export function isFollowedSetting(name: string): boolean {
  return !OF_DEPLOYMENT.test(name)
}

/** A shorter retention or another cleanup policy would remove records that the source keeps. */
export function checkLinkedSettings(
  { image }: DecisionContext,
  topic: string,
  before: Overrides,
  after: Overrides,
): ApiError | null {
  const topicId = image.topics.byName.get(topic)?.id
  const reason = topicId === undefined ? null : readOnlyReason(image.links, topicId)
  if (reason === null) return null
  if (before.get(TIERED)?.toLowerCase() === 'true' && after.get(TIERED)?.toLowerCase() !== 'true')
    return apiError(
      ErrorCode.POLICY_VIOLATION,
      `Cannot disable ${TIERED}, because the link would not copy the uploaded records again. ${reason}`,
    )
  const changed = [...before.keys(), ...after.keys()].find(
    (name) => isFollowedSetting(name) && before.get(name) !== after.get(name),
  )
  return changed === undefined ? null : apiError(ErrorCode.POLICY_VIOLATION, `Cannot change ${changed}. ${reason}`)
}

/**
 * A reversal must know the lowest `delete.retention.ms` since the cutover, also if the value is restored. A changed
 * default and a deleted override can lower it too.
 */
export function loweredTombstoneRetentions(
  context: DecisionContext,
  configs: readonly ConfigRecord[],
): MetadataRecord[] {
  const { image } = context
  const changes = configs.filter(({ name }) => name === DELETE_RETENTION || name === DEFAULT_DELETE_RETENTION)
  if (changes.length === 0) return []
  const changed = new Map(changes.map((one) => [resourceKey(one.resourceType, one.resourceName), one.value]))
  const valueOf = (type: ConfigResourceType, resource: string, name: string): string | undefined => {
    const key = resourceKey(type, resource)
    return changed.has(key) ? (changed.get(key) ?? undefined) : image.configs.get(key)?.get(name)
  }
  const defaultOf = (broker: string) => valueOf(ConfigResourceType.BROKER, broker, DEFAULT_DELETE_RETENTION)
  return [...image.links.topics.values()]
    .filter(({ state, topicId }) => state !== 'linked' && image.topics.byId.has(topicId))
    .flatMap((topic) => {
      const override = valueOf(ConfigResourceType.TOPIC, topic.name, DELETE_RETENTION)
      const formerRetentionMs = lowestOfBrokers(context, (broker) => override ?? defaultOf(broker))
      if (formerRetentionMs >= topic.formerRetentionMs) return []
      return linkedTopicRecord({ ...topic, formerRetentionMs }, topic.state, topic.cutoverMs)
    })
}

/** The lowest `delete.retention.ms` that a broker applies to a topic with these overrides. */
export function deleteRetentionMsOf(context: DecisionContext, overrides: Overrides): number {
  const defaultOf = (broker: string) =>
    context.image.configs.get(resourceKey(ConfigResourceType.BROKER, broker))?.get(DEFAULT_DELETE_RETENTION)
  return lowestOfBrokers(context, (broker) => overrides.get(DELETE_RETENTION) ?? defaultOf(broker))
}

/** The empty name stands for the cluster. Kafka's largest value exceeds the integers that a record can store. */
function lowestOfBrokers(
  { image, settings }: DecisionContext,
  valueOf: (broker: string) => string | undefined,
): number {
  const fallback = valueOf('') ?? settings.config.logCleanerDeleteRetentionMs
  const values = Array.from(image.brokers.values(), ({ id }) => Number(valueOf(String(id)) ?? fallback))
  return Math.min(Number.MAX_SAFE_INTEGER, ...values)
}
