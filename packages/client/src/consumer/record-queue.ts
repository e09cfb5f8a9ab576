/** The records of one partition in a fetch response. Batches are decompressed and decoded only as records are taken. */
import {
  batchIsControl,
  batchLeaderEpoch,
  batchMagic,
  batchRecordCount,
  batchTimestampType,
  ErrorCode,
  openRecords,
  recordsOf,
  topicPartitionName,
} from '@kavka/protocol'
import type { LogRecord, RecordCursor, TimestampType, TopicPartition } from '@kavka/protocol'
import { BrokerError } from '../errors.ts'
import type { ConsumerRecord } from './consumer-record.ts'
import { corruptRecordError, fetchedBatches } from './fetched-records.ts'
import type { FetchedBatch, PartitionResponse } from './fetched-records.ts'

/** The memory that decoded records may still take. Decoding reduces it, and stops once it is used up. */
export interface DecodeLimit {
  bytesLeft: number
  /** A record that needs more memory fails with MESSAGE_TOO_LARGE. */
  readonly recordBytesMax?: number
}

/** The limit of a poll or a read, unless the caller has its own. */
export const DECODED_BYTES_MAX = 16 * 1024 * 1024
/** Keys and values of a larger batch are copied, so that a few records do not keep the whole batch in memory. */
export const LARGE_BATCH_BYTES = 2 * 1024 * 1024
/** The heap memory of a record with two Buffer views, and of a header with one. */
const RECORD_OVERHEAD_BYTES = 320
const HEADER_OVERHEAD_BYTES = 180

/** The memory that a decoded record takes. */
export function memoryOf({ key, value, headers }: Pick<ConsumerRecord, 'key' | 'value' | 'headers'>): number {
  let bytes = RECORD_OVERHEAD_BYTES + (key?.length ?? 0) + (value?.length ?? 0)
  for (const header of headers) bytes += HEADER_OVERHEAD_BYTES + header.key.length + (header.value?.length ?? 0)
  return bytes
}

/** A copy that does not refer to the buffer of the record's batch. */
export function detached(record: ConsumerRecord): ConsumerRecord {
  const copy = (bytes: Buffer | null): Buffer | null => bytes && Buffer.from(bytes)
  const headers =
    record.headers.length === 0 ? record.headers : record.headers.map(({ key, value }) => ({ key, value: copy(value) }))
  return { ...record, key: copy(record.key), value: copy(record.value), headers }
}

interface OpenBatch {
  /** The message formats before version 2 have no cursor. Their next record is last. */
  readonly records: RecordCursor | LogRecord[]
  readonly timestampType: TimestampType
  readonly leaderEpoch: number
  readonly decompressedBytes: number
}

export class RecordQueue {
  /** The next fetch offset, after all batches. */
  readonly nextOffset: number
  /** All batches, including markers and aborted transactions. */
  readonly batches: readonly FetchedBatch[]
  /** The records before this offset have been taken. */
  position: number
  /** The records that are left. An estimate until it is 0, because the first batch can start before the offset. */
  count = 0
  /** The size of all batches that have been decompressed. */
  decompressedBytes = 0
  readonly #partition: TopicPartition
  readonly #fetchedBytes: number
  /** The next batch is last. */
  readonly #unopened: Buffer[] = []
  #open: OpenBatch | null = null
  /** The part of `count` that belongs to the open batch. */
  #openCount = 0

  /** Throws if a batch has a wrong checksum. */
  constructor(partition: TopicPartition, response: PartitionResponse, fetchOffset: number) {
    const { batches, nextOffset } = fetchedBatches(partition, response, fetchOffset)
    this.#partition = partition
    this.#fetchedBytes = response.records?.length ?? 0
    this.batches = batches
    this.nextOffset = nextOffset
    for (const { bytes, lastOffset, isAborted } of batches.toReversed()) {
      const isControl = batchMagic(bytes, 0) === 2 && batchIsControl(bytes, 0)
      if (isControl || isAborted || lastOffset < fetchOffset || countOf(bytes) === 0) continue
      this.#unopened.push(bytes)
      this.count += countOf(bytes)
    }
    this.position = this.count === 0 ? nextOffset : fetchOffset
  }

  /** The size of the decompressed batch whose records are being taken. */
  get openBytes(): number {
    return this.#open?.decompressedBytes ?? 0
  }

  get retainedBytes(): number {
    return this.#fetchedBytes + this.openBytes
  }

