/** Translates the records of backup restores, the trash and cluster links into a `PartitionLineage`. */
import type { OffsetGap, TopicPartition, Uuid } from '@kavka/protocol'
import type { MetadataImage } from '../image.ts'
import { readOnlyReason } from '../links-part.ts'
import { cutEndOf, cutOf } from '../links/linked-partition.ts'
import type { Cut, LinkedPartition, Reversal } from '../links/linked-partition.ts'
import { isLoadingFromBackup, topicFromBackup } from '../restores-part.ts'
import { formerTopicIds } from '../trash/restored-topics-part.ts'
import { assertLineage, NO_LINEAGE } from './partition-lineage.ts'
import type { ForeignEpochs, PartitionLineage, Rewind } from './partition-lineage.ts'

export function lineageOf(image: MetadataImage, topicId: Uuid, partition: number): PartitionLineage {
  const restored = withTrash(fromBackup(image, topicId, partition), image, topicId, partition)
  const lineage = restored.access === 'loading' ? restored : withLink(restored, image, topicId, partition)
  assertLineage(lineage)
  return lineage
}

export function offsetGapsOf(image: MetadataImage, { topic, partition }: TopicPartition): readonly OffsetGap[] {
  const topicId = image.topics.byName.get(topic)?.id
  return topicId === undefined ? [] : lineageOf(image, topicId, partition).gaps
}

/** The topics whose lineage can have changed without a change of their partition registrations. */
export function* changedLineages(
  image: MetadataImage,
  previous: MetadataImage,
): Iterable<{ readonly topicId: Uuid; readonly name: string; readonly changesRetention: boolean }> {
  const { links, restores, topics } = image
  for (const topicId of restores.topics === previous.restores.topics ? [] : restores.topics.keys()) {
    const isLoaded = isLoadingFromBackup(previous, topicId) && !isLoadingFromBackup(image, topicId)
    const name = isLoaded ? topics.byId.get(topicId)?.name : undefined
    if (name !== undefined) yield { topicId, name, changesRetention: true }
  }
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
    gaps: [...(source?.gaps ?? []), { endOffset, nextOffset }],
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
  const linkedAs = (id: Uuid) => image.links.topics.get(id)?.partitions.get(partition)
  const linked = [...formerTopicIds(image, topicId), topicId].map(linkedAs).findLast(Boolean)
  if (linked === undefined) return base
  const { groupStartOffset, history } = linked
  const cut = cutOf(linked)
  const withEpochs = (epochs: ForeignEpochs): PartitionLineage => ({
    ...base,
    fillerEndOffset: Infinity,
    foreignEpochs: [...base.foreignEpochs, epochs],
  })
  if (linked.topicId !== topicId) {
    // A topic from the trash is an ordinary one, but its committed offsets can still have the source's epochs.
    const restored = { offset: base.closing?.nextOffset ?? 0, gapEndOffset: null, timeMs: 0 }
    return withEpochs({ ...linkEpochs(linked, cut ?? restored), cutoverEpoch: null })
  }
  const copy = {
    ...withEpochs(linkEpochs(linked, cut)),
    copyStartOffset: linked.startOffset,
    rewind: linkRewind(linked),
  }
  if (linked.state === 'writable') {
    const { offset, nextOffset } = linked.cut
    return {
      ...copy,
      deletedEndOffset: Math.min(groupStartOffset, nextOffset),
      cutoverOffset: nextOffset,
      producerFloors: [...base.producerFloors, nextOffset],
      gaps: [...base.gaps, { endOffset: offset, nextOffset }],
    }
  }
  const reason = readOnlyReason(image.links, topicId)
  if (reason === null) return copy
  const recopyEndOffset = Math.max(history.rewind?.isPending ? history.rewind.offset : 0, cut?.gapEndOffset ?? 0)
  return { ...copy, access: 'read-only', readOnlyReason: reason, deletedEndOffset: groupStartOffset, recopyEndOffset }
}

function linkEpochs({ state, firstEpoch, history }: LinkedPartition, cut: Cut | null): ForeignEpochs {
  return {
    firstEpoch,
    endOffset: cut === null ? Number.MAX_SAFE_INTEGER : cutEndOf(cut),
    cutoverEpoch: state === 'writable' ? (history.rewind?.epoch ?? -1) : null,
    formerEpoch: history.reversal?.epoch ?? -1,
    formerEnds: reversedEnds(history.reversal, cut?.offset ?? Infinity),
    isShared: true,
  }
}

function linkRewind(linked: LinkedPartition): Rewind {
  const { rewind, reversal, rewoundEnds, replacedEpoch } = linked.history
  const startOffset = Math.max(linked.startOffset, linked.groupStartOffset)
  return {
    state: cutOf(linked) !== null ? 'cutover' : rewind?.isPending === true ? 'pending' : 'complete',
    epoch: rewind?.epoch ?? -1,
    offset: rewind?.offset ?? -1,
    earlier: [rewoundEnds, reversedEnds(reversal, Infinity)],
    replacedEpoch: replacedEpoch ?? -1,
    skippedEpochs: { first: (reversal?.epoch ?? -1) + 1, last: linked.copyEpoch },
    emptyStart: { offset: startOffset, offsetMax: Math.max(startOffset, reversal?.endOffset ?? 0) },
  }
}

/** Reversals have replaced the records of the local leader epochs from these offsets on. */
function reversedEnds(reversal: Reversal | null, endOffsetMax: number) {
  if (reversal === null) return [{ epoch: -1, endOffset: -1 }]
  return [...reversal.earlier, reversal].map(({ epoch, endOffset }) => ({
    epoch: Math.min(epoch, reversal.epoch),
    endOffset: Math.min(endOffset, reversal.endOffset, endOffsetMax),
  }))
}
