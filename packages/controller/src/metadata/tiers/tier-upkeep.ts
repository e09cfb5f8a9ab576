/** The active controller's background work on tiers: it creates them, and ends those of erased topics. */
import { ConfigResourceType, uuidFromBytes } from '@kavka/protocol'
import type { DecisionContext } from '../decision.ts'
import { resourceOf } from '../image.ts'
import type { MetadataImage, TopicImage } from '../image.ts'
import type { MetadataRecord } from '../records.ts'
import { isLiveOrRestorable } from '../trash/trashed-topics.ts'
import { isTrue, REMOTE_STORAGE_ENABLE } from './tier-settings.ts'
import { tierOf, tierRecord } from '../tiers-part.ts'

const RECORDS_PER_PASS_MAX = 1_000

/** The names of the topics with `remote.storage.enable`, which are found once for each state of the settings. */
const enabledTopics = new WeakMap<MetadataImage['configs'], readonly string[]>()

export function isTierUpkeepDue(image: MetadataImage): boolean {
  return erasedTiers(image).length > 0 || topicsWithoutTier(image).length > 0
}

export function tierUpkeep({ image, random }: DecisionContext): MetadataRecord[] {
  const created = topicsWithoutTier(image).map(({ id: topicId }) =>
    tierRecord({ id: uuidFromBytes(Buffer.from(random.bytes(16))), topicId }, 'active'),
  )
  return [...erasedTiers(image), ...created].slice(0, RECORDS_PER_PASS_MAX)
}

function erasedTiers(image: MetadataImage): MetadataRecord[] {
  return [...image.tiers.activeByTopicId].flatMap(([topicId, id]) =>
    isLiveOrRestorable(image, topicId)
      ? []
      : [tierRecord({ id, topicId }, 'deleting', image.backup.current?.nextSequence)],
  )
}

function topicsWithoutTier(image: MetadataImage): TopicImage[] {
  const names = enabledTopics.getOrInsertComputed(image.configs, () => namesOfEnabled(image))
  const topics = names.flatMap((name) => image.topics.byName.get(name) ?? [])
  return topics.filter(({ id }) => tierOf(image, id) === null)
}

function namesOfEnabled({ configs }: MetadataImage): string[] {
  const names: string[] = []
  for (const [key, overrides] of configs) {
    if (!isTrue(overrides.get(REMOTE_STORAGE_ENABLE))) continue
    const { type, name } = resourceOf(key)
    if (type === ConfigResourceType.TOPIC) names.push(name)
  }
  return names
}
