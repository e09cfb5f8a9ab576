/** Checks that the source still continues a partition's log, before any batch is appended. */
import { BrokerError, offsetsAt, OffsetTime } from '@kavka/client'
import type { EpochEnd } from '@kavka/client'
import { ErrorCode, ZERO_UUID } from '@kavka/protocol'
import { commonEnd, epochBefore } from '../source/source-epochs.ts'
import type { Source, SourceTopic } from '../source/source.ts'
import { isRecreated } from '../source/topic-identity.ts'
import type { LedPartition } from './led-partition.ts'
import { reopenedInTier } from './reopened-transactions.ts'
import type { Route } from './route.ts'

/** How long a source broker may have stale metadata. */
export const PATIENCE_MS = 30_000
const UNLISTED_EPOCHS_MAX = 1_000
const RECREATED_PATIENCE_MS = 5_000
const PROBLEMS: Readonly<Record<number, string>> = {
  [ErrorCode.TOPIC_AUTHORIZATION_FAILED]:
    "The link's principal lacks Read on the topic in the source (TOPIC_AUTHORIZATION_FAILED)",
  [ErrorCode.OFFSET_NOT_AVAILABLE]:
    'The source has a new leader, or copies the partition again after a rewind (OFFSET_NOT_AVAILABLE)',
}

