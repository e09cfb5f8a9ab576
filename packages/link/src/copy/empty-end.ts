/**
 * Older versions of Kafka can compact away the last batches of a log, so that no fetch reaches the high watermark.
 * Kafka also returns nothing at a batch with a corrupt length. Later offsets or another replica then have records.
 */
import { leaderSource } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { DEBUGGING_REPLICA_ID } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'
import { FOLLOWER_FETCH } from '../source/follower-starts.ts'
import { hasBatchIn, startsBelow } from '../source/range-probe.ts'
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
  const hasLater = await hasBatchIn(leaderSource(client, led.view.topicPartition), endOffset - 1, endOffset)
  const followerId = await followerWithRecords(led, route, client, endOffset)
  const hasNext =
    led.isCopying && (await hasBatchIn(leaderSource(client, led.view.topicPartition), led.position, endOffset))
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
