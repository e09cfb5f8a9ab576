/**
 * Handles the offsets for which the source returns no batch. Kafka returns no error for a missing segment, or for a
 * batch with a corrupt length or base offset, so only compaction excuses a gap.
 */
import { leaderSource } from '@kavka/client'
import { emptyBatches } from '@kavka/lineage'
import { batchBaseOffset, DEBUGGING_REPLICA_ID } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'
import { settingOn } from '../source/broker-setting.ts'
import { hasBatchIn, startsBelow, withEmptyEnd } from '../source/range-probe.ts'
import type { Fetched, FetchedRun } from './fetched-run.ts'
import type { LedPartition } from './led-partition.ts'
import { newerCoverage, passesGap } from './missed-tombstones.ts'
import type { Route } from './route.ts'
import { PATIENCE_MS } from './source-checks.ts'

const EMPTY_MS = 5_000
/** Later versions need the topic ID. */
const FOLLOWER_FETCH = { versionMax: 12, timeoutMs: 5_000 }

export function allowsGaps({ view, proof }: LedPartition, route: Route): boolean {
  return view.log.cleaner.isCompacted || route.isCompacted || proof.acceptsGaps
}

/** Takes a run with new batches of a topic that allows no gaps. Returns false if they must not be appended. */
export async function isContiguous(
  led: LedPartition,
  route: Route,
  run: FetchedRun,
  { client, data }: Fetched,
): Promise<boolean> {
  const { position } = led
  const endOffset = batchBaseOffset(run.batches, 0)
  const lacksOverlap =
    route.check === 'overlap' && run.overlap === null && position > Math.max(led.startOffset, data.logStartOffset)
  const startOffset = lacksOverlap && endOffset === position ? position - 1 : position
  if (endOffset <= startOffset) return true
  // The copy may not have the source's policy yet.
  const policy = await settingOn(client, route.brokerId, led.topic.name, 'cleanup.policy')
  route.isCompacted = policy?.includes('compact') === true
  if (route.isCompacted || !led.isCopying) return false
  const offsets = endOffset - startOffset === 1 ? `offset ${startOffset}` : `offsets ${startOffset} to ${endOffset - 1}`
  await led.suspect(
    'gap',
    `Broker ${route.brokerId} of the source skips ${offsets}, but the topic is not compacted. Its log may be corrupt, so make another replica the leader and retry. If the topic was compacted earlier, choose skip`,
    PATIENCE_MS,
    endOffset,
  )
  return false
}

/**
 * Kafka can compact away the last batches of a log, so that no fetch reaches the high watermark. Fills those offsets
 * once no replica returns a batch for them. Returns false if the partition does not continue.
 */
export async function fillEmptyEnd(led: LedPartition, route: Route, fetched: Fetched): Promise<boolean> {
  const { position, view } = led
  const { client, data, sentMs } = fetched
  const endOffset = data.highWatermark
  if ((data.records?.length ?? 0) > 0 || position >= endOffset || !view.log.cleaner.isCompacted) {
    route.emptySinceMs = null
    return true
  }
  if (!fetched.isExhaustive || sentMs - (route.emptySinceMs ??= sentMs) < EMPTY_MS) return true
  route.emptySinceMs = null
  // Other partitions can have used up the response, so requests for this one alone must confirm the gap.
  const leader = leaderSource(client, view.topicPartition)
  const evidence = (await hasBatchIn(leader, endOffset - 1, endOffset))
    ? 'it has later ones'
    : await recordsOfFollowers(led, route, fetched)
  if ((await hasBatchIn(leader, position, endOffset)) || !led.isCopying) return led.isCopying
  if (evidence !== null) {
    const message = `Broker ${route.brokerId} of the source returns no records at offset ${position}, although ${evidence}. Its log may be corrupt, so make another replica the leader and retry`
    return led.stop('unreadable', message).then(() => false)
  }
  if (!(await passesGap(led, route, endOffset, fetched)) || !led.isCopying) return false
  const sourceEpochs = withEmptyEnd(led.record.sourceEpochs, position)
  const isStored = await led.update({ kind: 'append', sourceEpochs, tombstones: newerCoverage(led), reliesOn: null })
  if (!isStored || !led.isCopying || led.position !== position) return false
  const filler = emptyBatches(position, endOffset, { partitionLeaderEpoch: led.leaderEpoch, timestamp: -1 })
  return led.append(Buffer.concat(filler)).kind === 'appended'
}

/** Not every broker serves such a fetch, so an error counts as no evidence. */
async function recordsOfFollowers(
  { view, position }: LedPartition,
  route: Route,
  { client, data }: Fetched,
): Promise<string | null> {
  const { topic, partition } = view.topicPartition
  const request = {
    replicaId: DEBUGGING_REPLICA_ID,
    maxBytes: 1,
    topics: [{ topic, partitions: [{ partition, fetchOffset: position, partitionMaxBytes: 1 }] }],
  }
  const results = await attemptEach(route.followerIds, (id) => client.toBroker(id, 'Fetch', request, FOLLOWER_FETCH))
  const found = results.find(
    ([, one]) => one.ok && startsBelow(one.value.responses[0]?.partitions[0]?.records ?? null, data.highWatermark),
  )
  return found === undefined ? null : `broker ${found[0]} has some`
}
