import { EncodeError } from './errors.ts'
import type { NativeText } from './native-text.ts'
import type { UnknownTag } from './unknown-tags.ts'
import { writeUuid } from './uuid.ts'

/** Byte fields from this size on are passed through by reference instead of being copied. */
const REFERENCE_BYTES_MIN = 1024
const STRING_BYTES_MAX = 0x7fff
const INITIAL_BYTES = 1024
const INT64_MAX = 2n ** 63n - 1n
const TWO_32 = 0x1_0000_0000

/** A byte field: one buffer, or a list of buffers to concatenate. */
export type Bytes = Buffer | readonly Buffer[]

interface Splice {
  readonly at: number
  readonly chunk: Buffer
}

/**
 * Writes Kafka's primitive types to a growable buffer. Large byte fields are spliced into the result by reference, so
 * record data goes from the log to the socket without being copied.
 */
export class Writer {
  /** The message name for errors. Each codec sets it when it starts. */
  messageName = 'frame'
  #buffer: Buffer
  #position = 0
  #splices: Splice[] = []
  #spliceBytes = 0
  #openTags = 0

  constructor(initialBytes = INITIAL_BYTES) {
    this.#buffer = Buffer.allocUnsafe(initialBytes)
  }

  /** Bytes written so far, spliced ones included. */
  get size(): number {
    return this.#position + this.#spliceBytes
  }

