/** Reads the offsets of a group of any type. */
import { describeShareGroupOffsets, fetchCommitted } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { comparePartitions } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'

/** A committed offset, or the start offset of a share group. */
export interface StoredOffset extends TopicPartition {
  readonly offset: number
  readonly metadata: string
}

/** Sorted by partition. `requireStable` waits for the open transaction of a crashed member. */
export async function storedOffsets(
  client: KafkaClient,
  id: string,
  type: string,
  requireStable = true,
): Promise<readonly StoredOffset[]> {
  const offsets =
    type === 'share'
      ? (await describeShareGroupOffsets(client, id, { isComplete: true })).flatMap(
          ({ topic, partition, startOffset }) =>
            startOffset === null ? [] : [{ topic, partition, offset: startOffset, metadata: '' }],
        )
      : await fetchCommitted(client, id, null, { requireStable })
  return offsets.toSorted(comparePartitions)
}
