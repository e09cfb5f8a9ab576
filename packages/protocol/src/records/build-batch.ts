import { assert } from '@kavka/kernel'
import { sealBatchCrc } from './batch-crc.ts'
import { writeBatchHeader } from './batch-header.ts'
import {
  BATCH_HEADER_BYTES,
  CONTROL_BIT,
  DELETE_HORIZON_BIT,
  LOG_APPEND_TIME_BIT,
  LOG_OVERHEAD_BYTES,
  TRANSACTIONAL_BIT,
} from './batch-layout.ts'
import { codecId } from './compression/codec.ts'
import type { CompressionCodec } from './compression/codec.ts'
import { compress } from './compression/compression.ts'
import { NO_HEADERS } from './record.ts'
import type { RecordHeader } from './record.ts'
import { putVarint, putVarlong, varintBytes, varlongBytes } from './varint.ts'

const NO_TIMESTAMP = -1
const NO_HEADER_BYTES = Buffer.alloc(BATCH_HEADER_BYTES)

/** A record to write. Offsets are consecutive unless `offsetDelta` is set, as it is after compaction. */
export interface RecordToWrite {
  readonly offsetDelta?: number
  readonly timestamp: number
  /** Replaces a `timestamp` that is rounded. */
  readonly exactTimestamp?: bigint
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers?: readonly RecordHeader[]
}

/** Batch header options. The defaults describe an uncompressed batch from a non-idempotent producer. */
export interface BatchOptions {
  readonly baseOffset?: number
  readonly partitionLeaderEpoch?: number
  readonly compression?: CompressionCodec
  readonly compressionLevel?: number | undefined
  /** If set, the batch uses LogAppendTime and all its records have this timestamp. */
  readonly logAppendTime?: number
  readonly producerId?: number
  readonly producerEpoch?: number
  readonly baseSequence?: number
  readonly transactional?: boolean
  readonly control?: boolean
  /** The time after which tombstones and markers in the batch may be removed (KIP-534). Replaces the base timestamp. */
  readonly deleteHorizonMs?: number
  /** The original last offset delta, if compaction has removed the last records of the batch. */
  readonly lastOffsetDelta?: number
  /** Set for a batch that compaction has emptied. Defaults to the largest record timestamp. */
  readonly maxTimestamp?: number
}

/** Builds a complete magic v2 batch, including its checksum. */
export function buildBatch(records: readonly RecordToWrite[], options: BatchOptions = {}): Buffer {
  assert(records.length > 0 || options.lastOffsetDelta !== undefined, 'an empty batch needs its last offset delta')
  const baseTimestamp = options.deleteHorizonMs ?? baseTimestampOf(records[0])
  const summary = {
    recordCount: records.length,
    lastOffsetDelta: deltaOf(records, records.length - 1),
    baseTimestamp,
    maxTimestamp: maxTimestampOf(records),
  }
  return finishBatch(plainBatch(records, baseTimestamp), summary, options)
}

/** The fields of a batch header that follow from the records. */
interface RecordsSummary {
  readonly recordCount: number
  readonly lastOffsetDelta: number
  readonly baseTimestamp: number
  readonly maxTimestamp: number
}

/** Compresses the records and writes the header. `plain` has room for the header before its records. */
export function finishBatch(plain: Buffer, summary: RecordsSummary, options: BatchOptions): Buffer {
  const { compression = 'none', compressionLevel } = options
  const batch =
    compression === 'none'
      ? plain
      : Buffer.concat([NO_HEADER_BYTES, compress(compression, plain.subarray(BATCH_HEADER_BYTES), compressionLevel)])
  writeBatchHeader(batch, 0, {
    baseOffset: options.baseOffset ?? 0,
    batchLength: batch.length - LOG_OVERHEAD_BYTES,
    partitionLeaderEpoch: options.partitionLeaderEpoch ?? -1,
    attributes: attributesOf(options),
    lastOffsetDelta: options.lastOffsetDelta ?? summary.lastOffsetDelta,
    baseTimestamp: summary.baseTimestamp,
    maxTimestamp: options.logAppendTime ?? options.maxTimestamp ?? summary.maxTimestamp,
    producerId: options.producerId ?? -1,
    producerEpoch: options.producerEpoch ?? -1,
    baseSequence: options.baseSequence ?? -1,
    recordCount: summary.recordCount,
  })
  sealBatchCrc(batch, 0)
  return batch
}

