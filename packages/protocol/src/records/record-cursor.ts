/**
 * Iterates over the records of a magic v2 batch without allocating objects. Callers can inspect keys, timestamps and
 * offsets and skip values. Performs the same checks as Kafka's reader, in the same order.
 */
import {
  batchBaseOffset,
  batchBaseSequence,
  batchBaseTimestamp,
  batchExactBaseTimestamp,
  batchMaxTimestamp,
  batchRecordCount,
  batchTimestampType,
  sequenceAfter,
} from './batch-layout.ts'
import { NO_HEADERS } from './record.ts'
import type { LogRecord, RecordHeader } from './record.ts'
import { invalid, undecodable } from './record-fault.ts'
import type { RecordFault } from './record-fault.ts'
import { afterVarint, exactVarlongAt, putVarint, putVarlong, varintBytes, varlongBytes } from './varint.ts'

/** The maximum growth of a record when its offset delta changes: four bytes for the delta and one for the length. */
const RENUMBERED_GROWTH_MAX = 5
/** A double holds the zigzag encoding of a smaller value, and the sum of two. */
const EXACT_MAX = 2 ** 51

/** The class of all Buffers. `subarray` calls it too, but first asks the runtime for the ArrayBuffer, which is slow. */
const BufferView = Reflect.get(Buffer, Symbol.species) as new (of: ArrayBufferLike, at: number, size: number) => Buffer

/** Thrown internally to abort `next()`. It never escapes this file. */
class Fault extends Error {
  readonly fault: RecordFault

  constructor(fault: RecordFault) {
    super(fault.message)
    this.fault = fault
  }
}

/** The batch-level information that the cursor needs. */
export interface RecordsSource {
  /** The records, decompressed. */
  readonly bytes: Buffer
  readonly start: number
  readonly end: number
  readonly count: number
  readonly compressed: boolean
  readonly baseOffset: number
  readonly baseTimestamp: number
  /** Null if `baseTimestamp` is small enough for exact arithmetic. A delete horizon can be any int64 value. */
  readonly largeBaseTimestamp: bigint | null
  /** The log append time, which overrides all record timestamps, or null for CreateTime. */
  readonly logAppendTime: number | null
  readonly baseSequence: number
}

export function recordsSource(buffer: Buffer, at: number, bytes: Buffer, start: number, end: number): RecordsSource {
  const baseTimestamp = batchBaseTimestamp(buffer, at)
  return {
    bytes,
    start,
    end,
    count: batchRecordCount(buffer, at),
    compressed: bytes !== buffer,
    baseOffset: batchBaseOffset(buffer, at),
    baseTimestamp,
    largeBaseTimestamp: Math.abs(baseTimestamp) < EXACT_MAX ? null : batchExactBaseTimestamp(buffer, at),
    logAppendTime: batchTimestampType(buffer, at) === 'LogAppendTime' ? batchMaxTimestamp(buffer, at) : null,
    baseSequence: batchBaseSequence(buffer, at),
  }
}

/** Usage: `while (cursor.next()) { … }`, then check `fault`. */
export class RecordCursor {
  /** Set if the records are corrupt. `next` then always returns false. */
  fault: RecordFault | null = null
  /** This field and the following ones describe the current record. */
  offsetDelta = 0
  attributes = 0
  /** The size of the record, including its length prefix. */
  sizeBytes = 0
  headerCount = 0
  #timestampDelta = 0
  #keyAt = -1
  #keyEnd = -1
  #valueAt = -1
  #valueEnd = -1
  #headersAt = 0
  #at: number
  #limit: number
  #left: number
  readonly #source: RecordsSource
  readonly #bytes: Buffer
  /** The memory of `#bytes`, once a view has needed it. */
  #memory: ArrayBufferLike | null = null
  #memoryOffset = 0

  constructor(source: RecordsSource) {
    this.#source = source
    this.#bytes = source.bytes
    this.#at = source.start
    this.#limit = source.end
    this.#left = source.count
    if (source.count < 0) this.fault = invalid(`Found invalid record count ${source.count} in magic v2 batch`)
  }

  get offset(): number {
    return this.#source.baseOffset + this.offsetDelta
  }

  /** A timestamp above 2^53 is rounded. */
  get timestamp(): number {
    const { logAppendTime, baseTimestamp } = this.#source
    if (logAppendTime !== null) return logAppendTime
    return this.#hasSmallTimestamp ? baseTimestamp + this.#timestampDelta : Number(this.#exactTimestamp())
  }

