/** After a cutover, the source can copy a topic back. The records that it gets in this way are not late writes. */
import { describeLinkOrigins, groupBy } from '@kavka/client'
import type { LinkedTopic } from '@kavka/controller'
import { attempt } from '../attempts.ts'
import type { LinkPorts } from '../link-ports.ts'
import type { Source } from './source.ts'

/**
 * The offset from which the source's own producers have written since the return. It is Infinity while the source
 * copies the partition, or while a later link of this cluster reports it, and null if it has not returned.
 */
type ReturnOffset = (topic: LinkedTopic, partition: number) => number | null

export async function readReturns(ports: LinkPorts, { client }: Source): Promise<ReturnOffset> {
  // Apache Kafka has no origins.
  const origins = await attempt(() => describeLinkOrigins(client))
  const theirs = new Map((origins.ok ? origins.value : []).map((one) => [one.topicId, one]))
  const { links } = ports.image()
  const ours = groupBy([...links.topics.values()], ({ sourceTopicId }) => sourceTopicId)
  return (topic, partition) => {
    const origin = theirs.get(topic.sourceTopicId)
    if (origin?.sourceClusterId !== ports.clusterId) return null
    // Each link raises the epochs, so the higher one belongs to the later link.
    const isLater = ({ partitions }: LinkedTopic): boolean =>
      partitions.get(0)!.firstEpoch > origin.partitions[0]!.firstEpoch
    if (isLater(topic)) return null
    const later = ours.get(topic.sourceTopicId)?.find(isLater)
    if (later !== undefined)
      return links.byId.has(later.linkId) ? Infinity : (later.partitions.get(partition)?.cutOffset ?? 0)
    const { cutOffset = 0, nextOffset = cutOffset } = origin.partitions[partition] ?? {}
    return cutOffset < 0 ? Infinity : nextOffset
  }
}