function plainBatch(records: readonly RecordToWrite[], baseTimestamp: number): Buffer {
  const bodies = records.map((record, index) =>
    bodyBytes(record, deltaOf(records, index), timestampDeltaOf(record, baseTimestamp)),
  )
  const size = bodies.reduce((sum, bytes) => sum + bytes + varintBytes(bytes), BATCH_HEADER_BYTES)
  const batch = Buffer.allocUnsafe(size)
  let at = BATCH_HEADER_BYTES
  for (const [index, record] of records.entries()) {
    at = putVarint(batch, at, bodies[index]!)
    at = putRecord(batch, at, record, deltaOf(records, index), timestampDeltaOf(record, baseTimestamp))
  }
  assert(at === size, 'records do not have their computed size', { at, size })
  return batch
}

function attributesOf(options: BatchOptions): number {
  return (
    codecId(options.compression ?? 'none') |
    (options.logAppendTime === undefined ? 0 : LOG_APPEND_TIME_BIT) |
    (options.transactional === true ? TRANSACTIONAL_BIT : 0) |
    (options.control === true ? CONTROL_BIT : 0) |
    (options.deleteHorizonMs === undefined ? 0 : DELETE_HORIZON_BIT)
  )
}

function deltaOf(records: readonly RecordToWrite[], index: number): number {
  return records[index]?.offsetDelta ?? index
}

/** A rounded base would shift the timestamps of the other records. */
function baseTimestampOf(first: RecordToWrite | undefined): number {
  return first?.exactTimestamp === undefined ? (first?.timestamp ?? NO_TIMESTAMP) : 0
}

function timestampDeltaOf({ timestamp, exactTimestamp }: RecordToWrite, base: number): number | bigint {
  return exactTimestamp === undefined ? timestamp - base : BigInt.asIntN(64, exactTimestamp - BigInt(base))
}

function maxTimestampOf(records: readonly RecordToWrite[]): number {
  return records.reduce((max, record) => Math.max(max, record.timestamp), NO_TIMESTAMP)
}

/** Returns the size of a record, excluding its length prefix. */
function bodyBytes(record: RecordToWrite, offsetDelta: number, timestampDelta: number | bigint): number {
  const { key, value, headers = NO_HEADERS } = record
  const prefixBytes = 1 + varlongBytes(timestampDelta) + varintBytes(offsetDelta)
  return prefixBytes + sizedBytes(key) + sizedBytes(value) + headersBytes(headers)
}

export function headersBytes(headers: readonly RecordHeader[]): number {
  let bytes = varintBytes(headers.length)
  for (const header of headers) {
    const keyBytes = Buffer.byteLength(header.key)
    bytes += varintBytes(keyBytes) + keyBytes + sizedBytes(header.value)
  }
  return bytes
}

function sizedBytes(data: Buffer | null): number {
  return data === null ? 1 : varintBytes(data.length) + data.length
}

function putRecord(
  batch: Buffer,
  from: number,
  record: RecordToWrite,
  offsetDelta: number,
  timestampDelta: number | bigint,
): number {
  const { key, value, headers = NO_HEADERS } = record
  batch[from] = 0
  let at = putVarlong(batch, from + 1, timestampDelta)
  at = putVarint(batch, at, offsetDelta)
  at = putSized(batch, at, key)
  at = putSized(batch, at, value)
  return putHeaders(batch, at, headers)
}

export function putHeaders(batch: Buffer, from: number, headers: readonly RecordHeader[]): number {
  let at = putVarint(batch, from, headers.length)
  for (const header of headers) {
    at = putVarint(batch, at, Buffer.byteLength(header.key))
    at += batch.write(header.key, at)
    at = putSized(batch, at, header.value)
  }
  return at
}

function putSized(batch: Buffer, from: number, data: Buffer | null): number {
  if (data === null) return putVarint(batch, from, -1)
  const at = putVarint(batch, from, data.length)
  data.copy(batch, at)
  return at + data.length
}
