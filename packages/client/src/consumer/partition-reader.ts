/**
 * Reads one partition at given offsets, without a group or a fetch session. Code that runs in a node reads through this
 * file, either from the partition's leader (`leaderSource`) or from the node's own replica. The REST Proxy's
 * routes that wait for new records use `Consumer` instead.
 */
import { exponentialBackoffMs } from '@kavka/kernel'
import { batchBaseOffset, ErrorCode, topicPartitionName } from '@kavka/protocol'
import type { FetchResponse, FetchResponsePartitionData, TopicPartition } from '@kavka/protocol'
import { offsetsAt, OffsetTime } from '../admin/list-offsets.ts'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { BrokerError } from '../errors.ts'
import { fetchedBatches } from './fetched-records.ts'
import type { FetchedBatches } from './fetched-records.ts'
import { readFetched, RecordQueue } from './record-queue.ts'
import type { FetchedRecords } from './record-queue.ts'

export interface ReadOptions {
  readonly isolation: 'read_uncommitted' | 'read_committed'
  /** The size limit of one fetch. The first batch is returned even if it is larger. */
  readonly bytesMax: number
}

type FetchedData = Pick<
  FetchResponsePartitionData,
  'records' | 'abortedTransactions' | 'highWatermark' | 'lastStableOffset'
>

interface Timeout {
  readonly timeoutMs?: number
}

interface Gap {
  /** The read has skipped offsets that are in range but have no batch. */
  readonly isGap?: true
}

export interface PartitionSource {
  readonly partition: TopicPartition
  /** Returns only the log start offset if `offset` is out of range. Throws a BrokerError for any other error code. */
  fetch(offset: number, options: ReadOptions): Promise<FetchedData | { readonly restartOffset: number }>
  pause(delayMs: number): Promise<void>
}

/** The last version that names topics. */
const FETCH_VERSION_MAX = 12
const FETCH_WAIT_MS = 100
const BACKOFF_MS = 5
const BACKOFF_MS_MAX = 200
const GAP_CHECK_MS = 100
const PAUSED_MS_MAX = 30_000

/**
 * Returns the next records that a consumer would receive. `nextOffset` equals `offset` only at the end of the log. If
 * `offset` is out of range, `nextOffset` is the log start offset. The result ends at 16 MiB of decoded records.
 */
export function readRecords(source: PartitionSource, offset: number, options: ReadOptions): Promise<FetchedRecords> {
  return read(source, offset, options, (data) => readFetched(source.partition, data, offset))
}

/** Like `readRecords`, but the caller decodes the records as it needs them. */
export function readRecordQueue(
  source: PartitionSource,
  offset: number,
  options: ReadOptions,
): Promise<{ readonly queue: RecordQueue; readonly nextOffset: number }> {
  return read(source, offset, options, (data) => {
    const queue = new RecordQueue(source.partition, data, offset)
    return { queue, nextOffset: queue.nextOffset }
  })
}

/** Like `readRecords`, but returns whole batches as they are stored, including markers and aborted transactions. */
export function readBatches(
  source: PartitionSource,
  offset: number,
  options: ReadOptions,
): Promise<FetchedBatches & Gap> {
  return read(source, offset, options, (data) => fetchedBatches(source.partition, data, offset))
}

/** Returns the first offsets of the aborted transactions that overlap the batch at `offset`. */
export async function abortedTransactionsAt(source: PartitionSource, offset: number): Promise<number[]> {
  const { aborted } = await read(source, offset, { isolation: 'read_committed', bytesMax: 1 }, (data) => ({
    nextOffset: fetchedBatches(source.partition, data, offset).nextOffset,
    aborted: data.abortedTransactions ?? [],
  }))
  return aborted.map(({ firstOffset }) => firstOffset)
}

/**
 * A fetch below the end of the log is empty while the broker reads from remote storage or lacks response memory. Only
 * the offsets in the response therefore show the end, and any other empty fetch is repeated.
 */
