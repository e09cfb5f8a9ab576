/** The records that partitions still hold. A group cannot lag by more than these. */
import { listOffsets, nullIfFailed, OffsetTime } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { offsetsBetween, topicPartitionName } from '@kavka/protocol'
import type { OffsetGap, TopicPartition } from '@kavka/protocol'
import type { StoredOffset } from './stored-offsets.ts'

export interface LogExtent {
  readonly start: number
  readonly end: number
  readonly gaps: readonly OffsetGap[] | undefined
}

/** The log start and end offset of each partition, in order. Each is null if the leader did not return it. */
export async function logBounds(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  { withGaps = false, ...call }: { readonly timeoutMs: number; readonly isOnce?: boolean; readonly withGaps?: boolean },
) {
  const at = (time: number) => partitions.map(({ topic, partition }) => ({ topic, partition, time }))
  const [starts, ends] = await Promise.all([
    listOffsets(client, at(OffsetTime.EARLIEST), call),
    listOffsets(client, at(OffsetTime.LATEST), { ...call, withGaps }),
  ])
  return ends.map(({ value }, index) => ({
    start: starts[index]!.value?.offset ?? null,
    end: value?.offset ?? null,
    gaps: value?.gaps,
  }))
}

/** By partition name. A partition is missing if its leader did not respond. */
export async function logExtents(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  timeoutMs: number,
): Promise<ReadonlyMap<string, LogExtent>> {
  const bounds = await logBounds(client, partitions, { timeoutMs, withGaps: true })
  const extents = new Map<string, LogExtent>()
  for (const [index, { start, end, gaps }] of bounds.entries())
    if (end !== null) extents.set(topicPartitionName(partitions[index]!), { start: start ?? 0, end, gaps })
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

/** Returns the lag of each list of offsets. It is null if the list is empty or the lag of a partition is unknown. */
export async function lagsOf(
  client: KafkaClient,
  stored: readonly (readonly StoredOffset[])[],
  timeoutMs: number,
): Promise<readonly (number | null)[]> {
  const partitions = [...new Map(stored.flat().map((one) => [topicPartitionName(one), one])).values()]
  const extents = partitions.length === 0 ? null : await logExtents(client, partitions, timeoutMs).catch(nullIfFailed)
  return stored.map((offsets) => totalOf(offsets.map((one) => retainedLag(one, extents?.get(topicPartitionName(one))))))
}

function totalOf(lags: readonly (number | null)[]): number | null {
  return lags.length === 0 || lags.includes(null) ? null : lags.reduce<number>((sum, lag) => sum + lag!, 0)
}
