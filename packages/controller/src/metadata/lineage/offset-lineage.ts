/** The lineage of committed offsets. It is derived for each use, because it follows the start offset of a tier. */
import type { Uuid } from '@kavka/protocol'
import type { MetadataImage } from '../image.ts'
import type { LinkedPartition } from '../links/linked-partition.ts'
import { backupLoadedAtMs, topicFromBackup } from '../restores-part.ts'
import { tierOf } from '../tiers-part.ts'
import { formerTopicIds } from '../trash/restored-topics-part.ts'

export interface OffsetLineage {
  /** Lower committed offsets are raised to this one. */
  readonly startOffset: number
  /** The leader epoch that marks a committed offset as a copy, or null if there are no copies. */
  readonly copyEpoch: number | null
  /** Higher copies are lowered to this offset, unless it is -1. */
  readonly nextOffset: number
  /** Whether clients must get the offset without its leader epoch. */
  readonly hidesEpoch: (offset: number, epoch: number) => boolean
}

const UNCHANGED: OffsetLineage = { startOffset: 0, copyEpoch: null, nextOffset: -1, hidesEpoch: () => false }

/** The `copier` is the local link. It compares and replaces the stored offsets, also after a reversal. */
export function offsetLineageOf(
  image: MetadataImage,
  topicId: Uuid,
  partition: number,
  reader: 'client' | 'copier',
): OffsetLineage {
  const linked = lastLinked(image, topicId)
  const record = linked?.partitions.get(partition)
  if (record === undefined) {
    const point = topicFromBackup(image, topicId)?.partitions[partition]
    return point === undefined ? UNCHANGED : { ...UNCHANGED, startOffset: (point.tier ?? point).startOffset }
  }
  const cutoverOffset = record.state === 'writable' ? record.cut.nextOffset : -1
  const stored = { ...UNCHANGED, copyEpoch: record.copyEpoch, nextOffset: cutoverOffset }
  if (reader === 'copier') return stored
  const shown: OffsetLineage = { ...stored, hidesEpoch: (offset, epoch) => hidesEpoch(record, offset, epoch) }
  if (linked?.state !== 'discarded') return { ...shown, startOffset: record.groupStartOffset }
  // A former copy becomes writable without a failover. Its restore records only the start of the local log.
  const { logStartOffset = 0, nextOffset = -1 } = image.restoredTopics.byId.get(topicId)?.partitions[partition] ?? {}
  const tier = tierOf(image, topicId)?.partitions.get(partition)
  return { ...shown, startOffset: Math.min(tier?.startOffset ?? logStartOffset, nextOffset), nextOffset }
}

/**
 * A group can be active in the source of a cluster link without changing its offset. The copy of that offset must last
 * until the group moves here, so its retention counts from the cutover, or from a later restore from the trash.
 * A restore point does not show which topics were linked, and its groups need time to return, so the restore counts as
 * the cutover of all.
 */
export function offsetRetentionStartMs(image: MetadataImage, topic: string): number {
  const topicId = image.topics.byName.get(topic)?.id
  if (topicId === undefined) return -Infinity
  const linked = lastLinked(image, topicId)
  if (linked?.topicId === topicId) return linked.state === 'linked' ? Infinity : linked.cutoverMs
  if (linked !== undefined) return image.restoredTopics.byId.get(topicId)!.restoredAtMs
  const origin = topicFromBackup(image, topicId)
  return backupLoadedAtMs(image, topicId) ?? (origin && image.restores.byId.get(origin.restoreId))?.timeMs ?? -Infinity
}

function lastLinked(image: MetadataImage, topicId: Uuid) {
  const { topics } = image.links
  if (topics.size === 0) return undefined
  return [...formerTopicIds(image, topicId), topicId].map((id) => topics.get(id)).findLast(Boolean)
}

/**
 * A cluster link marks its copies of committed offsets with a leader epoch that no record has. Clients do not get it,
 * because some commit it again, and the link would then replace or delete their offsets. They also get no epoch for an
 * offset among the records from before a reversal: librdkafka never commits a position with a lower epoch.
 */
function hidesEpoch(record: LinkedPartition, offset: number, epoch: number): boolean {
  const { reversal, rewoundEnds } = record.history
  if ((epoch > (reversal?.epoch ?? -1) && epoch < record.firstEpoch) || offset < (reversal?.endOffset ?? -1))
    return true
  // After a rewind that has emptied the log, an older epoch ends below the log start offset.
  if (offset > 0 && offset === record.groupStartOffset) return true
  // Such a rewind also gives a new epoch to the records that it has kept, which would look like their truncation.
  return offset <= (rewoundEnds.find((end) => epoch <= end.epoch)?.endOffset ?? -1)
}
