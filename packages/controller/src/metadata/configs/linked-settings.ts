/** The topic settings that a cluster link keeps equal to the source's. */
import { ConfigResourceType, ErrorCode } from '@kavka/protocol'
import { apiError } from '../decision.ts'
import type { ApiError } from '../decision.ts'
import type { MetadataImage } from '../image.ts'
import { linkedTopicRecord, readOnlyReason } from '../links-part.ts'
import type { ConfigRecord, MetadataRecord } from '../records.ts'

type Overrides = ReadonlyMap<string, string>

const TIERED = 'remote.storage.enable'

/** Each cluster decides on its own durability, disks and bucket. */
const OF_DEPLOYMENT =
  /^(flush\.|remote\.|local\.retention\.|(leader|follower)\.replication\.|file\.|preallocate|unclean\.|min\.insync\.)/

export function isFollowedSetting(name: string): boolean {
  return !OF_DEPLOYMENT.test(name)
}

/** A shorter retention or another cleanup policy would remove records that the source keeps. */
export function checkLinkedSettings(
  image: MetadataImage,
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

/** A reversal must know the lowest `delete.retention.ms` since the cutover, also if the topic's value is restored. */
export function loweredTombstoneRetentions(
  { links, topics }: MetadataImage,
  configs: readonly ConfigRecord[],
): MetadataRecord[] {
  return configs.flatMap(({ resourceType, resourceName, name, value }) => {
    if (resourceType !== ConfigResourceType.TOPIC || name !== 'delete.retention.ms' || value === null) return []
    const topic = links.topics.get(topics.byName.get(resourceName)!.id)
    const formerRetentionMs = Number(value)
    return topic !== undefined && topic.state !== 'linked' && formerRetentionMs < topic.formerRetentionMs
      ? [linkedTopicRecord({ ...topic, formerRetentionMs }, topic.state, topic.cutoverMs)]
      : []
  })
}