export async function findRoute(led: LedPartition, topic: SourceTopic | undefined): Promise<void> {
  const reopened = reopenedInTier(led)
  if (reopened !== null) return led.stop('truncated', reopened)
  if (topic === undefined || topic.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
    return led.suspect('deleted', 'The topic no longer exists in the source', PATIENCE_MS)
  if (topic.errorCode !== ErrorCode.NONE) return failWith(led, topic.errorCode)
  const { topicId } = topic
  if (isRecreated(led.topic, topicId))
    return led.suspect(
      'recreated',
      `The source has recreated the topic: its ID was ${led.topic.sourceTopicId} and is now ${topicId}`,
      RECREATED_PATIENCE_MS,
    )
  const index = led.view.topicPartition.partition
  const partition = topic.partitions[index]
  if (partition?.partitionIndex !== index)
    return led.suspect('recreated', 'The partition no longer exists in the source', PATIENCE_MS)
  const known = led.confirmedLeader
  // The listing can come from a broker whose metadata has stalled.
  const isOutdated = known?.topicId === topicId && known.epoch > partition.leaderEpoch && partition.leaderId >= 0
  const { leaderId, leaderEpoch } = isOutdated ? { leaderId: known.brokerId, leaderEpoch: known.epoch } : partition
  if (leaderId < 0) return led.fail('The partition has no leader in the source')
  const lastEpoch = epochBefore(led.record.sourceEpochs, led.position)
  led.reroute({
    brokerId: leaderId,
    followerIds: partition.replicaNodes.filter((id) => id !== leaderId),
    listedEpoch: leaderEpoch,
    leaderEpoch: leaderEpoch < 0 ? leaderEpoch : Math.max(leaderEpoch, lastEpoch),
    topicId,
    check: firstCheck(led),
    wasInterrupted: false,
    isCompacted: false,
    retention: null,
    transactionFreeMs: null,
    emptySinceMs: null,
  })
}

function firstCheck(led: LedPartition): Route['check'] {
  return epochBefore(led.record.sourceEpochs, led.position) < 0 ? checkAfterEpoch(led) : 'epoch'
}

function checkAfterEpoch({ position, startOffset, proof, record }: LedPartition): Route['check'] {
  const hasDependents = position > startOffset || position < (record.history.rewind?.offset ?? 0)
  return hasDependents && position < (proof.reliesOn?.endOffset ?? 0) ? 'later-records' : 'overlap'
}

/** Returns the leader epoch of the source whose end the route must check next, or null. */
export function epochToCheck(led: LedPartition, { check }: Route): number | null {
  if (check === 'later-records') return led.proof.reliesOn!.epoch
  return check === 'epoch' ? epochBefore(led.record.sourceEpochs, led.position) : null
}

/** `end` is absent if the source does not support OffsetForLeaderEpoch. */
export async function checkEpoch(
  led: LedPartition,
  route: Route,
  source: Source,
  end: EpochEnd | undefined,
): Promise<void> {
  // A source can reserve the request for principals with ClusterAction.
  const isUnknown = end === undefined || end.errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED
  if (!isUnknown && end.errorCode !== ErrorCode.NONE) return checkError(led, route, end.errorCode)
  const lacksEnd = isUnknown || end.endOffset < 0
  if (route.check === 'later-records') return checkLaterRecords(led, route, lacksEnd ? null : end)
  const common = lacksEnd ? led.position : commonEnd(led.record.sourceEpochs, led.position, end)
  if (common < led.position) return stopShorter(led, route, source, common)
  route.check = checkAfterEpoch(led)
}

async function checkLaterRecords(led: LedPartition, route: Route, end: EpochEnd | null): Promise<void> {
  const { endOffset } = led.proof.reliesOn!
  if (end !== null && end.endOffset < endOffset)
    return led.stop(
      'truncated',
      `The source has lost offsets ${end.endOffset} to ${endOffset - 1}, which an unclean leader election or a reversal can cause. They may have replaced compacted records, or local groups may have read them`,
      Math.min(led.position, end.endOffset),
    )
  route.check = 'overlap'
}

/** The fetch of the last copied offset is still in range if the source has lost only that one. */
export async function checkEnd(led: LedPartition, sourceEnd: number): Promise<void> {
  const { position, record } = led
  if (sourceEnd >= position || epochBefore(record.sourceEpochs, position) >= 0) return
  const message = `The source ends at offset ${sourceEnd}, but the copy at ${position}. It has recreated the topic or lost records`
  await led.suspect('truncated', message, PATIENCE_MS, sourceEnd)
}

/**
 * Before Kafka 2.4, Metadata can list too low a leader epoch after a reassignment (KAFKA-9212). A fetch without an
 * epoch could miss an election, so the route tries the next epochs instead.
 */
export async function checkError(led: LedPartition, route: Route, errorCode: number): Promise<void> {
  const lastEpoch = epochBefore(led.record.sourceEpochs, led.position)
  if (errorCode === ErrorCode.UNKNOWN_LEADER_EPOCH && route.listedEpoch < lastEpoch)
    return led.suspect(
      'recreated',
      `The leader epoch in the source has gone back from ${lastEpoch} to ${route.listedEpoch}`,
      PATIENCE_MS,
    )
  const mayBeUnlisted =
    route.topicId === ZERO_UUID && route.leaderEpoch < Math.max(route.listedEpoch, lastEpoch) + UNLISTED_EPOCHS_MAX
  if (errorCode !== ErrorCode.FENCED_LEADER_EPOCH || !mayBeUnlisted) return failWith(led, errorCode)
  route.leaderEpoch++
  route.check = firstCheck(led)
  route.emptySinceMs = null
}

export async function checkRange(led: LedPartition, route: Route, source: Source): Promise<void> {
  const { client } = source
  const [[startOffset = 0], [endOffset = 0]] = await Promise.all([
    offsetsAt(client, [led.view.topicPartition], OffsetTime.EARLIEST),
    offsetsAt(client, [led.view.topicPartition], OffsetTime.LATEST),
  ])
  if (!led.isCopying) return
  if (startOffset > led.position) return expired(led, startOffset, endOffset)
  if (endOffset < led.position) return stopShorter(led, route, source, endOffset)
  if (startOffset > led.fetchOffset) route.check = 'passed'
  else failWith(led, ErrorCode.OFFSET_OUT_OF_RANGE)
}

/** OffsetForLeaderEpoch and ListOffsets have no topic ID, so the shorter log can belong to a new topic. */
async function stopShorter(led: LedPartition, route: Route, { client }: Source, offset: number): Promise<void> {
  const request = { topics: [{ name: led.topic.name }], allowAutoTopicCreation: false }
  const { topics } = await client.toBroker(route.brokerId, 'Metadata', request)
  if (!led.isCopying) return
  if (topics.some(({ topicId }) => isRecreated(led.topic, topicId))) failWith(led, ErrorCode.INCONSISTENT_TOPIC_ID)
  else await stopTruncated(led, offset)
}

/**
 * A first copy would delete these records too, and equals a copy that began later. Kafka Streams deletes the records of
 * a repartition topic as soon as it has processed them. Otherwise, readers of this cluster can miss the records.
 */
export async function expired(led: LedPartition, startOffset: number, endOffset: number): Promise<void> {
  const { position, topic, ports } = led
  // A failover counts the missing records up to this end.
  if (endOffset > position)
    led.lag.observe({ timeMs: ports.calendar.wallMs(), endOffset, confirmedMs: null }, led.view.highWatermark)
  const message = `The source deleted offsets ${position} to ${startOffset - 1} before they were copied`
  if (!led.proof.isFirstCopy && !topic.name.endsWith('-repartition')) return led.stop('expired', message, startOffset)
  ports.logger.info(
    { event: 'link-start-moved', partition: led.name, startOffset },
    `${message}, so linked partition ${led.name} starts at offset ${startOffset}`,
  )
  await led.update({ kind: 'restart', startOffset })
}

export function stopTruncated(led: LedPartition, offset: number): Promise<void> {
  const cause = led.topic.sourceTopicId === ZERO_UUID ? 'a recreated topic' : 'a reversal'
  return led.stop(
    'truncated',
    `The source no longer has the records that were copied at offsets ${offset} to ${led.position - 1}. An unclean leader election, a restore (which changes the leader epochs of all records), a corrupt batch header on its leader or ${cause} can cause this`,
    offset,
  )
}

function failWith(led: LedPartition, errorCode: number): void {
  led.fail(PROBLEMS[errorCode] ?? `The source returned an error: ${new BrokerError(errorCode).message}`)
}
