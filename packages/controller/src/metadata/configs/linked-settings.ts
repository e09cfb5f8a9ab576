/** The topic settings that a cluster link keeps equal to the source's. */
import { ErrorCode } from '@kavka/protocol'
import { apiError } from '../decision.ts'
import type { ApiError } from '../decision.ts'
import type { MetadataImage } from '../image.ts'
import { readOnlyReason } from '../links-part.ts'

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
