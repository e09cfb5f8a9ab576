/** Adjusts the leader epochs that OffsetFetch returns for linked topics. */
import type { MetadataImage } from '@kavka/controller'
import type { OffsetFetchResult } from '@kavka/coordinator'

/**
 * A cluster link marks its copies of committed offsets with a leader epoch that no record has. Clients do not get it,
 * because some commit it again, and the link would then replace or delete their offsets. They also get no epoch for an
 * offset among the records from before a reversal: librdkafka never commits a position with a lower epoch.
 */
export function withoutLinkEpochs(result: OffsetFetchResult, { links, topics }: MetadataImage): OffsetFetchResult {
  if (links.topics.size === 0) return result
  return {
    ...result,
    topics: result.topics.map((topic) => {
      const topicId = topics.byName.get(topic.name)?.id
      const linked = topicId === undefined ? undefined : links.topics.get(topicId)
      const partitions = topic.partitions.map((one) => {
        const record = linked?.partitions.get(one.partitionIndex)
        if (record === undefined) return one
        const isCopy = one.committedLeaderEpoch > record.formerEpoch && one.committedLeaderEpoch < record.firstEpoch
        return isCopy || one.committedOffset < record.formerEndOffset ? { ...one, committedLeaderEpoch: -1 } : one
      })
      return { ...topic, partitions }
    }),
  }
}
