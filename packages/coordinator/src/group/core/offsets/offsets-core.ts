import type { MetadataImage } from '@kavka/controller'
import { ErrorCode, ZERO_UUID } from '@kavka/protocol'
import { coordinatorErrorOf } from '../../../runtime/append-errors.ts'
import type {
  AppendPayload,
  CoordinatorRecord,
  Correlation,
  EffectOutbox,
  Now,
} from '../../../runtime/coordinator-core.ts'
import { committedOffset } from './committed-offsets.ts'
import type { GroupOffsets } from './committed-offsets.ts'
import type {
  CommittedTopic,
  FetchedOffset,
  OffsetCommitResult,
  OffsetDeleteResult,
  OffsetDeleteInput,
  OffsetFetchResult,
  OffsetFetchInput,
} from '../../group-coordinator-api.ts'
import type { StoredOffset } from '../group-records.ts'
import { offsetRecord, offsetTombstone } from '../group-records.ts'
import type { GroupTable } from '../group-table.ts'
import { isTrashedName } from './trashed-names.ts'
import { homeOf, isUnstable, visibleOffset } from './trashed-offsets.ts'

/** A validated offset, ready to be written. */
export interface OffsetWrite {
  readonly topic: string
  readonly partition: number
  readonly stored: StoredOffset
}

interface CommitTimes {
  readonly commitTimestampMs: number
  readonly expireTimestampMs: number
}

/** The offsets that a commit writes, and the response to send once they are committed. */
export interface CommitPlan {
  readonly writes: readonly OffsetWrite[]
  readonly answer: OffsetCommitResult
}

export interface CommitLimits {
  readonly metadataLengthMax: number
  /** Returns an error code for the whole topic, or NONE. */
  topicErrorOf(topic: CommittedTopic): number
}

/** Rejects deleted topics and metadata that is too long (in characters, as in Kafka). All other offsets are written. */
export function planCommit(topics: readonly CommittedTopic[], limits: CommitLimits, times: CommitTimes): CommitPlan {
  const writes: OffsetWrite[] = []
  const answered = topics.map((topic) => {
    const topicError = limits.topicErrorOf(topic)
    const partitions = topic.partitions.map((partition) => {
      const { partitionIndex } = partition
      const isTooLong = (partition.committedMetadata?.length ?? 0) > limits.metadataLengthMax
      const errorCode = topicError === ErrorCode.NONE && isTooLong ? ErrorCode.OFFSET_METADATA_TOO_LARGE : topicError
      if (errorCode === ErrorCode.NONE) writes.push(writeOf(topic, partition, times))
      return { partitionIndex, errorCode }
    })
    return { name: topic.name, topicId: topic.topicId, partitions }
  })
  return { writes, answer: { topics: answered } }
}

function writeOf(
  { name, topicId }: CommittedTopic,
  partition: CommittedTopic['partitions'][number],
  times: CommitTimes,
): OffsetWrite {
  return {
    topic: name,
    partition: partition.partitionIndex,
    stored: {
      offset: partition.committedOffset,
      leaderEpoch: partition.committedLeaderEpoch,
      metadata: partition.committedMetadata ?? '',
      topicId,
      ...times,
    },
  }
}

/** The same error for every partition of a commit. */
export function commitRefused(topics: readonly CommittedTopic[], errorCode: number): OffsetCommitResult {
  return {
    topics: topics.map(({ name, topicId, partitions }) => ({
      name,
      topicId,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
    })),
  }
}

/** When a commit's offsets take effect: as soon as their records are committed, or with the transaction marker. */
export type CommitTarget =
  | { readonly kind: 'plain' }
  | { readonly kind: 'transactional'; readonly producerId: number; readonly producerEpoch: number }

export interface Commit {
  readonly groupId: string
  readonly correlation: Correlation<OffsetCommitResult>
  readonly plan: CommitPlan
  readonly target: CommitTarget
}

/**
 * Writes an offset commit. When the records are committed, the group is looked up again, so that the state matches a
 * replay of the log. This lookup may create a simple group.
 */
export function appendCommit(outbox: EffectOutbox, commit: Commit, table: GroupTable): void {
  const { groupId, correlation, plan } = commit
  if (plan.writes.length === 0) {
    outbox.reply(correlation, plan.answer)
    return
  }
  const inFlight = table.offsetsToWrite(groupId)
  for (const { topic, partition } of plan.writes) inFlight.startCommit(topic, partition)
  function arrived(): void {
    for (const { topic, partition } of plan.writes) inFlight.endCommit(topic, partition)
    table.forgetUnusedOffsets(groupId)
  }
  outbox.append({
    payload: payloadOf(commit),
    committed: (_now, firstOffset) => {
      applyCommit(table, commit, firstOffset)
      arrived()
      outbox.reply(correlation, plan.answer)
    },
    failed: (errorCode) => {
      arrived()
      outbox.reply(correlation, refusedPlan(plan, coordinatorErrorOf(errorCode)))
    },
    timedOut: () => {
      outbox.reply(correlation, refusedPlan(plan, ErrorCode.COORDINATOR_NOT_AVAILABLE))
    },
  })
}

function payloadOf({ groupId, plan, target }: Commit): AppendPayload {
  const records = plan.writes.map(({ topic, partition, stored }) => offsetRecord(groupId, topic, partition, stored))
  if (target.kind === 'plain') return { kind: 'records', records }
  return { kind: 'transactional', producerId: target.producerId, producerEpoch: target.producerEpoch, records }
}

