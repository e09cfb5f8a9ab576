import { BATCH_HEADER_BYTES } from './batch-layout.ts'
import { finishBatch, headersBytes, putHeaders } from './build-batch.ts'
import type { BatchOptions, RecordToWrite } from './build-batch.ts'
import { NO_HEADERS } from './record.ts'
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

/** Provides the buffers of builders. */
export interface BuilderMemory {
  /** The result has at least this size, and any content. */
  take(bytes: number): Buffer
  /** Nothing refers to the buffer any more. */
  giveBack(buffer: Buffer): void
}

const NEW_MEMORY: BuilderMemory = { take: (bytes) => Buffer.allocUnsafe(bytes), giveBack: () => {} }
const NO_BYTES = Buffer.alloc(0)
const VARINT_BYTES_MAX = 5
/** Below this size, a loop is faster than a native call. */
const NATIVE_COPY_BYTES_MIN = 24

/** Encodes records into a magic v2 batch one at a time, without keeping a reference to them. */
export class BatchBuilder {
  readonly #memory: BuilderMemory
  #buffer: Buffer
  #end = BATCH_HEADER_BYTES
  #count = 0
  #baseTimestamp = -1
  #maxTimestamp = -1
  /** The position of the last record's value. */
  #valueAt = 0

  /** The buffer grows if `expectedBytes` is too small. */
  constructor(expectedBytes = 0, memory = NEW_MEMORY) {
    this.#memory = memory
    this.#buffer = memory.take(BATCH_HEADER_BYTES + expectedBytes)
  }

  /** The size of the batch without compression. */
  get bytes(): number {
    return this.#end
  }

  /** Ignores `offsetDelta` and `exactTimestamp`, which only stored records have. */
  add({ key, value, headers = NO_HEADERS, timestamp }: RecordToWrite): void {
    const keyAt = this.#frame(timestamp, key === null ? -1 : key.length, value === null ? -1 : value.length, headers)
    if (key !== null) this.#buffer.set(key, keyAt)
    if (value !== null) this.#buffer.set(value, this.#valueAt)
  }

  append({ key, keyStart, keyEnd, value, valueStart, valueEnd, headers }: RecordRanges, timestamp: number): void {
    const keyBytes = key === null ? -1 : keyEnd - keyStart
    const keyAt = this.#frame(timestamp, keyBytes, value === null ? -1 : valueEnd - valueStart, headers)
    if (key !== null) putRange(this.#buffer, keyAt, key, keyStart, keyEnd)
    if (value !== null) putRange(this.#buffer, this.#valueAt, value, valueStart, valueEnd)
  }

  /** Writes a record except for the bytes of its key and value. Returns the position of the key. */
  #frame(timestamp: number, keyBytes: number, valueBytes: number, headers: readonly RecordHeader[]): number {
    if (this.#count === 0) this.#baseTimestamp = timestamp
    if (timestamp > this.#maxTimestamp) this.#maxTimestamp = timestamp
    const timestampDelta = timestamp - this.#baseTimestamp
    const prefixBytes = 1 + varlongBytes(timestampDelta) + varintBytes(this.#count)
    const suffixBytes = headers.length === 0 ? 1 : headersBytes(headers)
    const bodyBytes = prefixBytes + sizedBytes(keyBytes) + sizedBytes(valueBytes) + suffixBytes
    if (this.#end + VARINT_BYTES_MAX + bodyBytes > this.#buffer.length) this.reserve(VARINT_BYTES_MAX + bodyBytes)
    const buffer = this.#buffer
    let at = putVarint(buffer, this.#end, bodyBytes)
    buffer[at] = 0
    at = putVarlong(buffer, at + 1, timestampDelta)
    at = putVarint(buffer, at, this.#count++)
    const keyAt = putVarint(buffer, at, keyBytes)
    this.#valueAt = putVarint(buffer, keyAt + Math.max(keyBytes, 0), valueBytes)
    at = this.#valueAt + Math.max(valueBytes, 0)
    if (headers.length === 0) buffer[at] = 0
    else putHeaders(buffer, at, headers)
    this.#end = at + suffixBytes
    return keyAt
  }

  /** An uncompressed batch is a view of the builder's buffer, so it is valid until the next call of any method. */
  build(options: Omit<BatchOptions, 'deleteHorizonMs'> = {}): Buffer {
    const summary = {
      recordCount: this.#count,
      lastOffsetDelta: this.#count - 1,
      baseTimestamp: this.#baseTimestamp,
      maxTimestamp: this.#maxTimestamp,
    }
    return finishBatch(this.#buffer.subarray(0, this.#end), summary, options)
  }

  /** Makes room for more records in one step. */
  reserve(bytes: number): void {
    if (this.#end + bytes <= this.#buffer.length) return
    const larger = this.#memory.take(Math.max(this.#end + bytes, 2 * this.#buffer.length))
    this.#buffer.copy(larger, 0, 0, this.#end)
    this.#memory.giveBack(this.#buffer)
    this.#buffer = larger
  }

  /** Neither the builder nor a batch that it has built may be used afterwards. */
  release(): void {
    this.#memory.giveBack(this.#buffer)
    this.#buffer = NO_BYTES
  }
}

function sizedBytes(length: number): number {
  return length < 0 ? 1 : varintBytes(length) + length
}

function putRange(buffer: Buffer, from: number, source: Buffer, start: number, end: number): void {
  if (end - start >= NATIVE_COPY_BYTES_MIN) source.copy(buffer, from, start, end)
  else for (let at = from, index = start; index < end; index++) buffer[at++] = source[index]!
}
