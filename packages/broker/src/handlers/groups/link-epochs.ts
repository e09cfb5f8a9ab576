/** Adjusts the leader epochs that OffsetFetch returns for reversed topics. */
import type { MetadataImage } from '@kavka/controller'
import type { OffsetFetchResult } from '@kavka/coordinator'

/**
 * A cluster link marks its copies of committed offsets with a high leader epoch, but the records from before a reversal
 * keep their lower ones. librdkafka never commits a position whose epoch is below the committed one. Clients therefore
 * get no epoch for an offset among those records.
 */
export function withoutLinkEpochs(result: OffsetFetchResult, { links, topics }: MetadataImage): OffsetFetchResult {
  if (links.topics.size === 0) return result
  return {
    ...result,
    topics: result.topics.map((topic) => {
      const topicId = topics.byName.get(topic.name)?.id
      const linked = topicId === undefined ? undefined : links.topics.get(topicId)
      const partitions = topic.partitions.map((one) =>
        one.committedOffset < (linked?.partitions.get(one.partitionIndex)?.formerEndOffset ?? -1)
          ? { ...one, committedLeaderEpoch: -1 }
          : one,
      )
      return { ...topic, partitions }
    }),
  }
}
