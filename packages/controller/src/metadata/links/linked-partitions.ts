/** Changes to the records of linked partitions, by their leaders and by the operator. */
import { ErrorCode } from '@kavka/protocol'
import type {
  LeaderEpoch,
  LinkChoice,
  LinkedPartitionRecord,
  LinkStopReason,
  PartitionEpoch,
  Uuid,
} from '@kavka/protocol'
import type { DecisionContext } from '../decision.ts'
import type { MetadataImage } from '../image.ts'
import { linkedTopicRecord } from '../links-part.ts'
import type { MetadataRecord } from '../records.ts'
import { topicFromBackup } from '../restores-part.ts'
import { rejected, updated } from '../runner-updates.ts'
import type { Update } from '../runner-updates.ts'
import { tierOf } from '../tiers-part.ts'
import { trashRecords } from '../trash/trashed-topics.ts'
import type { EmptyEnd, PartitionDifference, PartitionUpdate, ResolvedStops, VerifiedPartition } from './link-change.ts'
import { lowestRetentionMs } from './tombstone-retention.ts'
import { schemaIdGap } from '../configs/schema-id-gap.ts'

export const EARLIER_ENDS_MAX = 32
export const NOT_STOPPED = { stopReason: '', stopMessage: '', stopOffset: -1 } as const
export const NO_DIFFERENCE = { difference: '', differenceEnd: 0 } as const
export const NO_SUCCESSORS = { successorEpoch: -1, successorEnd: -1 } as const

/** Skips the updates of former leaders. A leader learns the result from the metadata. */
export function partitionUpdates(
  image: MetadataImage,
  brokerId: number,
  updates: readonly PartitionUpdate[],
): MetadataRecord[] {
  return updates.flatMap(({ topicId, partition, leaderEpoch, version, fields }) => {
    const registration = image.topics.byId.get(topicId)?.partitions[partition]
    const record = image.links.topics.get(topicId)?.partitions.get(partition)
    if (registration?.leader !== brokerId || registration.leaderEpoch !== leaderEpoch || record?.version !== version)
      return []
    return fields.startOffset === undefined
      ? [changed(record, fields)]
      : changedInEpoch(image, record, fields, leaderEpoch + 1)
  })
}

/** Skips the partitions that have begun another first copy since their comparison. */
export function verifiedRecords({ links }: MetadataImage, partitions: readonly VerifiedPartition[]): MetadataRecord[] {
  return partitions.flatMap(({ topicId, partition, unverifiedVersion }) => {
    const record = links.topics.get(topicId)?.partitions.get(partition)
    return record?.unverifiedVersion === unverifiedVersion ? changed(record, { unverifiedVersion: -1 }) : []
  })
}

/** A verification removes only the difference that was stored when it began. */
export function differenceRecords(
  { links }: MetadataImage,
  partitions: readonly PartitionDifference[],
): MetadataRecord[] {
  return partitions.flatMap(({ topicId, partition, difference, differenceEnd, isRemoved }) => {
    const record = links.topics.get(topicId)?.partitions.get(partition)
    if (record === undefined) return []
    const isStored = record.difference === difference && record.differenceEnd === differenceEnd
    if (isRemoved) return isStored ? changed(record, NO_DIFFERENCE) : []
    return isStored ? [] : changed(record, { difference, differenceEnd })
  })
}

/** Skips the topics that an earlier attempt has promoted. */
export function emptyEndRecords({ links }: MetadataImage, ends: readonly EmptyEnd[]): MetadataRecord[] {
  return ends.flatMap(({ topicId, partition, startOffset, endOffset }) => {
    const topic = links.topics.get(topicId)
    const record = topic?.state === 'linked' ? topic.partitions.get(partition) : undefined
    return record === undefined ? [] : changed(record, { emptyStartOffset: startOffset, emptyEndOffset: endOffset })
  })
}

export function decideResolve(context: DecisionContext, { topicId, choice, partitions, nowMs }: ResolvedStops): Update {
  const { image } = context
  const linked = image.links.topics.get(topicId)
  const stopped = partitions.flatMap(({ partition, version, difference, restartOffset }) => {
    const stored = linked?.partitions.get(partition)
    const record = stored && { ...stored, stopOffset: restartOffset ?? stored.stopOffset }
    if (record === undefined) return []
    const isUnchanged = record.version === version || (record.stopReason === '' && record.difference === difference)
    return isUnchanged && choicesOf(image, record).includes(choice)
      ? [{ record, restarts: restartOffset !== undefined }]
      : []
  })
  if (linked?.state !== 'linked' || stopped.length < partitions.length)
    return rejected(ErrorCode.INVALID_UPDATE_VERSION, 'The topic has changed meanwhile. See `kavka link status`')
  if (choice !== 'recopy')
    return updated(
      stopped.flatMap(({ record, restarts }) =>
        choice === 'rewind' ? rewound(image, record, restarts) : resolved(image, record, choice),
      ),
    )
  if (!context.settings.config.deleteTopicEnable)
    return rejected(
      ErrorCode.TOPIC_DELETION_DISABLED,
      `Cannot copy topic ${linked.name} again, because delete.topic.enable is false`,
    )
  return updated([
    linkedTopicRecord({ ...linked, formerRetentionMs: lowestRetentionMs(context, linked) }, 'discarded'),
    ...schemaIdGap(context, linked.name),
    ...trashRecords(context, image.topics.byId.get(topicId)!, nowMs),
    { kind: 'remove-topic', topicId },
  ])
}

