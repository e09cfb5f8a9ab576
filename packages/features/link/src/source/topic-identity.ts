/** Matches the source's topics with their copies. The source can reuse a name. Pure. */
import { storedStop } from '@kavka/controller'
import type { LinkedTopic, MetadataImage } from '@kavka/controller'
import { ZERO_UUID } from '@kavka/protocol'
import type { LinkRecord, Uuid } from '@kavka/protocol'
import type { SourceTopic } from './source.ts'

export function isRecreated({ sourceTopicId }: LinkedTopic, topicId: Uuid): boolean {
  return sourceTopicId !== ZERO_UUID && topicId !== ZERO_UUID && sourceTopicId !== topicId
}

/**
 * Returns the link's entry for each of these topics that has one, by name. A linked topic stands for any topic with its
 * name, because its partitions stop by themselves. After its cutover, it stands only for the topic that it has copied.
 */
export function copiesOf(
  { links }: MetadataImage,
  link: LinkRecord,
  sources: ReadonlyMap<string, SourceTopic>,
): Map<string, LinkedTopic> {
  const own = [...links.topics.values()].filter(({ linkId, state }) => linkId === link.linkId && state !== 'discarded')
  const copies = new Map<string, LinkedTopic>()
  for (const [name, entries] of Map.groupBy(own, (one) => one.name)) {
    const source = sources.get(name)
    const copy =
      source && (entries.find(({ state }) => state === 'linked') ?? entries.find((one) => hasCopied(one, source)))
    if (copy !== undefined) copies.set(name, copy)
  }
  return copies
}

/** Before Kafka 2.8, topics have no IDs, and only a stop shows that the copied topic is gone. */
function hasCopied(topic: LinkedTopic, { topicId }: SourceTopic): boolean {
  if (topic.sourceTopicId !== ZERO_UUID && topicId !== ZERO_UUID) return topic.sourceTopicId === topicId
  return !topic.partitions.values().some((one) => ['recreated', 'deleted'].includes(storedStop(one)?.reason ?? ''))
}
