/** After a cutover, a later link in either direction can copy more of the topic. Those records are not late writes. */
import { currentTopicId, cutOffsetOf, isReadOnlyCopy, storedStop } from '@kavka/controller'
import type { LinkedTopic, MetadataImage } from '@kavka/controller'
import { describeLinkOrigins } from '@kavka/operations'
import { attempt } from '../attempts.ts'
import type { LinkPorts } from '../link-ports.ts'
import type { Source } from './source.ts'

/**
 * The offset from which no link has copied the source's records. It is Infinity while either cluster copies the
 * partition, and null if the topic's own cutover is the last one.
 */
type ReturnOffset = (topic: LinkedTopic, partition: number) => number | null

export async function readReturns(ports: LinkPorts, { client }: Source): Promise<ReturnOffset> {
  // Apache Kafka has no origins.
  const origins = await attempt(() => describeLinkOrigins(client))
  const theirs = new Map((origins.ok ? origins.value : []).map((one) => [one.topicId, one]))
  const image = ports.image()
  const copies = Map.groupBy(
    [...image.links.topics.values()].filter(({ state }) => state !== 'discarded'),
    sourceKeyOf,
  )
  return (topic, partition) => {
    const newest = (copies.get(sourceKeyOf(topic)) ?? []).reduce(
      (one, other) => (rankOf(image, other) > rankOf(image, one) ? other : one),
      topic,
    )
    if (newest !== topic && isReadOnlyCopy(newest)) return Infinity
    const origin = theirs.get(topic.sourceTopicId)
    // Each link raises the epochs, so the higher one belongs to the later link.
    if (
      origin?.sourceClusterId !== ports.clusterId ||
      origin.partitions[0]!.firstEpoch < newest.partitions.get(0)!.firstEpoch
    )
      return newest === topic ? null : trustedCutOf(newest, partition)
    const { cutOffset = 0, nextOffset = cutOffset } = origin.partitions[partition] ?? {}
    return cutOffset < 0 ? Infinity : nextOffset
  }
}

function sourceKeyOf({ sourceClusterId, sourceTopicId, name }: LinkedTopic): string {
  return `${sourceClusterId} ${sourceTopicId} ${name}`
}

/** The live copy counts, even if it is an older one from the trash. */
function rankOf(image: MetadataImage, { topicId, cutoverMs }: LinkedTopic): number {
  return image.topics.byId.has(currentTopicId(image, topicId)) ? Infinity : cutoverMs
}

/** The cut of a copy that had stopped does not show which records it has. */
function trustedCutOf({ partitions }: LinkedTopic, partition: number): number | null {
  const record = partitions.get(partition)
  if (record === undefined) return 0
  return storedStop(record) === null ? (cutOffsetOf(record) ?? -1) : null
}