  /** Returns the buffers for a vectored write. The writer must not be used afterwards. */
  toBuffers(): Buffer[] {
    const pieces: Buffer[] = []
    let from = 0
    for (const { at, chunk } of this.#splices) {
      if (at > from) pieces.push(this.#buffer.subarray(from, at))
      pieces.push(chunk)
      from = at
    }
    if (this.#position > from) pieces.push(this.#buffer.subarray(from, this.#position))
    return pieces
  }

  /** Returns the output as one buffer. Copies only if chunks were spliced in. */
  toBuffer(): Buffer {
    if (this.#splices.length === 0) return this.#buffer.subarray(0, this.#position)
    return Buffer.concat(this.toBuffers(), this.size)
  }

  /** Overwrites the int32 at `at`, which must precede all splices. Used to fill in the frame length. */
  patchInt32(at: number, value: number): void {
    this.#buffer.writeInt32BE(value, at)
  }

  fail(reason: string): never {
    throw new EncodeError(`${this.messageName}: ${reason}`)
  }

  /** Throws for a non-default value in a field that does not exist in this version. */
  lacks(field: string, version: number): never {
    this.fail(`${field} cannot be written in version ${version}`)
  }

  nullNotAllowed(field: string, version: number): never {
    this.fail(`${field} is null, which version ${version} does not allow`)
  }

  #reserve(size: number): number {
    const at = this.#position
    if (at + size > this.#buffer.length) this.#grow(at + size)
    this.#position = at + size
    return at
  }

  #grow(needed: number): void {
    const bigger = Buffer.allocUnsafe(Math.max(needed, this.#buffer.length * 2))
    this.#buffer.copy(bigger, 0, 0, this.#position)
    this.#buffer = bigger
  }

  #outOfRange(type: string, value: unknown): never {
    this.fail(`${String(value)} is not a valid ${type}`)
  }

  bool(value: boolean): void {
    const at = this.#reserve(1)
    this.#buffer[at] = value ? 1 : 0
  }

  int8(value: number): void {
    if ((value << 24) >> 24 !== value) this.#outOfRange('int8', value)
    const at = this.#reserve(1)
    this.#buffer[at] = value
  }

  int16(value: number): void {
    if ((value << 16) >> 16 !== value) this.#outOfRange('int16', value)
    const at = this.#reserve(2)
    this.#buffer[at] = value >> 8
    this.#buffer[at + 1] = value
  }

  uint16(value: number): void {
    if ((value & 0xffff) !== value) this.#outOfRange('uint16', value)
    const at = this.#reserve(2)
    this.#buffer[at] = value >> 8
    this.#buffer[at + 1] = value
  }

  int32(value: number): void {
    if ((value | 0) !== value) this.#outOfRange('int32', value)
    this.#word(value)
  }

  uint32(value: number): void {
    if (value >>> 0 !== value) this.#outOfRange('uint32', value)
    this.#word(value | 0)
  }

  #word(value: number): void {
    const at = this.#reserve(4)
    const b = this.#buffer
    b[at] = value >> 24
    b[at + 1] = value >> 16
    b[at + 2] = value >> 8
    b[at + 3] = value
  }

  /** Accepts a safe integer, or a bigint as returned by ExactReader. */
  int64(value: number): void {
    if (!Number.isSafeInteger(value)) return this.#bigInt64(value)
    const high = Math.floor(value / TWO_32)
    this.#word(high)
    this.#word((value - high * TWO_32) | 0)
  }

  /** Writes any integer, including timestamps that `Reader.roundedInt64` rounded. 2^63 is written as 2^63 - 1. */
  roundedInt64(value: number): void {
    if (Number.isSafeInteger(value) || !Number.isInteger(value)) return this.int64(value)
    this.#bigInt64(value === 2 ** 63 ? INT64_MAX : BigInt(value))
  }

  #bigInt64(value: unknown): void {
    if (typeof value !== 'bigint' || BigInt.asIntN(64, value) !== value) return this.#outOfRange('int64', value)
    const at = this.#reserve(8)
    this.#buffer.writeBigInt64BE(value, at)
  }

  float64(value: number): void {
    const at = this.#reserve(8)
    this.#buffer.writeDoubleBE(value, at)
  }

  uuid(value: string): void {
    const at = this.#reserve(16)
    if (!writeUuid(this.#buffer, at, value)) this.#outOfRange('uuid', value)
  }

  unsignedVarint(value: number): void {
    let rest = value
    while (rest > 0x7f) {
      const at = this.#reserve(1)
      this.#buffer[at] = (rest & 0x7f) | 0x80
      rest >>>= 7
    }
    const at = this.#reserve(1)
    this.#buffer[at] = rest
  }

  /** Zigzag varint of 32 bits. */
  varint(value: number): void {
    this.unsignedVarint(((value << 1) ^ (value >> 31)) >>> 0)
  }

  /** Writes a 64-bit zigzag varint. Also accepts a bigint at run time. */
  varlong(value: number): void {
    if (typeof value === 'number' && value >= -0x4000_0000 && value < 0x4000_0000) return this.varint(value)
    const exact = BigInt(value)
    let rest = BigInt.asUintN(64, (exact << 1n) ^ (exact >> 63n))
    while (rest > 0x7fn) {
      const at = this.#reserve(1)
      this.#buffer[at] = Number(rest & 0x7fn) | 0x80
      rest >>= 7n
    }
    const at = this.#reserve(1)
    this.#buffer[at] = Number(rest)
  }

  string(value: string | null): void {
    if (value === null) this.fail('null in a non-nullable string field')
    const size = this.#textBytes(value)
    this.int16(size)
    this.#text(value, size)
  }

  nullableString(value: string | null): void {
    if (value === null) this.int16(-1)
    else this.string(value)
  }

  compactString(value: string | null): void {
    if (value === null) this.fail('null in a non-nullable string field')
    const size = this.#textBytes(value)
    this.unsignedVarint(size + 1)
    this.#text(value, size)
  }

  compactNullableString(value: string | null): void {
    if (value === null) this.unsignedVarint(0)
    else this.compactString(value)
  }

  unprefixedString(value: string): void {
    this.#text(value, this.#textBytes(value))
  }

  #textBytes(value: string): number {
    const size = Buffer.byteLength(value)
    if (size > STRING_BYTES_MAX) this.fail(`string of ${size} bytes`)
    return size
  }

  #text(value: string, size: number): void {
    if (size === 0) return
    const at = this.#reserve(size)
    const buffer = this.#buffer as Buffer & NativeText
    buffer.utf8Write(value, at, size)
  }

  bytes(value: Bytes | null): void {
    if (value === null) this.fail('null in a non-nullable bytes field')
    this.int32(bytesLength(value))
    this.#append(value)
  }

  nullableBytes(value: Bytes | null): void {
    if (value === null) this.int32(-1)
    else this.bytes(value)
  }

  compactBytes(value: Bytes | null): void {
    if (value === null) this.fail('null in a non-nullable bytes field')
    this.unsignedVarint(bytesLength(value) + 1)
    this.#append(value)
  }

  compactNullableBytes(value: Bytes | null): void {
    if (value === null) this.unsignedVarint(0)
    else this.compactBytes(value)
  }

  /** Writes bytes without a length prefix. */
  raw(value: Bytes): void {
    this.#append(value)
  }

  #append(value: Bytes): void {
    if (Buffer.isBuffer(value)) return this.#appendChunk(value)
    for (const chunk of value) this.#appendChunk(chunk)
  }

