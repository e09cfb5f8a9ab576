/** Adjusts the committed offsets and leader epochs that OffsetFetch returns for the topics of links and restores. */
import { offsetLineageOf } from '@kavka/controller'
import type { MetadataImage, OffsetLineage } from '@kavka/controller'
import type { OffsetFetchResult } from '@kavka/coordinator'
import { ClientRole, UNCHANGED_COPY_EPOCH } from '@kavka/protocol'

type Committed = OffsetFetchResult['topics'][number]['partitions'][number]

/** Only links learn which offsets are copies. */
export function withInheritedOffsets(
  result: OffsetFetchResult,
  image: MetadataImage,
  clientRole: number | undefined,
): OffsetFetchResult {
  const reader = clientRole === ClientRole.LOCAL_LINK ? 'copier' : 'client'
  return {
    ...result,
    topics: result.topics.map((topic) => {
      const topicId = image.topics.byName.get(topic.name)?.id
      if (topicId === undefined) return topic
      const partitions = topic.partitions.map((one) => {
        const lineage = offsetLineageOf(image, topicId, one.partitionIndex, reader)
        const clamped = capped(raised(one, lineage.startOffset), lineage)
        if (clientRole === ClientRole.REMOTE_LINK && one.committedLeaderEpoch === lineage.copyEpoch)
          return { ...clamped, committedLeaderEpoch: UNCHANGED_COPY_EPOCH }
        const isHidden = lineage.hidesEpoch(clamped.committedOffset, clamped.committedLeaderEpoch)
        return isHidden ? { ...clamped, committedLeaderEpoch: -1 } : clamped
      })
      return { ...topic, partitions }
    }),
  }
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
function capped(committed: Committed, { copyEpoch, nextOffset }: OffsetLineage): Committed {
  const isCopy = committed.committedLeaderEpoch === copyEpoch
  const isAhead = isCopy && nextOffset >= 0 && committed.committedOffset > nextOffset
  return isAhead ? { ...committed, committedOffset: nextOffset, metadata: '' } : committed
}
