/**
 * Selects the leader and the ISR of each restored partition from the brokers' reports.
 *
 * A replica is complete if it was in the ISR or the ELR at the deletion and its broker still has all of it. The ISR
 * cannot change after the deletion, so such a replica also has the records that the old leader acknowledged before it
 * learned of the deletion. A replica that was not reported never starts in the ISR or the ELR.
 */
import { isReservedUuid } from '@kavka/protocol'
import type { LeaderEpoch, NodeId, PartitionEpoch, TrashedTopicRecord, TrashReportRecord, Uuid } from '@kavka/protocol'
import type { DecisionContext } from '../decision.ts'
import { defaultDirectory, hasOnlineDirectory } from '../directories.ts'
import { clusterOverrides } from '../effective-configs.ts'
import type { MetadataImage } from '../image.ts'
import { isActive } from '../partitions/partition-changes.ts'
import { grownReplicas } from '../partitions/replica-assignment.ts'
import type { PartitionRecord } from '../records.ts'
import type { TrashEntry } from './trash-part.ts'

type TrashedPartition = TrashedTopicRecord['partitions'][number]
type Holder = TrashReportRecord['replicas'][number] & { readonly brokerId: NodeId }

export interface PartitionSources {
  readonly partition: number
  /** The readable replicas on active brokers, longest log first. They include corrupt ones. */
  readonly holders: readonly Holder[]
  /** The best complete replica, or null if there is none. */
  readonly complete: Holder | null
}

/**
 * A broker of version 0.3.0 wrote transaction markers when it verified a replica. It used this leader epoch, which no
 * other replica uses, so that a follower truncates its own markers and replicates those of the leader.
 */
export function markerEpochOf({ replicas, leaderEpoch }: TrashedPartition, brokerId: number): LeaderEpoch {
  return (leaderEpoch + 1 + replicas.indexOf(brokerId)) as LeaderEpoch
}

/** The epoch of the batches that the restore appends. The first leader gets the next epoch. */
export function restoreEpochOf({ replicas, leaderEpoch }: TrashedPartition): LeaderEpoch {
  return (leaderEpoch + 1 + replicas.length) as LeaderEpoch
}

export function sourcesOf(context: Pick<DecisionContext, 'image' | 'settings'>, entry: TrashEntry): PartitionSources[] {
  const { image } = context
  const { partitions } = entry.topic
  const held: Holder[][] = partitions.map(() => [])
  for (const brokerId of entry.brokerIds.filter((id) => isActive(image, id))) {
    for (const replica of entry.reports.get(brokerId)?.replicas ?? []) {
      const isAssigned = partitions[replica.partition]?.replicas.includes(brokerId) === true
      if (isAssigned && (replica.isIntact || replica.isReadable))
        held[replica.partition]!.push({ ...replica, brokerId })
    }
  }
  const isSynced = syncsEveryRecord(context, entry)
  return partitions.map((trashed, partition) => {
    const rankOf = ({ brokerId }: Holder): number => trashed.replicas.indexOf(brokerId)
    const holders = held[partition]!.toSorted(
      (one, other) =>
        other.lastEpoch - one.lastEpoch ||
        other.endOffset - one.endOffset ||
        Number(other.isIntact) - Number(one.isIntact) ||
        rankOf(one) - rankOf(other),
    )
    const eligible = holders.filter((holder) => holder.isIntact && isEligible(image, entry, holder))
    // A crash can lose unsynced records. The longest log is then safe if it has been compared with an unaffected
    // replica or with all others.
    const isTrusted =
      isSynced ||
      eligible.some(({ isRecovered }) => !isRecovered) ||
      trashed.eligible.every((id) => eligible.some(({ brokerId }) => brokerId === id))
    return { partition, holders, complete: isTrusted ? (eligible[0] ?? null) : null }
  })
}

/** A log on a replaced disk has the right topic ID, but not the records. Neither has a duplicate on another disk. */
function isEligible(image: MetadataImage, entry: TrashEntry, { brokerId, partition, directoryId }: Holder): boolean {
  const trashed = entry.topic.partitions[partition]!
  const assigned = trashed.directories[trashed.replicas.indexOf(brokerId)]!
  if (!trashed.eligible.includes(brokerId) || !hasOnlineDirectory(image.brokers.get(brokerId)!, assigned)) return false
  if (directoryId === assigned || isReservedUuid(assigned)) return true
  // The log may have moved to another disk just before the deletion.
  const { replicas, lostReplicas } = entry.reports.get(brokerId)!
  return ![...replicas, ...lostReplicas].some((one) => one.partition === partition && one.directoryId === assigned)
}

export function syncsEveryRecord(
  { image, settings }: Pick<DecisionContext, 'image' | 'settings'>,
  entry: TrashEntry,
): boolean {
  const text =
    entry.topic.configs.find(({ name }) => name === 'flush.messages')?.value ??
    clusterOverrides(image).get('log.flush.interval.messages')
  return Number(text ?? settings.config.logFlushIntervalMessages) === 1
}

/** Without a complete replica, the longest log leads, or an empty one. Returns null if no broker can lead. */
export function restoredPartition(
  context: DecisionContext,
  entry: TrashEntry,
  topicId: Uuid,
  { partition, holders, complete }: PartitionSources,
): PartitionRecord | null {
  const { image } = context
  const trashed = entry.topic.partitions[partition]!
  const source = complete ?? holders[0] ?? null
  const replicas = restoredReplicas(context, trashed, source?.brokerId ?? null)
  // Only identical logs start in the ISR. The others join it after they have reconciled with the leader.
  const isr =
    source === null
      ? replicas.filter((id) => isActive(image, id)).slice(0, 1)
      : replicas.filter((id) => holders.some((holder) => holder.brokerId === id && isSameLog(holder, source)))
  if (isr.length === 0) return null
  const sourceFirst = source === null ? [] : [source, ...holders.filter((one) => isSameLog(one, source)), ...holders]
  return {
    kind: 'partition',
    topicId,
    partition,
    replicas,
    directories: replicas.map(
      (id) => sourceFirst.find(({ brokerId }) => brokerId === id)?.directoryId ?? defaultDirectory(image, id),
    ),
    isr,
    elr: [],
    lastKnownElr: [],
    addingReplicas: [],
    removingReplicas: [],
    leader: source?.brokerId ?? isr[0]!,
    leaderRecovery: 'recovered',
    leaderEpoch: (restoreEpochOf(trashed) + 1) as LeaderEpoch,
    partitionEpoch: (trashed.partitionEpoch + 1) as PartitionEpoch,
  }
}

function isSameLog(holder: Holder, source: Holder): boolean {
  if (holder === source) return true
  if ([holder, source].some(({ isIntact, hasNewMarkers }) => !isIntact || hasNewMarkers)) return false
  return holder.lastEpoch === source.lastEpoch && holder.endOffset === source.endOffset
}

/** Cancels a reassignment, and replaces unregistered brokers as far as other brokers are available. */
function restoredReplicas(context: DecisionContext, trashed: TrashedPartition, leader: NodeId | null): NodeId[] {
  const { brokers } = context.image
  const original = trashed.replicas.filter((id) => !trashed.addingReplicas.includes(id)) as NodeId[]
  const registered = original.filter((id) => brokers.has(id))
  const replicas = leader === null || registered.includes(leader) ? registered : [leader, ...registered]
  if (replicas.length >= original.length) return replicas.slice(0, original.length)
  return grownReplicas(context.image, replicas, original.length, { random: context.random })
}
