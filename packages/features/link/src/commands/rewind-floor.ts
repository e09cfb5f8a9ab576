/** Uploaded and restored records cannot be replaced, and neither can the outcomes of their transactions. */
import { abortedTransactionsAt, leaderSource } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import type { TopicPartition } from '@kavka/protocol'

/** Returns the rest of a sentence about the partition, or null. `floor` is the end of those records. */
export async function obstacleToRewind(
  source: KafkaClient,
  target: TopicPartition,
  offset: number,
  floor: number,
): Promise<string | null> {
  if (offset < floor) return `diverges at offset ${offset}, among records that were uploaded or restored`
  const aborted = floor === 0 ? [] : await abortedTransactionsAt(leaderSource(source, target), offset)
  const firstOffset = aborted.find((one) => one < floor)
  return firstOffset === undefined
    ? null
    : `has uploaded records of the transaction that starts at offset ${firstOffset}, which the source has aborted after the clusters diverged`
}