  /** Bytes inside a tagged field are always copied, because `endTag` may need to shift them. */
  #appendChunk(chunk: Buffer): void {
    if (chunk.length >= REFERENCE_BYTES_MIN && this.#openTags === 0) {
      this.#splices.push({ at: this.#position, chunk })
      this.#spliceBytes += chunk.length
      return
    }
    const at = this.#reserve(chunk.length)
    chunk.copy(this.#buffer, at)
  }

  int8s(list: readonly number[]): void {
    for (const value of list) this.int8(value)
  }

  int16s(list: readonly number[]): void {
    for (const value of list) this.int16(value)
  }

  /** A fast path, because partition lists can be very long. */
  int32s(list: readonly number[]): void {
    let at = this.#reserve(4 * list.length)
    const b = this.#buffer
    for (const value of list) {
      if ((value | 0) !== value) this.#outOfRange('int32', value)
      b[at++] = value >> 24
      b[at++] = value >> 16
      b[at++] = value >> 8
      b[at++] = value
    }
  }

  int64s(list: readonly number[]): void {
    for (const value of list) this.int64(value)
  }

  uuids(list: readonly string[]): void {
    for (const value of list) this.uuid(value)
  }

  strings(list: readonly string[]): void {
    for (const value of list) this.string(value)
  }

  compactStrings(list: readonly string[]): void {
    for (const value of list) this.compactString(value)
  }

  /** Starts a tagged field; pass the result to `endTag`. Reserves one byte for the size, which is usually enough. */
  beginTag(tag: number): number {
    this.unsignedVarint(tag)
    this.#openTags++
    return this.#reserve(1) + 1
  }

  /**
   * Ends the tagged field whose data starts at `start`. Writes its size and shifts the data if the size needs more than
   * one byte.
   */
  endTag(start: number): void {
    const size = this.#position - start
    this.#openTags--
    const extra = varintBytes(size) - 1
    if (extra > 0) {
      this.#reserve(extra)
      this.#buffer.copyWithin(start + extra, start, start + size)
    }
    const end = this.#position
    this.#position = start - 1
    this.unsignedVarint(size)
    this.#position = end
  }

  /** Writes the tag section of a struct that has no known tagged fields in this version. */
  unknownTagsOnly(tags: readonly UnknownTag[] | undefined): void {
    if (tags === undefined) return this.unsignedVarint(0)
    this.unsignedVarint(tags.length)
    this.unknownTags(tags, 0, Number.MAX_SAFE_INTEGER)
  }

  /**
   * Writes unknown tagged fields, starting at index `from`, as long as their tag is less than `below`. Returns the
   * index of the first field that was not written.
   */
  unknownTags(tags: readonly UnknownTag[], from: number, below: number): number {
    let index = from
    let previous = index === 0 ? -1 : tags[index - 1]!.tag
    for (; index < tags.length && tags[index]!.tag < below; index++) {
      const { tag, data } = tags[index]!
      if (tag <= previous) this.fail('unknown tagged fields are not ascending')
      this.unsignedVarint(tag)
      this.unsignedVarint(data.length)
      this.#appendChunk(data)
      previous = tag
    }
    if (index < tags.length && tags[index]!.tag === below) this.fail(`tag ${below} is not unknown`)
    return index
  }
}

function bytesLength(value: Bytes): number {
  if (Buffer.isBuffer(value)) return value.length
  let length = 0
  for (const chunk of value) length += chunk.length
  return length
}

function varintBytes(value: number): number {
  let bytes = 1
  for (let rest = value >>> 7; rest > 0; rest >>>= 7) bytes++
  return bytes
}