/** The first choice is the usual one. */
export function choicesOf(image: MetadataImage, record: LinkedPartitionRecord): readonly LinkChoice[] {
  const { topicId, partition, stopOffset } = record
  switch (record.stopReason as LinkStopReason | '') {
    case '':
      return record.difference === '' ? [] : ['recopy', 'accept']
    case 'truncated':
      return stopOffset >= rewindFloorOf(image, topicId, partition)
        ? ['rewind', 'recopy', 'retry']
        : ['recopy', 'retry']
    case 'expired':
      return ['skip', 'recopy', 'retry']
    case 'tombstones':
      return stopOffset < 0 ? ['recopy'] : ['recopy', 'skip']
    case 'recreated':
    case 'deleted':
      return ['recopy', 'retry']
    case 'unreadable':
      return ['retry', 'recopy']
    case 'gap':
      return stopOffset < 0 ? ['retry', 'recopy'] : ['retry', 'skip', 'recopy']
  }
}

/** Uploaded records and the result of a restore are never truncated. */
export function rewindFloorOf(image: MetadataImage, topicId: Uuid, partition: number): number {
  return Math.max(
    tierOf(image, topicId)?.partitions.get(partition)?.endOffset ?? 0,
    topicFromBackup(image, topicId)?.progress.get(partition)?.nextOffset ?? 0,
    image.restoredTopics.byId.get(topicId)?.partitions[partition]?.nextOffset ?? 0,
  )
}

function resolved(image: MetadataImage, record: LinkedPartitionRecord, choice: LinkChoice): MetadataRecord[] {
  const { stopOffset: offset, stopReason } = record
  if (choice === 'accept') return [changed(record, { ...NO_DIFFERENCE, hasAcceptedDifference: true })]
  if (choice === 'retry') return [changed(record, NOT_STOPPED)]
  if (stopReason === 'gap') return [changed(record, { ...NOT_STOPPED, acceptsGaps: true })]
  if (stopReason === 'tombstones') return [changed(record, { ...NOT_STOPPED, acceptedOffset: offset })]
  const kept = offset < record.rewindOffset && keptOffsets(record.successorEpoch, record.successorEnd)
  return changedInEpoch(image, record, { ...NOT_STOPPED, ...startingAt(offset), ...kept }, nextEpochOf(image, record))
}

/** Lower committed offsets are raised, or `auto.offset.reset` would make their groups skip the later records too. */
function startingAt(offset: number): PartitionUpdate['fields'] {
  return {
    ...NO_SUCCESSORS,
    startOffset: offset,
    groupStartOffset: offset,
    hasChosenStart: true,
    deletedOffsets: 0,
    sourceEpochs: [],
  }
}

function nextEpochOf(image: MetadataImage, { topicId, partition }: LinkedPartitionRecord): number {
  return image.topics.byId.get(topicId)!.partitions[partition]!.leaderEpoch + 1
}

/** Groups stay at the offset of a rewind even if it empties the log, so the source must keep the records below it. */
export function keptOffsets(sourceEpoch: number, offset: number): PartitionUpdate['fields'] {
  return sourceEpoch < 0 ? NO_SUCCESSORS : { successorEpoch: sourceEpoch, successorEnd: offset }
}

function rewound(image: MetadataImage, record: LinkedPartitionRecord, restarts: boolean): MetadataRecord[] {
  const epoch = nextEpochOf(image, record)
  // The source's log start offset can be inside a batch of either cluster, and only an empty log can start there.
  const isEmptied = restarts && rewindFloorOf(image, record.topicId, record.partition) === 0
  const offset = isEmptied ? 0 : record.stopOffset
  const sourceEpochs = record.sourceEpochs.filter(({ startOffset }) => startOffset < offset)
  const fields = {
    ...keptOffsets(sourceEpochs.at(-1)?.epoch ?? -1, offset),
    rewindEpoch: epoch,
    replacedEpoch: epoch,
    rewindOffset: offset,
    rewoundEnds: [
      ...record.rewoundEnds.filter(({ endOffset }) => endOffset < offset),
      { epoch: epoch - 1, endOffset: offset },
    ].slice(-EARLIER_ENDS_MAX),
    isRewinding: true,
    acceptedOffset: -1,
    reportedLosses: record.reportedLosses.filter(({ endOffset }) => endOffset <= offset),
    // The source's new records can be older than the rewound ones.
    tombstonesOffset: Number.MAX_SAFE_INTEGER,
    startOffset: Math.min(record.startOffset, offset),
    groupStartOffset: Math.min(record.groupStartOffset, offset),
    formerEndOffset: Math.min(record.formerEndOffset, offset),
    sourceEpochs,
  }
  return changedInEpoch(
    image,
    record,
    { ...NOT_STOPPED, ...fields, ...(isEmptied && startingAt(record.stopOffset)) },
    epoch,
  )
}

export function changed(record: LinkedPartitionRecord, fields: PartitionUpdate['fields']): MetadataRecord {
  return { ...record, ...fields, kind: 'linked-partition', version: record.version + 1 }
}

/** Also gives the partition a higher leader epoch, in which the replicas apply the change. */
export function changedInEpoch(
  image: MetadataImage,
  record: LinkedPartitionRecord,
  fields: PartitionUpdate['fields'],
  leaderEpoch: number,
): MetadataRecord[] {
  const { topicId, partition } = record
  const registration = image.topics.byId.get(topicId)!.partitions[partition]!
  const partitionEpoch = (registration.partitionEpoch + 1) as PartitionEpoch
  return [
    changed(record, fields),
    { ...registration, kind: 'partition', topicId, leaderEpoch: leaderEpoch as LeaderEpoch, partitionEpoch },
  ]
}
