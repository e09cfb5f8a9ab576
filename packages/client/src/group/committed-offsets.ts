/** Fetches and commits a group's offsets. */
import { ErrorCode, errorCodesIn } from '@kavka/protocol'
import type { OffsetCommitRequest, TopicPartition } from '@kavka/protocol'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { BrokerError } from '../errors.ts'

export interface CommittedOffset extends TopicPartition {
  readonly offset: number
  readonly leaderEpoch: number
  readonly metadata: string
}

/** These errors are part of a rebalance. The membership recovers from them by itself. */
export const REBALANCE_CODES: readonly unknown[] = [
  ErrorCode.REBALANCE_IN_PROGRESS,
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.FENCED_MEMBER_EPOCH,
  ErrorCode.STALE_MEMBER_EPOCH,
]

/** The last versions that use topic names and a single group. */
const FETCH_VERSION_MAX = 7
const COMMIT_VERSION_MAX = 9
/** The last version with a retention time. It has no leader epoch. */
const RETENTION_VERSION_MAX = 4

/**
 * Returns the committed offsets of the partitions, or of all partitions if null. Partitions without an offset are
 * omitted, unless `includesUnset` is true: the offset -1 can have metadata.
 */
export async function fetchCommitted(
  client: KafkaClient,
  groupId: string,
  partitions: readonly TopicPartition[] | null,
  {
    requireStable = true,
    includesUnset = false,
    ...options
  }: { readonly timeoutMs?: number; readonly requireStable?: boolean; readonly includesUnset?: boolean } = {},
): Promise<readonly CommittedOffset[]> {
  const topics =
    partitions === null
      ? null
      : Array.from(
          Map.groupBy(partitions, ({ topic }) => topic),
          ([name, ofTopic]) => ({ name, partitionIndexes: ofTopic.map(({ partition }) => partition) }),
        )
  const response = await client.toCoordinator(
    { type: 'group', key: groupId },
    'OffsetFetch',
    (version) => ({ groupId, topics, ...(version >= 7 ? { requireStable } : {}) }),
    {
      ...options,
      versionMax: FETCH_VERSION_MAX,
      errorOf: ({ errorCode, topics: responses }) => {
        const codes = responses.flatMap(({ partitions: found }) => found.map((one) => one.errorCode))
        return errorCode === ErrorCode.NONE && codes.includes(ErrorCode.UNSTABLE_OFFSET_COMMIT)
          ? ErrorCode.UNSTABLE_OFFSET_COMMIT
          : errorCode
      },
    },
  )
  return response.topics.flatMap(({ name, partitions: found }) =>
    found.flatMap((one) => {
      if (one.errorCode !== ErrorCode.NONE) throw new BrokerError(one.errorCode)
      if (one.committedOffset < 0 && !includesUnset) return []
      return [
        {
          topic: name,
          partition: one.partitionIndex,
          offset: one.committedOffset,
          leaderEpoch: one.committedLeaderEpoch,
          metadata: one.metadata ?? '',
        },
      ]
    }),
  )
}

type OffsetCommitRequestPartition = OffsetCommitRequest['topics'][number]['partitions'][number]

/**
 * The identity that is sent with an offset commit. It is a member with its generation, or a non-member if the group is
 * empty.
 */
export interface Committer {
  readonly generation: number
  readonly memberId: string
  readonly groupInstanceId: string | null
}

export const NON_MEMBER: Committer = { generation: -1, memberId: '', groupInstanceId: null }

export interface OffsetToCommit extends TopicPartition {
  readonly offset: number
  readonly leaderEpoch?: number
  readonly metadata?: string
}

/** Groups offsets in the format of commit requests. */
export function offsetsByTopic(
  offsets: readonly OffsetToCommit[],
): { readonly name: string; readonly partitions: OffsetCommitRequestPartition[] }[] {
  return Array.from(
    Map.groupBy(offsets, ({ topic }) => topic),
    ([name, ofTopic]) => ({
      name,
      partitions: ofTopic.map(({ partition, offset, leaderEpoch = -1, metadata = '' }) => ({
        partitionIndex: partition,
        committedOffset: offset,
        committedLeaderEpoch: leaderEpoch,
        committedMetadata: metadata,
      })),
    }),
  )
}

export interface CommitOptions {
  readonly timeoutMs?: number
  /** Returns the latest offset for a partition, so that a retry does not overwrite a newer commit. */
  readonly newest?: (offset: OffsetToCommit) => OffsetToCommit
  /** Ignores errors for deleted topics. */
  readonly ignoresGoneTopics?: boolean
  /** Replaces the broker's `offsets.retention.minutes` until the next commit. */
  readonly retentionMs?: number
}

/** Rejects with the first partition error. */
export async function commitOffsets(
  client: KafkaClient,
  groupId: string,
  offsets: readonly OffsetToCommit[],
  committer = NON_MEMBER,
  { newest = (offset) => offset, ignoresGoneTopics = false, retentionMs, ...options }: CommitOptions = {},
): Promise<void> {
  if (offsets.length === 0) return
  await client.toCoordinator(
    { type: 'group', key: groupId },
    'OffsetCommit',
    (version) => ({
      groupId,
      generationIdOrMemberEpoch: committer.generation,
      memberId: committer.memberId,
      topics: offsetsByTopic(offsets.map(newest)),
      ...(version >= 7 ? { groupInstanceId: committer.groupInstanceId } : {}),
      ...(retentionMs === undefined ? {} : { retentionTimeMs: retentionMs }),
    }),
    {
      ...options,
      versionMax: retentionMs === undefined ? COMMIT_VERSION_MAX : RETENTION_VERSION_MAX,
      errorOf: (response) =>
        errorCodesIn(response).find((code) => !ignoresGoneTopics || code !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) ??
        ErrorCode.NONE,
    },
  )
}