  get #hasSmallTimestamp(): boolean {
    return this.#source.largeBaseTimestamp === null && Math.abs(this.#timestampDelta) < EXACT_MAX
  }

  /** The sum overflows as it does in Java. */
  #exactTimestamp(): bigint {
    const { bytes, baseTimestamp, largeBaseTimestamp } = this.#source
    const delta = exactVarlongAt(bytes, afterVarint(bytes, this.#at - this.sizeBytes) + 1)
    return BigInt.asIntN(64, (largeBaseTimestamp ?? BigInt(baseTimestamp)) + delta)
  }

  get sequence(): number {
    return this.#source.baseSequence < 0 ? -1 : sequenceAfter(this.#source.baseSequence, this.offsetDelta)
  }

  get hasKey(): boolean {
    return this.#keyAt >= 0
  }

  get hasValue(): boolean {
    return this.#valueAt >= 0
  }

  /** The decompressed records section of the batch. A view, not a copy. */
  get recordBytes(): Buffer {
    const { bytes, start, end } = this.#source
    return bytes.subarray(start, end)
  }

  /** Returns a new cursor positioned before the first record. */
  fromStart(): RecordCursor {
    return new RecordCursor(this.#source)
  }

  /** The buffer that the positions below refer to. */
  get bytes(): Buffer {
    return this.#bytes
  }

  /** The end position of the current record, which starts at `recordEnd - sizeBytes`. */
  get recordEnd(): number {
    return this.#at
  }

  /** The start position of the current key, or -1 if the key is null. */
  get keyStart(): number {
    return this.#keyAt
  }

  get keyEnd(): number {
    return this.#keyEnd
  }

  /** Returns a copy of the records with consecutive offset deltas starting at 0. The records must be valid. */
  renumbered(): Buffer {
    const { count, start, end } = this.#source
    const renumbered = Buffer.allocUnsafe(end - start + count * RENUMBERED_GROWTH_MAX)
    const cursor = new RecordCursor(this.#source)
    let at = 0
    for (let offsetDelta = 0; cursor.next(); offsetDelta++) at = cursor.#copyAs(offsetDelta, renumbered, at)
    return renumbered.subarray(0, at)
  }

  /** A view, not a copy. */
  key(): Buffer | null {
    return this.#keyAt < 0 ? null : this.#view(this.#keyAt, this.#keyEnd)
  }

  /** A view, not a copy. */
  value(): Buffer | null {
    return this.#valueAt < 0 ? null : this.#view(this.#valueAt, this.#valueEnd)
  }

  #view(start: number, end: number): Buffer {
    if (this.#memory === null) {
      this.#memory = this.#bytes.buffer
      this.#memoryOffset = this.#bytes.byteOffset
    }
    return new BufferView(this.#memory, this.#memoryOffset + start, Math.min(end, this.#bytes.length) - start)
  }

  headers(): readonly RecordHeader[] {
    if (this.headerCount === 0) return NO_HEADERS
    const resumeAt = this.#at
    this.#at = this.#headersAt
    const headers: RecordHeader[] = []
    for (let index = 0; index < this.headerCount; index++) headers.push(this.#header())
    this.#at = resumeAt
    return headers
  }

  /** The current record as an object. */
  record(): LogRecord {
    return {
      offset: this.offset,
      timestamp: this.timestamp,
      sequence: this.sequence,
      key: this.key(),
      value: this.value(),
      headers: this.headers(),
    }
  }

  /** Advances to the next record. Returns false at the end or if `fault` is set. */
  next(): boolean {
    if (this.fault !== null) return false
    if (this.#left === 0) return this.#finish()
    this.#left--
    try {
      this.#read()
      return true
    } catch (error) {
      if (!(error instanceof Fault)) throw error
      this.fault = error.fault
      return false
    }
  }

  /** Copies the current record for another base timestamp, which adds up to ten bytes. Returns the end position. */
  copyWithBaseTimestamp(newBaseMs: number, target: Buffer, at: number): number {
    const { bytes, baseTimestamp } = this.#source
    const timestampDelta = this.#hasSmallTimestamp
      ? baseTimestamp + this.#timestampDelta - newBaseMs
      : BigInt.asIntN(64, this.#exactTimestamp() - BigInt(newBaseMs))
    const end = this.#at
    const bodyAt = afterVarint(bytes, end - this.sizeBytes)
    const restAt = afterVarint(bytes, bodyAt + 1)
    let position = putVarint(target, at, 1 + varlongBytes(timestampDelta) + end - restAt)
    target[position++] = this.attributes
    position = putVarlong(target, position, timestampDelta)
    return position + bytes.copy(target, position, restAt, end)
  }

  /** Copies the current record with a new offset delta. Returns the end position. */
  #copyAs(offsetDelta: number, target: Buffer, at: number): number {
    const { bytes } = this.#source
    const end = this.#at
    const bodyAt = afterVarint(bytes, end - this.sizeBytes)
    const deltaAt = afterVarint(bytes, bodyAt + 1)
    const restAt = afterVarint(bytes, deltaAt)
    const size = deltaAt - bodyAt + varintBytes(offsetDelta) + end - restAt
    let position = putVarint(target, at, size)
    position += bytes.copy(target, position, bodyAt, deltaAt)
    position = putVarint(target, position, offsetDelta)
    return position + bytes.copy(target, position, restAt, end)
  }

  /** The payload of a batch with a record count of 0 is not checked. */
  #finish(): false {
    if (this.#source.count > 0 && this.#at !== this.#source.end) {
      this.fault = invalid('Incorrect declared batch size, records still remaining in file')
    }
    return false
  }

  #read(): void {
    const { end, compressed } = this.#source
    const from = this.#at
    this.#limit = end
    const size = this.#length()
    const start = this.#at
    if (size > end - start) {
      throw new Fault(
        invalid(`Invalid record size: expected ${size} bytes in record payload, but ${end - start} remain`),
      )
    }
    // Kafka limits parsing to the declared record size only for compressed batches.
    if (compressed) this.#limit = start + Math.max(size, 0)
    this.#body()
    if (this.#at - start !== size) {
      throw new Fault(
        invalid(
          `Invalid record size: expected to read ${size} bytes in record payload, but instead read ${this.#at - start}`,
        ),
      )
    }
    this.sizeBytes = this.#at - from
  }

  #length(): number {
    const { bytes, compressed } = this.#source
    let value = 0
    for (let shift = 0; shift <= 28; shift += 7) {
      if (this.#at >= this.#limit) throw new Fault(invalid('Incorrect declared batch size, premature EOF reached'))
      const byte = bytes[this.#at++]!
      value |= (byte & 0x7f) << shift
      if (byte < 0x80) return (value >>> 1) ^ -(value & 1)
    }
    throw new Fault(compressed ? invalid('Incorrect declared batch size') : undecodable('Varint is too long'))
  }

  #body(): void {
    this.attributes = this.#byte()
    this.#timestampDelta = this.#varlong()
    this.offsetDelta = this.#varint()
    const keyBytes = this.#varint()
    this.#keyAt = keyBytes < 0 ? -1 : this.#at
    this.#skip(keyBytes)
    this.#keyEnd = this.#at
    const valueBytes = this.#varint()
    this.#valueAt = valueBytes < 0 ? -1 : this.#at
    this.#skip(valueBytes)
    this.#valueEnd = this.#at
    this.headerCount = this.#varint()
    this.#headersAt = this.#at
    if (this.headerCount < 0) throw new Fault(invalid(`Found invalid number of record headers ${this.headerCount}`))
    if (this.headerCount > this.#limit - this.#at) {
      throw new Fault(
        invalid(
          `Found invalid number of record headers. ${this.headerCount} is larger than the remaining size of the buffer`,
        ),
      )
    }
    for (let index = 0; index < this.headerCount; index++) this.#skipHeader()
  }

  #skipHeader(): void {
    this.#headerKeyBytes()
    this.#skip(this.#varint())
  }

  #headerKeyBytes(): number {
    const keyBytes = this.#varint()
    if (keyBytes < 0) throw new Fault(invalid(`Invalid negative header key size ${keyBytes}`))
    this.#skip(keyBytes)
    return keyBytes
  }

  #header(): RecordHeader {
    const { bytes } = this.#source
    const keyBytes = this.#headerKeyBytes()
    const key = bytes.toString('utf8', this.#at - keyBytes, this.#at)
    const valueBytes = this.#varint()
    if (valueBytes < 0) return { key, value: null }
    this.#skip(valueBytes)
    return { key, value: this.#view(this.#at - valueBytes, this.#at) }
  }

  #malformed(): never {
    throw new Fault(invalid('Found invalid record structure'))
  }

  /** A negative length means null, so nothing is skipped. */
  #skip(size: number): void {
    if (size <= 0) return
    if (size > this.#limit - this.#at) this.#malformed()
    this.#at += size
  }

  #byte(): number {
    if (this.#at >= this.#limit) this.#malformed()
    return this.#bytes[this.#at++]!
  }

  #varint(): number {
    let byte = this.#byte()
    if (byte < 0x80) return (byte >>> 1) ^ -(byte & 1)
    let value = byte & 0x7f
    for (let shift = 7; shift <= 28; shift += 7) {
      byte = this.#byte()
      value |= (byte & 0x7f) << shift
      if (byte < 0x80) return (value >>> 1) ^ -(value & 1)
    }
    return this.#malformed()
  }

  /** From 2^52 on, only the approximate magnitude is right. */
  #varlong(): number {
    let value = 0
    let scale = 1
    for (let index = 0; index < 10; index++) {
      const byte = this.#byte()
      value += (byte & 0x7f) * scale
      if (byte < 0x80) return value % 2 === 0 ? value / 2 : -(value + 1) / 2
      scale *= 128
    }
    return this.#malformed()
  }
}