async function read<Decoded extends { readonly nextOffset: number }>(
  source: PartitionSource,
  offset: number,
  options: ReadOptions,
  decode: (data: Pick<FetchedData, 'records' | 'abortedTransactions'>) => Decoded,
): Promise<Decoded & Gap> {
  for (let attempt = 0, pausedMs = 0; ; attempt++) {
    const data = await source.fetch(offset, options)
    if ('restartOffset' in data)
      return { ...decode({ records: null, abortedTransactions: null }), nextOffset: data.restartOffset }
    const decoded = decode(data)
    if (decoded.nextOffset > offset) return decoded
    const endOffset = visibleEnd(data, options.isolation)
    if (offset >= endOffset) return { ...decoded, nextOffset: offset }
    if (pausedMs >= GAP_CHECK_MS && endOffset < data.highWatermark && (await isGap(source, offset, endOffset)))
      return { ...decoded, nextOffset: endOffset, isGap: true }
    if (pausedMs >= PAUSED_MS_MAX) throw stalledError(source.partition, offset, endOffset)
    const delayMs = exponentialBackoffMs(attempt, BACKOFF_MS, BACKOFF_MS_MAX)
    pausedMs += delayMs
    await source.pause(delayMs)
  }
}

function visibleEnd(data: FetchedData, isolation: ReadOptions['isolation']): number {
  return isolation === 'read_committed' ? data.lastStableOffset : data.highWatermark
}

/** A cluster link can copy a compacted transaction before its marker. A gap can then end at the last stable offset. */
async function isGap(source: PartitionSource, offset: number, endOffset: number): Promise<boolean> {
  const data = await source.fetch(offset, { isolation: 'read_uncommitted', bytesMax: 1 })
  const [next] = 'restartOffset' in data ? [] : fetchedBatches(source.partition, data, offset).batches
  return next !== undefined && batchBaseOffset(next.bytes, 0) >= endOffset
}

function stalledError(partition: TopicPartition, offset: number, endOffset: number): BrokerError {
  return new BrokerError(
    ErrorCode.OFFSET_NOT_AVAILABLE,
    `Failed to read ${topicPartitionName(partition)} at offset ${offset}: the log ends at ${endOffset}, but the leader returned no records for more than ${PAUSED_MS_MAX / 1_000} s. The leader or its remote storage may be overloaded; retry later`,
  )
}

/** The default message of this error code names the controller mutation quota. */
function throttledError(): BrokerError {
  return new BrokerError(
    ErrorCode.THROTTLING_QUOTA_EXCEEDED,
    "The broker has throttled the fetch. Raise the client's consumer_byte_rate quota in that cluster",
  )
}

/** Reads from whichever broker leads the partition, with the permissions and quotas of `kafka`. */
export function leaderSource(kafka: KafkaClient, partition: TopicPartition, timeout: Timeout = {}): PartitionSource {
  return replicaSource(kafka, partition, null, timeout)
}

/** Only for offsets that the leader serves. A fetch waits until the follower knows that they are committed. */
export function followerSource(
  kafka: KafkaClient,
  partition: TopicPartition,
  followerId: number,
  timeout: Timeout = {},
): PartitionSource {
  return replicaSource(kafka, partition, followerId, timeout)
}

function replicaSource(
  kafka: KafkaClient,
  { topic, partition }: TopicPartition,
  followerId: number | null,
  timeout: Timeout,
): PartitionSource {
  const target = { topic, partition }
  return {
    partition: target,
    pause: (delayMs) => kafka.pause(delayMs),
    fetch: async (fetchOffset, { isolation, bytesMax }) => {
      const request = {
        maxWaitMs: FETCH_WAIT_MS,
        minBytes: 1,
        maxBytes: bytesMax,
        isolationLevel: isolation === 'read_committed' ? 1 : 0,
        topics: [{ topic, partitions: [{ partition, fetchOffset, partitionMaxBytes: bytesMax }] }],
      }
      const options = {
        ...timeout,
        versionMax: FETCH_VERSION_MAX,
        errorOf: (response: FetchResponse): number => {
          const data = response.responses[0]?.partitions[0]
          // A throttled fetch has no partitions, and the client retries it.
          if (data === undefined && response.errorCode === ErrorCode.NONE) throw throttledError()
          if (data === undefined) return response.errorCode
          if (followerId !== null && data.errorCode === ErrorCode.NONE && fetchOffset >= visibleEnd(data, isolation))
            return ErrorCode.OFFSET_NOT_AVAILABLE
          return data.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE ? ErrorCode.NONE : data.errorCode
        },
      }
      const { responses } = await (followerId === null
        ? kafka.toLeader(target, 'Fetch', request, options)
        : kafka.toBroker(followerId, 'Fetch', request, options))
      const data = responses[0]!.partitions[0]!
      if (data.errorCode === ErrorCode.NONE) return data
      return { restartOffset: (await offsetsAt(kafka, [target], OffsetTime.EARLIEST, timeout))[0]! }
    },
  }
}
