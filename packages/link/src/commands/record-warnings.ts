/** Names the partitions that may lack records after a cutover. */
import { safeOffsetAfter } from '@kavka/controller'
import type { LinkedTopic } from '@kavka/controller'
import { topicPartitionName } from '@kavka/protocol'
import type { LinkCutover, LinkRecord, TopicPartition } from '@kavka/protocol'
import { discardedTopicsOf, partitionsOf } from '../link-metadata.ts'
import type { NamedPartition } from '../link-metadata.ts'
import type { ClusterProgress } from '../status/cluster-progress.ts'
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
    const endOffset = safeOffsetAfter(record, cutOffset)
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
  return [...sizeWarnings(progress, partitions)]
}

function sizeWarnings(progress: ClusterProgress, partitions: readonly TopicPartition[]): string[] {
  const large = partitions.filter((one) => progress.of(one)?.isOverSizeLimit === true)
  return large.length === 0
    ? []
    : [
        `These partitions may be larger than their retention.bytes: ${large.map(topicPartitionName).join(', ')}. After the cutover, retention can delete records that the source keeps, because segments and converted records have other sizes here. Raise the limit now if you need their oldest records`,
      ]
}
