/** Looks up offsets by timestamp, with one ListOffsets request per leader and retries after leader changes. */
import type { OffsetGap, TopicPartition } from '@kavka/protocol'
import { DEBUGGING_REPLICA_ID, ErrorCode } from '@kavka/protocol'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { BrokerError } from '../errors.ts'
import { requestFromLeaders } from './leader-requests.ts'
import type { LeaderResult } from './leader-requests.ts'

/** Kafka's special timestamps. */
export const OffsetTime = {
  LATEST: -1,
  EARLIEST: -2,
  MAX_TIMESTAMP: -3,
  EARLIEST_LOCAL: -4,
  LATEST_TIERED: -5,
  EARLIEST_PENDING_UPLOAD: -6,
} as const

export interface OffsetQuery extends TopicPartition {
  /** An `OffsetTime`, or milliseconds since the epoch to find the first record at or after that time. */
  readonly time: number
}

export interface ListedOffset {
  /** -1 if no record matches. */
  readonly offset: number
  readonly timestamp: number
  readonly leaderEpoch: number
  /** Only with `withGaps`. */
  readonly gaps?: readonly OffsetGap[]
}

export interface ListOffsetsOptions {
  readonly timeoutMs?: number
  readonly isolationLevel?: 'read_uncommitted' | 'read_committed'
  /** Makes `LATEST` the log end offset, which includes the records above the high watermark. */
  readonly isLogEnd?: boolean
  /** Also returns the offsets that a restore or a cutover has skipped. */
  readonly withGaps?: boolean
  /** Disables retries. */
  readonly isOnce?: boolean
}

/** Resolves with the results in the order of `queries`. */
export function listOffsets(
  client: KafkaClient,
  queries: readonly OffsetQuery[],
  options: ListOffsetsOptions = {},
): Promise<readonly LeaderResult<OffsetQuery, ListedOffset>[]> {
  const isolationLevel = options.isolationLevel === 'read_committed' ? 1 : 0
  return requestFromLeaders(client, queries, {
    isOnce: options.isOnce ?? false,
    ...(options.timeoutMs === undefined ? {} : { timeoutMs: options.timeoutMs }),
    ask: async (connection, topics, timeoutMs) => {
      const { topics: responses } = await connection.request(
        'ListOffsets',
        (version) => ({
          replicaId: options.isLogEnd === true ? DEBUGGING_REPLICA_ID : -1,
          ...(version >= 2 ? { isolationLevel } : {}),
          ...(options.withGaps === true ? { includeGaps: true } : {}),
          ...(version >= 10 ? { timeoutMs: Math.round(timeoutMs) } : {}),
          topics: topics.map(({ name, items }) => ({
            name,
            partitions: items.map(({ partition, time }) => ({ partitionIndex: partition, timestamp: time })),
          })),
        }),
        { timeoutMs },
      )
      return responses.flatMap(({ name, partitions }) =>
        partitions.map(({ partitionIndex, errorCode, gaps, ...rest }) => ({
          topic: name,
          partition: partitionIndex,
          errorCode,
          value: errorCode === ErrorCode.NONE ? { ...rest, ...(options.withGaps === true && { gaps }) } : null,
        })),
      )
    },
  })
}

/** One offset per partition. Rejects with the first partition's error. */
export async function offsetsAt(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  time: number,
  options: ListOffsetsOptions = {},
): Promise<readonly number[]> {
  return (await listedOffsetsAt(client, partitions, time, options)).map(({ offset }) => offset)
}

/** Like `offsetsAt`, but with all that the leaders return. */
export async function listedOffsetsAt(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  time: number,
  options: ListOffsetsOptions = {},
): Promise<readonly ListedOffset[]> {
  const queries = partitions.map(({ topic, partition }) => ({ topic, partition, time }))
  return (await listOffsets(client, queries, options)).map(({ item, value, error }) => {
    if (value !== null) return value
    if (!(error instanceof BrokerError)) throw error!
    throw new BrokerError(error.code, `Failed to list the offsets of ${item.topic}-${item.partition}: ${error.message}`)
  })
}
