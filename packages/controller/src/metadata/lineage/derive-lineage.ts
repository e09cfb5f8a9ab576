/** Translates the records of backup restores, the trash and cluster links into a `PartitionLineage`. */
import type { LinkedPartitionRecord, Uuid } from '@kavka/protocol'
import type { MetadataImage } from '../image.ts'
import { copyEpochOf, readOnlyReason } from '../links-part.ts'
import { isLoadingFromBackup, topicFromBackup } from '../restores-part.ts'
import { formerTopicIds } from '../trash/restored-topics-part.ts'
import { NO_LINEAGE } from './partition-lineage.ts'
import type { ForeignEpochs, PartitionLineage, Rewind } from './partition-lineage.ts'

export function lineageOf(image: MetadataImage, topicId: Uuid, partition: number): PartitionLineage {
  const restored = withTrash(fromBackup(image, topicId, partition), image, topicId, partition)
  return restored.access === 'loading' ? restored : withLink(restored, image, topicId, partition)
}

/** The topics whose lineage can have changed without a change of their partition registrations. */
export function* changedLineages(
  { links }: MetadataImage,
  previous: MetadataImage,
): Iterable<{ readonly topicId: Uuid; readonly name: string; readonly changesRetention: boolean }> {
  if (links.topics === previous.links.topics) return
  for (const [topicId, topic] of links.topics) {
    const before = previous.links.topics.get(topicId)
    if (topic !== before) yield { topicId, name: topic.name, changesRetention: topic.state !== before?.state }
  }
}

function fromBackup(image: MetadataImage, topicId: Uuid, partition: number): PartitionLineage {
  const topic = topicFromBackup(image, topicId)
  if (topic === null) return NO_LINEAGE
  const source = topic.partitions[partition]
  const { startOffset = 0, endOffset = 0 } = source ?? {}
  const nextOffset = topic.progress.get(partition)?.nextOffset ?? 0
  // A partition that was added later starts with epoch 0.
  const epochs = { firstEpoch: source === undefined ? 0 : topic.firstEpoch, endOffset: nextOffset }
  return {
    ...NO_LINEAGE,
    ...(isLoadingFromBackup(image, topicId)
      ? { access: 'loading', copyStartOffset: startOffset }
      : { startOffset, producerFloors: [nextOffset] }),
    fillerEndOffset: nextOffset,
    gaps: [{ endOffset, nextOffset }],
    foreignEpochs: [{ ...epochs, cutoverEpoch: null, formerEpoch: -1, formerEnds: [], isShared: false }],
    loaded: { startOffset, endOffset, nextOffset },
  }
}

function withTrash(base: PartitionLineage, image: MetadataImage, topicId: Uuid, partition: number): PartitionLineage {
  const topic = image.restoredTopics.byId.get(topicId)
  const restored = topic?.partitions[partition]
  if (topic === undefined || restored === undefined) return base
  return {
    ...base,
    startOffset: Math.max(base.startOffset, restored.logStartOffset),
    producerFloors: [...base.producerFloors, restored.nextOffset],
    closing: { ...restored, timestamp: topic.restoredAtMs },
  }
}

function withLink(base: PartitionLineage, image: MetadataImage, topicId: Uuid, partition: number): PartitionLineage {
  const recordOf = (id: Uuid) => image.links.topics.get(id)?.partitions.get(partition)
  const record = [...formerTopicIds(image, topicId), topicId].map(recordOf).findLast(Boolean)
  if (record === undefined) return base
  const { cutOffset, nextOffset, groupStartOffset } = record
  const withEpochs = (cut: LinkedPartitionRecord): PartitionLineage => ({
    ...base,
    fillerEndOffset: Infinity,
    foreignEpochs: [...base.foreignEpochs, linkEpochs(cut)],
  })
  if (record.topicId !== topicId) {
    // A topic from the trash is an ordinary one, but its committed offsets can still have the source's epochs.
    const restoredEnd = base.closing?.nextOffset ?? 0
    return withEpochs({ ...record, cutOffset: cutOffset < 0 ? restoredEnd : cutOffset, nextOffset: -1 })
  }
  const copy = { ...withEpochs(record), copyStartOffset: record.startOffset, rewind: linkRewind(record) }
  if (nextOffset >= 0)
    return {
      ...copy,
      deletedEndOffset: Math.min(groupStartOffset, nextOffset),
      cutoverOffset: nextOffset,
      producerFloors: [...base.producerFloors, nextOffset],
      gaps: [...base.gaps, { endOffset: cutOffset, nextOffset }],
    }
  const reason = readOnlyReason(image.links, topicId)
  if (reason === null) return copy
  const recopyEndOffset = Math.max(record.isRewinding ? record.rewindOffset : 0, record.gapEndOffset)
  return { ...copy, access: 'read-only', readOnlyReason: reason, deletedEndOffset: groupStartOffset, recopyEndOffset }
}

function linkEpochs(record: LinkedPartitionRecord): ForeignEpochs {
  const { firstEpoch, formerEpoch, cutOffset } = record
  return {
    firstEpoch,
    endOffset: cutOffset < 0 ? Number.MAX_SAFE_INTEGER : Math.max(cutOffset, record.gapEndOffset),
    cutoverEpoch: record.nextOffset < 0 ? null : record.rewindEpoch,
    formerEpoch,
    formerEnds: reversedEnds(record, cutOffset < 0 ? Infinity : cutOffset),
    isShared: true,
  }
}

function linkRewind(record: LinkedPartitionRecord): Rewind {
  const startOffset = Math.max(record.startOffset, record.groupStartOffset)
  return {
    state: record.cutOffset >= 0 ? 'cutover' : record.isRewinding ? 'pending' : 'complete',
    epoch: record.rewindEpoch,
    offset: record.rewindOffset,
    earlier: [record.rewoundEnds, reversedEnds(record, Infinity)],
    replacedEpoch: record.replacedEpoch,
    skippedEpochs: { first: record.formerEpoch + 1, last: copyEpochOf(record) },
    emptyStart: { offset: startOffset, offsetMax: Math.max(startOffset, record.formerEndOffset) },
  }
}

/** Reversals have replaced the records of the local leader epochs from these offsets on. */
function reversedEnds({ earlierEnds, formerEpoch, formerEndOffset }: LinkedPartitionRecord, endOffsetMax: number) {
  return [...earlierEnds, { epoch: formerEpoch, endOffset: formerEndOffset }].map(({ epoch, endOffset }) => ({
    epoch: Math.min(epoch, formerEpoch),
    endOffset: Math.min(endOffset, formerEndOffset, endOffsetMax),
  }))
}
