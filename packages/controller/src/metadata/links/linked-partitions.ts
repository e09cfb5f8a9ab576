/** Decides the changes that leaders, verifications and the operator request for linked partitions. */
import { ErrorCode } from '@kavka/protocol'
import type { LeaderEpoch, LinkChoice, PartitionEpoch, Uuid } from '@kavka/protocol'
import { schemaIdGap } from '../configs/schema-id-gap.ts'
import type { DecisionContext } from '../decision.ts'
import type { MetadataImage } from '../image.ts'
import { linkedTopicRecord } from '../links-part.ts'
import type { MetadataRecord } from '../records.ts'
import { topicFromBackup } from '../restores-part.ts'
import { rejected, updated } from '../runner-updates.ts'
import type { Update } from '../runner-updates.ts'
import { tierOf } from '../tiers-part.ts'
import { trashRecords } from '../trash/trashed-topics.ts'
import type { PartitionDifference, PartitionUpdate, ResolvedStops } from './link-change.ts'
import type { LinkedPartition } from './linked-partition.ts'
import { encodePartition } from './partition-codec.ts'
import { afterLeaderTransition, choicesFor, resolved } from './partition-transitions.ts'
import { lowestRetentionMs } from './tombstone-retention.ts'

/** Skips the updates of former leaders. A leader learns the result from the metadata. */
export function partitionUpdates(
  image: MetadataImage,
  brokerId: number,
  updates: readonly PartitionUpdate[],
): MetadataRecord[] {
  return updates.flatMap((update) => {
    const { topicId, partition, leaderEpoch, version } = update
    const registration = image.topics.byId.get(topicId)?.partitions[partition]
    const before = image.links.topics.get(topicId)?.partitions.get(partition)
    if (registration?.leader !== brokerId || registration.leaderEpoch !== leaderEpoch || before?.version !== version)
      return []
    const newEpoch = epochRecord(image, before, leaderEpoch + 1)
    const after = afterLeaderTransition(before, update.transition)
    return after === null ? [] : [nextVersion(after), ...(update.transition.kind === 'restart' ? [newEpoch] : [])]
  })
}

/** A difference stops a running copy. A verification ends only the stop that was stored when it began. */
export function differenceRecords(image: MetadataImage, partitions: readonly PartitionDifference[]): MetadataRecord[] {
  return partitions.flatMap(({ topicId, partition, difference: message, differenceEnd: offset, isRemoved }) => {
    const before = image.links.topics.get(topicId)?.partitions.get(partition)
    if (before?.state === 'copying' && !isRemoved)
      return nextVersion({ ...before, state: 'stopped', stop: { reason: 'different', message, offset } })
    if (before?.state !== 'stopped' || !isRemoved) return []
    const { stop } = before
    const isStored = stop.reason === 'different' && stop.message === message && stop.offset === offset
    return isStored ? nextVersion(resolved(before, 'retry', nextEpochOf(image, before))) : []
  })
}

export function decideResolve(context: DecisionContext, { topicId, choice, partitions, nowMs }: ResolvedStops): Update {
  const { image } = context
  const linked = image.links.topics.get(topicId)
  const stopped = partitions.flatMap(({ partition, version }) => {
    const stored = linked?.partitions.get(partition)
    if (stored?.state !== 'stopped' || stored.version !== version) return []
    return choicesOf(image, stored).includes(choice) ? stored : []
  })
  if (linked?.state !== 'linked' || stopped.length < partitions.length)
    return rejected(ErrorCode.INVALID_UPDATE_VERSION, 'The topic has changed meanwhile. See `kavka link status`')
  if (choice !== 'recopy')
    return updated(
      stopped.flatMap((before) => {
        const epoch = nextEpochOf(image, before)
        const after = resolved(before, choice, epoch)
        const movesLog = choice === 'rewind' || after.startOffset !== before.startOffset
        return movesLog ? changedInEpoch(image, after, epoch) : nextVersion(after)
      }),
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
export function choicesOf(image: MetadataImage, linked: LinkedPartition): readonly LinkChoice[] {
  return linked.state === 'stopped' ? choicesFor(linked, rewindFloorOf(image, linked.topicId, linked.partition)) : []
}

/** Uploaded records and the result of a restore are never truncated. */
export function rewindFloorOf(image: MetadataImage, topicId: Uuid, partition: number): number {
  return Math.max(
    tierOf(image, topicId)?.partitions.get(partition)?.endOffset ?? 0,
    topicFromBackup(image, topicId)?.progress.get(partition)?.nextOffset ?? 0,
    image.restoredTopics.byId.get(topicId)?.partitions[partition]?.nextOffset ?? 0,
  )
}

function nextEpochOf(image: MetadataImage, { topicId, partition }: LinkedPartition): number {
  return image.topics.byId.get(topicId)!.partitions[partition]!.leaderEpoch + 1
}

function nextVersion(linked: LinkedPartition): MetadataRecord {
  return { ...encodePartition(linked), kind: 'linked-partition', version: linked.version + 1 }
}

/** Also gives the partition a higher leader epoch, in which the replicas apply the change. */
export function changedInEpoch(image: MetadataImage, after: LinkedPartition, leaderEpoch: number): MetadataRecord[] {
  return [nextVersion(after), epochRecord(image, after, leaderEpoch)]
}

function epochRecord(image: MetadataImage, { topicId, partition }: LinkedPartition, epoch: number): MetadataRecord {
  const registration = image.topics.byId.get(topicId)!.partitions[partition]!
  const partitionEpoch = (registration.partitionEpoch + 1) as PartitionEpoch
  return { ...registration, kind: 'partition', topicId, leaderEpoch: epoch as LeaderEpoch, partitionEpoch }
}
