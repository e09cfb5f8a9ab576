/** Checks the partitions and offsets that applications pass to a running consumer. */
import type { OffsetToCommit } from '@kavka/client'
import { invalid, offsetOf } from '../base/arguments.ts'
import type { TopicPartitionOffset, TopicPartitionOffsetAndMetadata } from '../types/consumer.ts'

/** The offsets -2 and -1 are the start and the end of the partition. */
export function seekTargetOf(target: TopicPartitionOffset): OffsetToCommit {
  return positionOf(target, -2)
}

export function offsetsToCommitOf(offsets: readonly TopicPartitionOffsetAndMetadata[]): OffsetToCommit[] {
  return listOf('commitOffsets', offsets).map((one) => {
    const position = positionOf(one, 0)
    const metadata = one.metadata ?? ''
    if (typeof metadata !== 'string')
      throw invalid(`Invalid offset metadata, expected string or null, received ${String(metadata)}`)
    return { ...position, metadata }
  })
}

export interface Selection {
  readonly topic: string
  /** All partitions if not set. */
  readonly partitions?: readonly number[] | undefined
}

export function selectionsOf(call: 'pause' | 'resume', selections: readonly Selection[]): Selection[] {
  return listOf(call, selections).map((one) => {
    const topic = topicOf(one)
    const partitions: unknown = one.partitions
    if (partitions === undefined) return { topic }
    if (!Array.isArray(partitions) || !partitions.every(isPartition))
      throw invalid(
        `Array of valid partitions required to ${call} specific partitions instead of ${JSON.stringify(partitions)}`,
      )
    return { topic, partitions: partitions.map(Number) }
  })
}

function positionOf(one: TopicPartitionOffset, offsetMin: number): OffsetToCommit {
  const topic = topicOf(one)
  const partition: unknown = one.partition
  if (!isPartition(partition)) throw invalid(`Invalid partition, expected a number received ${one.partition}`)
  const offset = offsetOf('offset', one.offset)
  if (offset < offsetMin) throw invalid('Offset must not be a negative number')
  return { topic, partition: Number(partition), offset }
}

function listOf<Item>(call: string, items: readonly Item[] = []): readonly Item[] {
  if (!Array.isArray(items)) throw invalid(`The argument of ${call} must be an array`)
  return items as readonly Item[]
}

function topicOf(one: { readonly topic: string } | undefined): string {
  if (typeof one?.topic !== 'string' || one.topic === '') throw invalid(`Invalid topic ${one?.topic}`)
  return one.topic
}

/** Applications often take the number from an object's keys, as text. */
function isPartition(value: unknown): boolean {
  return (typeof value === 'number' || typeof value === 'string') && /^\d{1,9}$/.test(String(value))
}
