/** Finds the partitions in which an open transaction hides records from a `read_committed` reader. */
import { listOffsets, OffsetTime } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import type { TopicPartition } from '@kavka/protocol'

export interface HeldBack extends TopicPartition {
  /** The first offset of the oldest open transaction. */
  readonly lastStableOffset: number
  /** The offsets from there to the high watermark. They include transaction markers, so this is an upper bound. */
  readonly records: number
}

/** The result is advice, so it omits a partition whose offsets cannot be listed. The read itself reports that error. */
export async function heldBackPartitions(
  kafka: KafkaClient,
  partitions: readonly TopicPartition[],
  options: { readonly timeoutMs?: number; readonly isOnce?: boolean } = {},
): Promise<readonly HeldBack[]> {
  const queries = partitions.map(({ topic, partition }) => ({ topic, partition, time: OffsetTime.LATEST }))
  // In the opposite order, records that are written between the two requests would look held back.
  const highWatermarks = await listOffsets(kafka, queries, { ...options, isolationLevel: 'read_uncommitted' })
  const stable = await listOffsets(kafka, queries, { ...options, isolationLevel: 'read_committed' })
  return stable.flatMap(({ item: { topic, partition }, value }, index) => {
    const end = highWatermarks[index]!.value
    if (value === null || end === null || value.offset >= end.offset) return []
    return [{ topic, partition, lastStableOffset: value.offset, records: end.offset - value.offset }]
  })
}
