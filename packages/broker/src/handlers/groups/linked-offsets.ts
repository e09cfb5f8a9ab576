/** Adjusts the offsets and leader epochs that OffsetFetch returns for linked topics. */
import { copyEpochOf } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import type { OffsetFetchResult } from '@kavka/coordinator'
import type { LinkedPartitionRecord } from '@kavka/protocol'

type Committed = OffsetFetchResult['topics'][number]['partitions'][number]

/** Only the link itself gets the leader epochs that mark its copies. */
export function withLinkRules(
  result: OffsetFetchResult,
  { links, topics }: MetadataImage,
  isLink: boolean,
): OffsetFetchResult {
  if (links.topics.size === 0) return result
  return {
    ...result,
    topics: result.topics.map((topic) => {
      const topicId = topics.byName.get(topic.name)?.id
      const linked = topicId === undefined ? undefined : links.topics.get(topicId)
      const partitions = topic.partitions.map((one) => {
        const record = linked?.partitions.get(one.partitionIndex)
        if (record === undefined) return one
        return isLink ? clamped(one, record) : withoutLinkEpoch(clamped(one, record), record)
      })
      return { ...topic, partitions }
    }),
  }
}

/**
 * An unclean election before the cutover can leave a copied offset among the offsets that new records get. A failover
 * can leave it below the log start offset, which is copied sooner, and `auto.offset.reset` would then skip the backlog.
 */
function clamped(committed: Committed, record: LinkedPartitionRecord): Committed {
  const { nextOffset, failoverStartOffset } = record
  if (nextOffset < 0 || committed.committedLeaderEpoch !== copyEpochOf(record)) return committed
  const committedOffset = Math.min(Math.max(committed.committedOffset, failoverStartOffset), nextOffset)
  return committedOffset === committed.committedOffset ? committed : { ...committed, committedOffset, metadata: '' }
}

/**
 * A cluster link marks its copies of committed offsets with a leader epoch that no record has. Clients do not get it,
 * because some commit it again, and the link would then replace or delete their offsets. They also get no epoch for an
 * offset among the records from before a reversal: librdkafka never commits a position with a lower epoch.
 */
function withoutLinkEpoch(committed: Committed, record: LinkedPartitionRecord): Committed {
  const { committedLeaderEpoch: epoch, committedOffset } = committed
  const isHidden = (epoch > record.formerEpoch && epoch < record.firstEpoch) || committedOffset < record.formerEndOffset
  return isHidden ? { ...committed, committedLeaderEpoch: -1 } : committed
}
