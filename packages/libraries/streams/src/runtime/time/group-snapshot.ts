import type { CommittedOffset } from '@kavka/client'
import type { TopicPartition } from '@kavka/protocol'
import { decodeCommitMetadata } from '../../task/commit-metadata.ts'
import { resumable, sortedPositionOf } from '../../task/sorted-position.ts'
import { watermarkEntryOf } from '../../time/input-watermark.ts'
import { plausibleTime } from '../../time/partition-time.ts'

/** What one poll has seen of a partition. An offset or time that its task has not committed is -1. */
export interface PartitionProgress {
  /** The high watermark, which was read after the committed offset. */
  readonly end: number
  readonly offset: number
  readonly watermark: number
  /** The highest event time that was processed. */
  readonly partitionTime: number
  /** The time of the last record that a sorted input has processed. */
  readonly sortedTime: number
}

export interface GroupSnapshot {
  /** The wall clock before the poll. No time in the snapshot is higher. */
  readonly wallMs: number
  /** The index in each array is the partition. */
  readonly topics: ReadonlyMap<string, readonly PartitionProgress[]>
}

export function snapshotOf(
  wallMs: number,
  partitions: readonly TopicPartition[],
  ends: readonly number[],
  committed: readonly CommittedOffset[],
): GroupSnapshot {
  const topics = new Map<string, PartitionProgress[]>(partitions.map(({ topic }) => [topic, []]))
  for (const [index, { topic, partition }] of partitions.entries())
    topics.get(topic)![partition] = { end: ends[index]!, offset: -1, watermark: -1, partitionTime: -1, sortedTime: -1 }
  const timeOf = (time = -1): number => Math.min(plausibleTime(time, wallMs), wallMs)
  for (const { topic, partition, offset, metadata } of committed.map(resumable)) {
    const ofTopic = topics.get(topic)
    if (ofTopic?.[partition] === undefined) continue
    const { partitionTime, entries } = decodeCommitMetadata(metadata)
    ofTopic[partition] = {
      end: ofTopic[partition].end,
      offset,
      watermark: timeOf(entries.get(watermarkEntryOf(topic))),
      partitionTime: timeOf(partitionTime),
      sortedTime: timeOf(sortedPositionOf(topic, entries)?.time),
    }
  }
  return { wallMs, topics }
}

export function lowestOf(times: Iterable<number>): number {
  let lowest = Infinity
  for (const time of times) lowest = Math.min(lowest, time)
  return lowest
}
