/** Reads the offsets of a group of any type. */
import { describeShareGroupOffsets, fetchCommitted } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { comparePartitions } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'

/** A committed offset, or the start offset of a share group. */
export interface StoredOffset extends TopicPartition {
  readonly offset: number
  readonly metadata: string
  /** Only for a share group: the lag that its broker reports, without the acknowledged records. */
  readonly lag?: number | null
}

interface Options {
  readonly timeoutMs?: number
  /** Waits for the open transaction of a crashed member. Default: true. */
  readonly requireStable?: boolean
  /** If false, omits the partitions of a share group that have an error. Default: true. */
  readonly isComplete?: boolean
}

/** Sorted by partition. `type` is the group's type, in any letter case. */
export async function storedOffsets(
  client: KafkaClient,
  id: string,
  type: string,
  { requireStable = true, isComplete = true, ...call }: Options = {},
): Promise<readonly StoredOffset[]> {
  const offsets =
    type.toLowerCase() === 'share'
      ? (await describeShareGroupOffsets(client, id, { ...call, isComplete })).flatMap(
          ({ topic, partition, startOffset, lag }) =>
            startOffset === null ? [] : [{ topic, partition, offset: startOffset, metadata: '', lag }],
        )
      : await fetchCommitted(client, id, null, { ...call, requireStable })
  return offsets.toSorted(comparePartitions)
}
