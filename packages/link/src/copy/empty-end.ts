/**
 * Older versions of Kafka can compact away the last batches of a log, so that no fetch reaches the high watermark.
 * Kafka also returns nothing at a batch with a corrupt length. Later offsets or another replica then have records.
 */
import { leaderSource } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { BATCH_HEADER_BYTES, batchBaseOffset, DEBUGGING_REPLICA_ID } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'
import { FOLLOWER_FETCH } from '../source/follower-starts.ts'
import type { Fetched } from './fetched-run.ts'
import type { LedPartition, Route } from './led-partition.ts'
import { passesGap } from './missed-tombstones.ts'
import { followReplica } from './source-replica.ts'

const EMPTY_MS = 5_000

/** Sets the route's `emptyEnd`. Returns false if the partition does not continue. */
export async function noteEmptiness(
  led: LedPartition,
  route: Route,
  fetched: Fetched,
  isEmpty: boolean,
): Promise<boolean> {
  const { client, isExhaustive, sentMs } = fetched
  const endOffset = fetched.data.highWatermark
  if (!isEmpty || led.position >= endOffset || !led.view.log.cleaner.isCompacted) {
    route.emptySinceMs = null
    route.emptyEnd = null
    return true
  }
  if (!isExhaustive || sentMs - (route.emptySinceMs ??= sentMs) < EMPTY_MS || route.emptyEnd !== null) return true
  // A promotion uses up the empty offsets for good, so requests for this partition alone must confirm them.
  const hasLater = await leaderHasRecords(led, client, endOffset - 1, endOffset)
  const followerId = await followerWithRecords(led, route, client, endOffset)
  const hasNext = led.isCopying && (await leaderHasRecords(led, client, led.position, endOffset))
  if (!led.isCopying) return false
  if (hasNext) {
    route.emptySinceMs = null
    return true
  }
  if (!hasLater && followerId === undefined) return acceptEmptyEnd(led, route, fetched)
  const evidence = followerId === undefined ? 'it has later ones' : `broker ${followerId} has some`
  await led.stop(
    'unreadable',
    `Broker ${route.brokerId} of the source returns no records at offset ${led.position}, although ${evidence}. Its log may be corrupt, so make another replica the leader and retry`,
  )
  return false
}

async function acceptEmptyEnd(led: LedPartition, route: Route, fetched: Fetched): Promise<boolean> {
  const endOffset = fetched.data.highWatermark
  if (!(await followReplica(led, route)) || !led.isCopying) return false
  if (!(await passesGap(led, route, endOffset, fetched))) return false
  route.emptyEnd = endOffset
  return true
}

async function leaderHasRecords(
  led: LedPartition,
  client: KafkaClient,
  offset: number,
  endOffset: number,
): Promise<boolean> {
  const data = await leaderSource(client, led.view.topicPartition).fetch(offset, {
    isolation: 'read_uncommitted',
    bytesMax: 1,
  })
  return 'records' in data && startsBelow(data.records, endOffset)
}

/** Not every broker serves such a fetch, so an error counts as no evidence. The promotion still names the partition. */
async function followerWithRecords(
  { view, position }: LedPartition,
  route: Route,
  client: KafkaClient,
  endOffset: number,
): Promise<number | undefined> {
  const { topic, partition } = view.topicPartition
  const request = {
    replicaId: DEBUGGING_REPLICA_ID,
    maxBytes: 1,
    topics: [{ topic, partitions: [{ partition, fetchOffset: position, partitionMaxBytes: 1 }] }],
  }
  const results = await attemptEach(route.followerIds, (id) => client.toBroker(id, 'Fetch', request, FOLLOWER_FETCH))
  return results.find(
    ([, result]) => result.ok && startsBelow(result.value.responses[0]?.partitions[0]?.records ?? null, endOffset),
  )?.[0]
}

function startsBelow(batches: Buffer | null, endOffset: number): boolean {
  return batches !== null && batches.length >= BATCH_HEADER_BYTES && batchBaseOffset(batches, 0) < endOffset
}
