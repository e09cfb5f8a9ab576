import { BATCH_HEADER_BYTES } from './batch-layout.ts'
import { finishBatch, headersBytes, putHeaders } from './build-batch.ts'
import type { BatchOptions } from './build-batch.ts'
import type { RecordHeader } from './record.ts'
import { putVarint, putVarlong, varintBytes, varlongBytes } from './varint.ts'

/** A record whose key and value are ranges of larger buffers. The range of a null key or value is ignored. */
export interface RecordRanges {
  readonly key: Buffer | null
  readonly keyStart: number
  readonly keyEnd: number
  readonly value: Buffer | null
  readonly valueStart: number
  readonly valueEnd: number
  readonly headers: readonly RecordHeader[]
}

const VARINT_BYTES_MAX = 5
/** Below this size, a loop is faster than a native call. */
const NATIVE_COPY_BYTES_MIN = 24

/** Encodes records into a magic v2 batch one at a time, without keeping a reference to them. */
export class BatchBuilder {
  #buffer: Buffer
  #end = BATCH_HEADER_BYTES
  #count = 0
  #baseTimestamp = -1
  #maxTimestamp = -1

  /** The buffer grows if `expectedBytes` is too small. */
  constructor(expectedBytes = 0) {
    this.#buffer = Buffer.allocUnsafe(BATCH_HEADER_BYTES + expectedBytes)
  }

  /** The size of the batch without compression. */
  get bytes(): number {
    return this.#end
  }

  append(record: RecordRanges, timestamp: number): void {
    if (this.#count === 0) this.#baseTimestamp = timestamp
    if (timestamp > this.#maxTimestamp) this.#maxTimestamp = timestamp
    const { key, value, headers } = record
    const keyBytes = key === null ? -1 : record.keyEnd - record.keyStart
    const valueBytes = value === null ? -1 : record.valueEnd - record.valueStart
    const timestampDelta = timestamp - this.#baseTimestamp
    const prefixBytes = 1 + varlongBytes(timestampDelta) + varintBytes(this.#count)
    const bodyBytes = prefixBytes + sizedBytes(keyBytes) + sizedBytes(valueBytes) + headersBytes(headers)
    const buffer = this.#withRoomFor(VARINT_BYTES_MAX + bodyBytes)
    let at = putVarint(buffer, this.#end, bodyBytes)
    buffer[at] = 0
    at = putVarlong(buffer, at + 1, timestampDelta)
    at = putVarint(buffer, at, this.#count++)
    at = putVarint(buffer, at, keyBytes)
    if (key !== null) at = putRange(buffer, at, key, record.keyStart, record.keyEnd)
    at = putVarint(buffer, at, valueBytes)
    if (value !== null) at = putRange(buffer, at, value, record.valueStart, record.valueEnd)
    this.#end = putHeaders(buffer, at, headers)
  }

  /** An uncompressed batch is a view of the builder's buffer, so the next call overwrites its header. */
  build(options: Omit<BatchOptions, 'deleteHorizonMs'> = {}): Buffer {
    const summary = {
      recordCount: this.#count,
      lastOffsetDelta: this.#count - 1,
      baseTimestamp: this.#baseTimestamp,
      maxTimestamp: this.#maxTimestamp,
    }
    return finishBatch(this.#buffer.subarray(0, this.#end), summary, options)
  }

  #withRoomFor(bytes: number): Buffer {
    if (this.#end + bytes <= this.#buffer.length) return this.#buffer
    const larger = Buffer.allocUnsafe(Math.max(this.#end + bytes, 2 * this.#buffer.length))
    this.#buffer.copy(larger, 0, 0, this.#end)
    return (this.#buffer = larger)
  }
}

function sizedBytes(length: number): number {
  return length < 0 ? 1 : varintBytes(length) + length
}

function putRange(buffer: Buffer, from: number, source: Buffer, start: number, end: number): number {
  if (end - start >= NATIVE_COPY_BYTES_MIN) return from + source.copy(buffer, from, start, end)
  let at = from
  for (let index = start; index < end; index++) buffer[at++] = source[index]!
  return at
}