function applyCommit(table: GroupTable, { groupId, plan, target }: Commit, firstOffset: number): void {
  plan.writes.forEach(({ topic, partition, stored }, index) => {
    const committed = committedOffset(stored, firstOffset + index)
    if (target.kind === 'plain') table.putOffset(groupId, topic, partition, committed)
    else table.putPendingOffset(target.producerId, { groupId, topic, partition }, committed)
  })
}

/** A partition that already has an error keeps that error. */
function refusedPlan(plan: CommitPlan, errorCode: number): OffsetCommitResult {
  return {
    topics: plan.answer.topics.map((topic) => ({
      ...topic,
      partitions: topic.partitions.map((partition) =>
        partition.errorCode === ErrorCode.NONE ? { ...partition, errorCode } : partition,
      ),
    })),
  }
}

/**
 * Returns a group's committed offsets. `offsets` is null for an unknown group, which is not an error (KIP-98 clients
 * rely on this).
 */
export function offsetsOf(
  offsets: GroupOffsets | null,
  request: OffsetFetchInput,
  image: MetadataImage,
): OffsetFetchResult {
  const { stability } = request
  if (request.topics === null)
    return { errorCode: ErrorCode.NONE, topics: offsets === null ? [] : allOffsets(offsets, stability, image) }
  return {
    errorCode: ErrorCode.NONE,
    topics: request.topics.map(({ name, topicId, partitionIndexes }) => ({
      name,
      topicId,
      partitions: partitionIndexes.map((partitionIndex) =>
        fetchedOffset(offsets, name, partitionIndex, topicId, { stability, image }),
      ),
    })),
  }
}

/** Omits offsets of a deleted topic whose name has been reused. */
function allOffsets(
  offsets: GroupOffsets,
  stability: OffsetFetchInput['stability'],
  image: MetadataImage,
): OffsetFetchResult['topics'] {
  const visible = new Map<string, Set<number>>()
  for (const [stored, partition, { topicId: committedId }] of offsets.entries()) {
    const name = homeOf(image, committedId) ?? stored
    const committed = isTrashedName(name) ? null : visibleOffset(offsets, name, partition, image)
    if (committed === null || isOtherTopic(committed.topicId, image.topics.byName.get(name)?.id ?? ZERO_UUID)) continue
    visible.getOrInsertComputed(name, () => new Set()).add(partition)
  }
  return Array.from(visible, ([name, partitions]) => ({
    name,
    topicId: ZERO_UUID,
    partitions: Array.from(partitions, (partition) =>
      fetchedOffset(offsets, name, partition, ZERO_UUID, { stability, image }),
    ),
  }))
}

function fetchedOffset(
  offsets: GroupOffsets | null,
  topic: string,
  partitionIndex: number,
  topicId: string,
  { stability, image }: { readonly stability: OffsetFetchInput['stability']; readonly image: MetadataImage },
): FetchedOffset {
  const unstable = stability === 'stable-only' && offsets !== null && isUnstable(offsets, topic, partitionIndex, image)
  if (unstable) return { ...nothingCommitted(partitionIndex), errorCode: ErrorCode.UNSTABLE_OFFSET_COMMIT }
  const committed = offsets && visibleOffset(offsets, topic, partitionIndex, image)
  if (committed === null || isOtherTopic(committed.topicId, topicId)) return nothingCommitted(partitionIndex)
  return {
    partitionIndex,
    committedOffset: committed.offset,
    committedLeaderEpoch: committed.leaderEpoch,
    metadata: committed.metadata,
    errorCode: ErrorCode.NONE,
  }
}

/** Whether both IDs are known and differ, which means that the topic was recreated. */
function isOtherTopic(committedId: string, requestedId: string): boolean {
  return committedId !== ZERO_UUID && requestedId !== ZERO_UUID && committedId !== requestedId
}

function nothingCommitted(partitionIndex: number): FetchedOffset {
  return { partitionIndex, committedOffset: -1, committedLeaderEpoch: -1, metadata: '', errorCode: ErrorCode.NONE }
}

export interface DeletePlan {
  readonly deleted: readonly (readonly [topic: string, partition: number])[]
  readonly answer: OffsetDeleteResult
}

/** Offsets of subscribed topics are not deleted. Deleting a missing offset is not an error. */
export function planOffsetDelete(
  request: OffsetDeleteInput,
  offsets: GroupOffsets,
  isReading: (topic: string) => boolean,
): DeletePlan {
  const deleted: (readonly [string, number])[] = []
  const topics = request.topics.map(({ name, partitions }) => {
    const errorCode = isReading(name) ? ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC : ErrorCode.NONE
    for (const { partitionIndex } of partitions) {
      if (errorCode === ErrorCode.NONE && offsets.knows(name, partitionIndex)) deleted.push([name, partitionIndex])
    }
    return { name, partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })) }
  })
  return { deleted, answer: { errorCode: ErrorCode.NONE, topics } }
}

export function tombstonesOf(
  groupId: string,
  partitions: Iterable<readonly [topic: string, partition: number]>,
): CoordinatorRecord[] {
  return Array.from(partitions, ([topic, partition]) => offsetTombstone(groupId, topic, partition))
}

/** Returns the wall-clock expiry of a commit with its own retention time, or -1 if the broker's retention applies. */
export function expireTimestampOf(retentionTimeMs: number, now: Now): number {
  return retentionTimeMs < 0 ? -1 : Math.min(now.wallMs + retentionTimeMs, Number.MAX_SAFE_INTEGER)
}
