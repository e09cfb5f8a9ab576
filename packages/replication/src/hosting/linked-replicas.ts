/** Gives the replicas their part of the metadata of cluster links. */
import type { MetadataImage } from '@kavka/controller'
import type { Offset } from '@kavka/protocol'
import { linkOriginOf } from '../partition/link-origin.ts'
import type { Partition } from '../partition/partition.ts'
import type { HostedPartitions } from './hosted-partitions.ts'

/** Returns the names of the topics whose state has changed, which changes their retention. */
export function followLinks(hosted: HostedPartitions, image: MetadataImage, previous: MetadataImage): Set<string> {
  const changed = new Set<string>()
  if (image.links.topics === previous.links.topics) return changed
  for (const [topicId, topic] of image.links.topics) {
    const before = previous.links.topics.get(topicId)
    for (const partition of topic === before ? [] : hosted.ofTopic(topicId)) {
      // The change can be a reversal or a cutover.
      noteIfComplete(partition)
      followLink(partition, image)
      noteIfComplete(partition)
    }
    if (topic.state !== before?.state) changed.add(topic.name)
  }
  return changed
}

export function followLink(partition: Partition, image: MetadataImage): void {
  const before = partition.linkOrigin?.nextOffset ?? -1
  partition.linkOrigin = linkOriginOf(image, partition.topicId, partition.partition)
  const nextOffset = partition.linkOrigin?.nextOffset ?? -1
  if (nextOffset === before || !partition.hasLog) return
  // This cluster's producers may have the same IDs as the source's.
  partition.log.forgetProducersBelow(Math.max(0, nextOffset) as Offset)
}

/** The ISR of a writable partition has all committed records. An idle follower gets no frame that would show it. */
function noteIfComplete(partition: Partition): void {
  if (partition.readOnlyReason === null && partition.hasLog && partition.isInIsr) partition.log.cleaner.caughtUp()
}
