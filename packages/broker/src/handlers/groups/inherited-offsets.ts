/** Adjusts the committed offsets and leader epochs that OffsetFetch returns for the topics of links and restores. */
import { copyEpochOf, formerTopicIds, tierOf, topicFromBackup } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import type { OffsetFetchResult } from '@kavka/coordinator'
import { ClientRole, UNCHANGED_COPY_EPOCH } from '@kavka/protocol'
import type { LinkedPartitionRecord, Uuid } from '@kavka/protocol'

type Committed = OffsetFetchResult['topics'][number]['partitions'][number]

/** Only links learn which offsets are copies. */
export function withInheritedOffsets(
  result: OffsetFetchResult,
  image: MetadataImage,
  clientRole: number | undefined,
): OffsetFetchResult {
  const { links, restores, topics } = image
  if (links.topics.size === 0 && restores.topics.size === 0) return result
  return {
    ...result,
    topics: result.topics.map((topic) => {
      const topicId = topics.byName.get(topic.name)?.id
      if (topicId === undefined) return topic
      const linked = [...formerTopicIds(image, topicId), topicId].map((id) => links.topics.get(id)).findLast(Boolean)
      const restored = topicFromBackup(image, topicId)
      const partitions = topic.partitions.map((one) => {
        const record = linked?.partitions.get(one.partitionIndex)
        const point = restored?.partitions[one.partitionIndex]
        if (record === undefined) return raised(one, (point?.tier ?? point)?.startOffset ?? 0)
        // The local link compares and replaces the stored offsets, also after a reversal.
        if (clientRole === ClientRole.LOCAL_LINK) return capped(one, record, record.nextOffset)
        const { startOffset, nextOffset } =
          linked?.state === 'discarded'
            ? boundsAfterTrash(image, topicId, one.partitionIndex)
            : { startOffset: record.groupStartOffset, nextOffset: record.nextOffset }
        const clamped = capped(raised(one, startOffset), record, nextOffset)
        if (clientRole === ClientRole.REMOTE_LINK && one.committedLeaderEpoch === copyEpochOf(record))
          return { ...clamped, committedLeaderEpoch: UNCHANGED_COPY_EPOCH }
        return withoutLinkEpoch(clamped, record)
      })
      return { ...topic, partitions }
    }),
  }
}

/** A former copy becomes writable without a failover. Its restore records only the start of the local log. */
function boundsAfterTrash(image: MetadataImage, topicId: Uuid, partition: number) {
  const { logStartOffset = 0, nextOffset = -1 } = image.restoredTopics.byId.get(topicId)?.partitions[partition] ?? {}
  const tier = tierOf(image, topicId)?.partitions.get(partition)
  return { startOffset: Math.min(tier?.startOffset ?? logStartOffset, nextOffset), nextOffset }
}

/**
 * A link copies committed offsets late and moves them back, and its copy has other segments and gaps than the source.
 * A group that has read every deleted record can thus be out of range, and `auto.offset.reset` would skip its backlog.
 * An offset does not show whether that is the cause, so all are raised.
 */
function raised(committed: Committed, startOffset: number): Committed {
  const isBelow = committed.committedOffset >= 0 && committed.committedOffset < startOffset
  return isBelow ? { ...committed, committedOffset: startOffset, committedLeaderEpoch: -1, metadata: '' } : committed
}

/** An unclean election before the cutover can leave a copied offset among the offsets that new records get. */
function capped(committed: Committed, record: LinkedPartitionRecord, nextOffset: number): Committed {
  const isCopy = committed.committedLeaderEpoch === copyEpochOf(record)
  const isAhead = isCopy && nextOffset >= 0 && committed.committedOffset > nextOffset
  return isAhead ? { ...committed, committedOffset: nextOffset, metadata: '' } : committed
}

/**
 * A cluster link marks its copies of committed offsets with a leader epoch that no record has. Clients do not get it,
 * because some commit it again, and the link would then replace or delete their offsets. They also get no epoch for an
 * offset among the records from before a reversal: librdkafka never commits a position with a lower epoch.
 */
function withoutLinkEpoch(committed: Committed, record: LinkedPartitionRecord): Committed {
  const { committedLeaderEpoch: epoch, committedOffset } = committed
  const isHidden = (epoch > record.formerEpoch && epoch < record.firstEpoch) || committedOffset < record.formerEndOffset
  // After a rewind that has emptied the log, an older epoch ends below the log start offset.
  const isAtStart = committedOffset > 0 && committedOffset === record.groupStartOffset
  // Such a rewind also gives a new epoch to the records that it has kept, which would look like their truncation.
  const isKept = committedOffset <= (record.rewoundEnds.find((end) => epoch <= end.epoch)?.endOffset ?? -1)
  return isHidden || isAtStart || isKept ? { ...committed, committedLeaderEpoch: -1 } : committed
}
