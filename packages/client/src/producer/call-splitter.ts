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
      const starts = await this.#plan(queue.partition.topic, batch, wasRejected)
      batch.call ??= { records: batch.records, writtenCount: 0, failure: null }
      queue.replace(batch, batch.split(starts))
    } catch (error) {
      for (const failed of queue.takeExpired((one) => one === batch)) failed.fail(error as Error)
    }
  }

  /** Returns the index of the first record of each part. */
  async #plan(topic: string, batch: RecordBatch, wasRejected: boolean): Promise<readonly number[]> {
    const { records, call } = batch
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
    if (largerBytes === 0 && !lacksLaterKey) return starts

    const settings = await this.#settingsOf(topic)
    if (lacksLaterKey && settings.get('cleanup.policy')?.includes('compact') === true)
      throw new BrokerError(ErrorCode.INVALID_RECORD, `Compacted topic ${topic} cannot accept a record without a key`)
    const limit = settings.get('max.message.bytes') ?? null
    const assumedBytes = wasRejected && wholeBytes <= DEFAULT_LIMIT_BYTES ? 0 : DEFAULT_LIMIT_BYTES
    if (largerBytes <= Number(limit ?? assumedBytes)) return starts
    if (limit === null && !wasRejected) return [0]
    const problem = limit === null ? `A batch of ${wholeBytes} bytes` : `A record of ${largerBytes} bytes`
    throw new BrokerError(ErrorCode.MESSAGE_TOO_LARGE, `${problem} is larger than max.message.bytes of topic ${topic}`)
  }

  /** Empty if the lookup fails, because a producer may lack the DescribeConfigs permission. */
  async #settingsOf(topic: string): Promise<ReadonlyMap<string, string | null>> {
    const configurationKeys = ['max.message.bytes', 'cleanup.policy']
    const resources = [{ resourceType: ConfigResourceType.TOPIC, resourceName: topic, configurationKeys }]
    const response = await this.#client.toAnyBroker('DescribeConfigs', { resources }).catch(() => null)
    return new Map(response?.results[0]?.configs.map(({ name, value }) => [name, value]))
  }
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
