/** The records that partitions still hold. A group cannot lag by more than these. */
import { listOffsets, OffsetTime } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { offsetsBetween, topicPartitionName } from '@kavka/protocol'
import type { OffsetGap, TopicPartition } from '@kavka/protocol'

export interface LogExtent {
  readonly start: number
  readonly end: number
  readonly gaps: readonly OffsetGap[] | undefined
}

/** By partition name. A partition is missing if its leader did not respond. */
export async function logExtents(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  timeoutMs: number,
): Promise<ReadonlyMap<string, LogExtent>> {
  const at = (time: number) => partitions.map(({ topic, partition }) => ({ topic, partition, time }))
  const [starts, ends] = await Promise.all([
    listOffsets(client, at(OffsetTime.EARLIEST), { timeoutMs }),
    listOffsets(client, at(OffsetTime.LATEST), { timeoutMs, withGaps: true }),
  ])
  const extents = new Map<string, LogExtent>()
  for (const [index, { item, value }] of ends.entries()) {
    const start = starts[index]!.value?.offset ?? 0
    if (value != null) extents.set(topicPartitionName(item), { start, end: value.offset, gaps: value.gaps })
  }
  return extents
}

/** Excludes deleted records. `lag` is what the broker reports for a share group. */
export function retainedLag(
  { offset, lag = null }: { readonly offset: number; readonly lag?: number | null },
  extent: LogExtent | undefined,
): number | null {
  if (extent === undefined) return lag
  return Math.min(lag ?? Infinity, offsetsBetween(Math.max(offset, extent.start), extent.end, extent.gaps))
}