  /**
   * Appends records until `records` has `lengthMax` of them or the limit is used up. Throws at an invalid record, and
   * the queue is then unusable. The records before it have been appended.
   */
  takeInto(records: ConsumerRecord[], lengthMax: number, limit: DecodeLimit): void {
    while (this.count > 0 && records.length < lengthMax && limit.bytesLeft > 0) {
      const open = (this.#open ??= this.#openNext())
      const left = Array.isArray(open.records)
        ? this.#takeLegacy(open, open.records, records, limit)
        : this.#takeFrom(open, open.records, records, lengthMax, limit)
      this.count += left - this.#openCount
      this.#openCount = left
      if (left === 0) this.#open = null
    }
    if (this.count === 0) this.position = this.nextOffset
  }

  #openNext(): OpenBatch {
    const bytes = this.#unopened.pop()!
    const isLegacy = batchMagic(bytes, 0) < 2
    const read = isLegacy ? recordsOf(bytes, 0) : openRecords(bytes, 0)
    if (!read.ok) throw corruptRecordError(this.#partition, this.position, read.error.message)
    const { value } = read
    const decompressedBytes =
      'bytes' in value
        ? value.bytes === bytes
          ? 0
          : value.bytes.length
        : value.reduce((sum, record) => sum + memoryOf(record), 0)
    this.decompressedBytes += decompressedBytes
    this.#openCount = countOf(bytes)
    return {
      records: 'bytes' in value ? value : value.toReversed(),
      timestampType: batchTimestampType(bytes, 0),
      leaderEpoch: isLegacy ? -1 : batchLeaderEpoch(bytes, 0),
      decompressedBytes,
    }
  }

  /** Returns the number of records that are left in the batch. */
  #takeFrom(
    { timestampType, leaderEpoch, decompressedBytes }: OpenBatch,
    cursor: RecordCursor,
    records: ConsumerRecord[],
    lengthMax: number,
    limit: DecodeLimit,
  ): number {
    const { topic, partition } = this.#partition
    const { recordBytesMax = Infinity } = limit
    let left = this.#openCount
    for (; records.length < lengthMax && limit.bytesLeft > 0 && cursor.next(); left--) {
      const { offset } = cursor
      if (offset < this.position) continue
      const bytes = RECORD_OVERHEAD_BYTES + cursor.sizeBytes + cursor.headerCount * HEADER_OVERHEAD_BYTES
      if (bytes > recordBytesMax) throw tooLargeError(this.#partition, offset, bytes, recordBytesMax)
      const record = {
        topic,
        partition,
        offset,
        timestamp: cursor.timestamp,
        timestampType,
        leaderEpoch,
        key: cursor.key(),
        value: cursor.value(),
        headers: cursor.headers(),
      }
      records.push(decompressedBytes > LARGE_BATCH_BYTES && 2 * bytes < decompressedBytes ? detached(record) : record)
      limit.bytesLeft -= bytes
      this.position = offset + 1
    }
    // The step after the last record checks that the batch ends there.
    if (left === 0) cursor.next()
    if (cursor.fault !== null) throw corruptRecordError(this.#partition, this.position, cursor.fault.message)
    return left
  }

  #takeLegacy(
    { timestampType, leaderEpoch }: OpenBatch,
    left: LogRecord[],
    records: ConsumerRecord[],
    limit: DecodeLimit,
  ): number {
    const next = left.pop()
    if (next === undefined || next.offset < this.position) return left.length
    const { topic, partition } = this.#partition
    const { offset, timestamp, key, value, headers } = next
    records.push({ topic, partition, offset, timestamp, timestampType, leaderEpoch, key, value, headers })
    limit.bytesLeft -= memoryOf(next)
    this.position = offset + 1
    return left.length
  }
}

/** A negative count is invalid. It counts as 1, so that the batch is opened and the fault is reported. */
function countOf(batch: Buffer): number {
  const count = batchMagic(batch, 0) < 2 ? 1 : batchRecordCount(batch, 0)
  return count < 0 ? 1 : count
}

function tooLargeError(partition: TopicPartition, offset: number, bytes: number, bytesMax: number): BrokerError {
  return new BrokerError(
    ErrorCode.MESSAGE_TOO_LARGE,
    `Failed to read offset ${offset} of ${topicPartitionName(partition)}: the record needs ${bytes} bytes of memory, and the limit is ${bytesMax}. Read it with a Kafka client`,
  )
}

/** Decodes the first records of a response. `nextOffset` follows the last of them if the limit was reached. */
export function readFetched(
  partition: TopicPartition,
  response: PartitionResponse,
  fetchOffset: number,
): FetchedRecords {
  const queue = new RecordQueue(partition, response, fetchOffset)
  const records: ConsumerRecord[] = []
  queue.takeInto(records, Infinity, { bytesLeft: DECODED_BYTES_MAX })
  return { records, nextOffset: queue.position }
}

export interface FetchedRecords {
  readonly records: readonly ConsumerRecord[]
  /** The next fetch offset. */
  readonly nextOffset: number
}
