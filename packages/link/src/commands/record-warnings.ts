/** Names the partitions that may lack records after a cutover. */
import { counted } from '@kavka/client'
import type { EmptyEnd, LinkedTopic } from '@kavka/controller'
import { topicPartitionName } from '@kavka/protocol'
import type { LinkCutover, LinkRecord, TopicPartition } from '@kavka/protocol'
import { gapEndOf } from '../copy/release.ts'
import { discardedTopicsOf, partitionsOf } from '../link-metadata.ts'
import type { NamedPartition } from '../link-metadata.ts'
import type { ClusterProgress } from '../status/cluster-progress.ts'
import { laterReplicas, uncheckedReplicas } from '../verify/later-replicas.ts'
import type { Command } from './command.ts'

export function formerCopies({ ports }: Command, link: LinkRecord, partitions: LinkCutover['partitions']): string[] {
  const behind = new Set(partitions.filter(({ missingRecords }) => missingRecords !== 0).map(({ topic }) => topic))
  const trashed = discardedTopicsOf(ports.image(), link).filter(({ topicId }) => ports.image().trash.has(topicId))
  const names = new Set(trashed.flatMap(({ name }) => (behind.has(name) ? name : [])))
  return names.size === 0
    ? []
    : [
        `The trash has former copies of these topics, which may have records that are missing now: ${[...names].join(', ')}`,
      ]
}

export function unfinishedRecopies(topics: readonly LinkedTopic[], partitions: LinkCutover['partitions']): string[] {
  const cuts = new Map(partitions.map((one) => [topicPartitionName(one), one.cutOffset]))
  const gaps = topics.flatMap(partitionsOf).flatMap((record) => {
    const name = topicPartitionName(record)
    const cutOffset = cuts.get(name) ?? Infinity
    const endOffset = gapEndOf(record, cutOffset)
    return cutOffset < endOffset ? `${name} (offsets ${cutOffset} to ${endOffset - 1})` : []
  })
  return gaps.length === 0
    ? []
    : [
        `The link has set these records aside and has not copied them again: ${gaps.join(', ')}. Transactions that ended among them are aborted. New records get higher offsets`,
      ]
}

export function pendingRepairs(progress: ClusterProgress, partitions: readonly TopicPartition[]): string[] {
  return partitions.flatMap((partition) => {
    const corruption = progress.of(partition)?.corruption
    return corruption === undefined
      ? []
      : `Partition ${topicPartitionName(partition)} needs a repair, which can lose records. ${corruption}`
  })
}

export function copyWarnings(progress: ClusterProgress, partitions: readonly NamedPartition[]): string[] {
  return [
    ...differenceWarnings(partitions),
    ...epochWarnings(partitions),
    ...compactionWarnings(partitions),
    ...sizeWarnings(progress, partitions),
    ...startWarnings(partitions),
    ...laterReplicas(partitions),
    ...uncheckedReplicas(partitions),
  ]
}

export function emptyEndsOf(progress: ClusterProgress, partitions: readonly NamedPartition[]): EmptyEnd[] {
  return partitions.flatMap(({ topic, topicId, partition }) => {
    const copied = progress.of({ topic, partition })
    if (copied?.emptyEndOffsets === undefined) return []
    return {
      topic,
      topicId,
      partition,
      startOffset: copied.endOffset,
      endOffset: copied.endOffset + copied.emptyEndOffsets,
    }
  })
}

export function emptyEndWarnings(ends: readonly EmptyEnd[]): string[] {
  const affected = ends.map(
    (end) => `${topicPartitionName(end)} (${counted(end.endOffset - end.startOffset, 'offset')})`,
  )
  return affected.length === 0
    ? []
    : [
        `The source's leader returns no records at the end of ${affected.join(', ')}, so this cluster has none there. Compaction in an old Kafka release can cause this. So can a corrupt batch, whose records an unreachable replica of the source may still have`,
      ]
}

function differenceWarnings(partitions: readonly NamedPartition[]): string[] {
  return partitions
    .filter(({ difference }) => difference !== '')
    .map((one) => `Partition ${topicPartitionName(one)} failed its last verification. ${one.difference}`)
}

function epochWarnings(partitions: readonly NamedPartition[]): string[] {
  const unchecked = partitions.filter(({ lacksEpochCheck }) => lacksEpochCheck)
  return unchecked.length === 0
    ? []
    : [
        `The link could not check the source's leader epochs of these partitions, so it can have missed an unclean leader election: ${unchecked.map(topicPartitionName).join(', ')}. Run \`kavka link verify\` if you have not`,
      ]
}

function compactionWarnings(partitions: readonly NamedPartition[]): string[] {
  const unverified = partitions.filter(({ unverifiedVersion }) => unverifiedVersion >= 0)
  return unverified.length === 0
    ? []
    : [
        `These partitions are not verified. They can have deleted keys if the source removed a tombstone during their first copy, or lack committed records if it has lost a transaction marker, delayed compaction or turned it off: ${unverified.map(topicPartitionName).join(', ')}. Run \`kavka link verify\` while the source is reachable and all local replicas are in the ISR`,
      ]
}

function startWarnings(partitions: readonly NamedPartition[]): string[] {
  const later = partitions.flatMap((one) =>
    one.deletedOffsets === 0 ? [] : `${topicPartitionName(one)} (${counted(one.deletedOffsets, 'offset')})`,
  )
  return later.length === 0
    ? []
    : [
        `The source has older records than the copy of ${later.join(', ')}. They can be deleted records that an election has brought back, or records that this cluster needs. Keep the source until you have checked them`,
      ]
}

function sizeWarnings(progress: ClusterProgress, partitions: readonly TopicPartition[]): string[] {
  const large = partitions.filter((one) => progress.of(one)?.isOverSizeLimit === true)
  return large.length === 0
    ? []
    : [
        `These partitions may be larger than their retention.bytes: ${large.map(topicPartitionName).join(', ')}. After the cutover, retention can delete records that the source keeps, because segments and converted records have other sizes here. Raise the limit now if you need their oldest records`,
      ]
}
