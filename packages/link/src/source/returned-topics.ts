/** After a cutover, a later link in either direction can copy more of the topic. Those records are not late writes. */
import { describeLinkOrigins, groupBy } from '@kavka/client'
import type { LinkedTopic } from '@kavka/controller'
import { attempt } from '../attempts.ts'
import type { LinkPorts } from '../link-ports.ts'
import type { Source } from './source.ts'

/**
 * The offset from which no link has copied the source's records. It is Infinity while the source copies the partition
 * or a later link of this cluster reports it, and null if the topic's own cutover is the last one.
 */
type ReturnOffset = (topic: LinkedTopic, partition: number) => number | null

export async function readReturns(ports: LinkPorts, { client }: Source): Promise<ReturnOffset> {
  // Apache Kafka has no origins.
  const origins = await attempt(() => describeLinkOrigins(client))
  const theirs = new Map((origins.ok ? origins.value : []).map((one) => [one.topicId, one]))
  const { links } = ports.image()
  const copies = groupBy(
    [...links.topics.values()].filter(({ state }) => state !== 'discarded'),
    sourceKeyOf,
  )
  return (topic, partition) => {
    const newest = (copies.get(sourceKeyOf(topic)) ?? []).reduce(
      (one, other) => (endMsOf(other) > endMsOf(one) ? other : one),
      topic,
    )
    if (newest !== topic && links.byId.has(newest.linkId)) return Infinity
    const origin = theirs.get(topic.sourceTopicId)
    // Each link raises the epochs, so the higher one belongs to the later link.
    if (
      origin?.sourceClusterId !== ports.clusterId ||
      origin.partitions[0]!.firstEpoch < newest.partitions.get(0)!.firstEpoch
    )
      return newest === topic ? null : (newest.partitions.get(partition)?.cutOffset ?? 0)
    const { cutOffset = 0, nextOffset = cutOffset } = origin.partitions[partition] ?? {}
    return cutOffset < 0 ? Infinity : nextOffset
  }
}

function sourceKeyOf({ sourceClusterId, sourceTopicId, name }: LinkedTopic): string {
  return `${sourceClusterId} ${sourceTopicId} ${name}`
}

function endMsOf({ state, cutoverMs }: LinkedTopic): number {
  return state === 'linked' ? Infinity : cutoverMs
}
