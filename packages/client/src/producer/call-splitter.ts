/**
 * A broker writes a batch atomically, so the records of one call and partition stay in one batch if possible. A call
 * that is too large for a request or for its topic is split, unless the broker would reject one of the later parts.
 */
import { BATCH_HEADER_BYTES, buildBatch, ConfigResourceType, ErrorCode } from '@kavka/protocol'
import type { CompressionCodec, RecordToWrite } from '@kavka/protocol'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { BrokerError } from '../errors.ts'
import type { PartitionQueue } from './partition-queue.ts'
import { recordBytes } from './record-batch.ts'
import type { RecordBatch } from './record-batch.ts'
import { partitionOverheadBytes } from './request-size.ts'

/** The default `max.message.bytes` of brokers. */
const DEFAULT_LIMIT_BYTES = 1_048_588
/** The default `message.timestamp.after.max.ms` of brokers. */
const DEFAULT_AHEAD_MS_MAX = 3_600_000
const NO_TIMESTAMP = -1

type TopicSettings = ReadonlyMap<string, string | null>

export class CallSplitter {
  readonly #client: KafkaClient
  readonly #requestRoomBytes: number

  constructor(client: KafkaClient, requestRoomBytes: number) {
    this.#client = client
    this.#requestRoomBytes = requestRoomBytes
  }

  /** Keeps, splits or fails the first waiting batch. The queue sends nothing in the meantime. Never rejects. */
  async check(queue: PartitionQueue): Promise<void> {
    const batch = queue.waiting[0]!
    const wasRejected = batch.size === 'rejected'
    batch.size = 'checking'
    try {
      const records = batch.records()
      const starts = await this.#plan(queue.partition.topic, batch, records, wasRejected)
      batch.call ??= { records, writtenCount: 0, failure: null }
      queue.replace(batch, batch.split(starts))
    } catch (error) {
      for (const failed of queue.takeExpired((one) => one === batch)) failed.fail(error as Error)
    }
  }

  /** Returns the index of the first record of each part. */
  async #plan(
    topic: string,
    batch: RecordBatch,
    records: readonly RecordToWrite[],
    wasRejected: boolean,
  ): Promise<readonly number[]> {
    const { call } = batch
    const { compression } = batch.options!
    const roomBytes = this.#requestRoomBytes - partitionOverheadBytes(topic)
    const wholeBytes = encodedBytes(records, compression)
    if (!wasRejected && wholeBytes <= roomBytes) return [0]
    const starts = wasRejected ? [0, Math.ceil(records.length / 2)] : startsOf(records, roomBytes)
    if (call !== null && call.writtenCount > 0) return starts

    // Usually the first part tests the whole call: a broker that accepts it also accepts each later record.
    const first = records.slice(0, starts[1])
    const later = (call?.records ?? records).slice(first.length)
    const largerBytes = largestAbove(encodedBytes(first, compression), later, compression)
    const lacksLaterKey = !first.some(lacksKey) && later.some(lacksKey)
    const otherTimestamps = timestampsBeyond(first, later)
    if (largerBytes === 0 && !lacksLaterKey && otherTimestamps.length === 0) return starts

    const settings = await this.#settingsOf(topic)
    if (lacksLaterKey && settings.get('cleanup.policy')?.includes('compact') === true)
      throw new BrokerError(ErrorCode.INVALID_RECORD, `Compacted topic ${topic} cannot accept a record without a key`)
    const limit = settings.get('max.message.bytes') ?? null
    const assumedBytes = wasRejected && wholeBytes <= DEFAULT_LIMIT_BYTES ? 0 : DEFAULT_LIMIT_BYTES
    const isTooLarge = largerBytes > Number(limit ?? assumedBytes)
    const nowMs = this.#client.scheduler.wallMs()
    const invalid = otherTimestamps.find((timestamp) => !acceptsTimestamp(settings, timestamp - nowMs))
    if (!isTooLarge && invalid === undefined) return starts
    // The defaults are only a guess, so the broker decides about the whole call.
    if (limit === null && !wasRejected) return [0]
    if (invalid !== undefined)
      throw new BrokerError(
        ErrorCode.INVALID_TIMESTAMP,
        `Timestamp ${invalid} is out of range for topic ${topic}: see message.timestamp.before.max.ms and message.timestamp.after.max.ms`,
      )
    const problem = limit === null ? `A batch of ${wholeBytes} bytes` : `A record of ${largerBytes} bytes`
    throw new BrokerError(ErrorCode.MESSAGE_TOO_LARGE, `${problem} is larger than max.message.bytes of topic ${topic}`)
  }

  /** Empty if the lookup fails, because a producer may lack the DescribeConfigs permission. */
  async #settingsOf(topic: string): Promise<TopicSettings> {
    const resources = [{ resourceType: ConfigResourceType.TOPIC, resourceName: topic, configurationKeys: null }]
    const response = await this.#client.toAnyBroker('DescribeConfigs', { resources }).catch(() => null)
    return new Map(response?.results[0]?.configs.map(({ name, value }) => [name, value]))
  }
}

/** Kafka before 3.6 has one limit for both directions. */
function acceptsTimestamp(settings: TopicSettings, aheadMs: number): boolean {
  if (settings.get('message.timestamp.type') === 'LogAppendTime') return true
  const limit =
    settings.get(aheadMs > 0 ? 'message.timestamp.after.max.ms' : 'message.timestamp.before.max.ms') ??
    settings.get('message.timestamp.difference.max.ms')
  return Math.abs(aheadMs) <= Number(limit ?? (aheadMs > 0 ? DEFAULT_AHEAD_MS_MAX : Infinity))
}

/** The timestamps of `later` that are outside the range of those of `first`. */
function timestampsBeyond(first: readonly RecordToWrite[], later: readonly RecordToWrite[]): number[] {
  const timestampsOf = (records: readonly RecordToWrite[]): number[] =>
    records.map(({ timestamp }) => timestamp).filter((timestamp) => timestamp !== NO_TIMESTAMP)
  let [min, max] = [Infinity, -Infinity]
  for (const timestamp of timestampsOf(first)) [min, max] = [Math.min(min, timestamp), Math.max(max, timestamp)]
  return timestampsOf(later).filter((timestamp) => timestamp < min || timestamp > max)
}

function lacksKey({ key }: RecordToWrite): boolean {
  return key === null
}

function encodedBytes(records: readonly RecordToWrite[], compression: CompressionCodec): number {
  return buildBatch(records, { compression }).length
}

/** The size of the largest record as a batch of its own, or 0 if none exceeds `bytesMin`. */
function largestAbove(bytesMin: number, records: readonly RecordToWrite[], compression: CompressionCodec): number {
  let largest = bytesMin
  for (const record of records)
    if (BATCH_HEADER_BYTES + recordBytes(record) > largest)
      largest = Math.max(largest, encodedBytes([record], compression))
  return largest > bytesMin ? largest : 0
}

function startsOf(records: readonly RecordToWrite[], bytesMax: number): number[] {
  const starts: number[] = []
  let bytes = Infinity
  for (const [index, record] of records.entries()) {
    bytes += recordBytes(record)
    if (bytes <= bytesMax) continue
    starts.push(index)
    bytes = BATCH_HEADER_BYTES + recordBytes(record)
  }
  return starts
}
