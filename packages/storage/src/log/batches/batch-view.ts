/** One v2 batch in a larger buffer. The header is parsed once, so patch it only through the view. */
import {
  BatchField,
  batchCrc,
  CODEC_MASK,
  CONTROL_BIT,
  LOG_APPEND_TIME_BIT,
  LOG_OVERHEAD_BYTES,
  setBaseOffsetAndLeaderEpoch,
  setMaxTimestamp,
  TRANSACTIONAL_BIT,
} from '@kavka/protocol'
import type { TimestampType } from '@kavka/protocol'

export class BatchView {
  readonly buffer: Buffer
  /** The position of the batch's first byte in `buffer`. */
  readonly position: number
  readonly sizeBytes: number
  readonly magic: number
  readonly lastOffsetDelta: number
  readonly producerId: number
  readonly producerEpoch: number
  readonly baseSequence: number
  readonly recordCount: number
  #baseOffset: number
  #leaderEpoch: number
  #attributes: number
  #maxTimestampMs: number

  /** Fields beyond the end of `buffer` are zero, so that a caller can reject a short batch by its size or magic. */
  constructor(buffer: Buffer, position: number) {
    this.buffer = buffer
    this.position = position
    this.#baseOffset = int64(buffer, position)
    this.sizeBytes = int32(buffer, position + BatchField.length) + LOG_OVERHEAD_BYTES
    this.#leaderEpoch = int32(buffer, position + BatchField.leaderEpoch)
    this.magic = (buffer[position + BatchField.magic]! << 24) >> 24
    this.#attributes = int16(buffer, position + BatchField.attributes)
    this.lastOffsetDelta = int32(buffer, position + BatchField.lastOffsetDelta)
    this.#maxTimestampMs = int64(buffer, position + BatchField.maxTimestamp)
    this.producerId = int64(buffer, position + BatchField.producerId)
    this.producerEpoch = int16(buffer, position + BatchField.producerEpoch)
    this.baseSequence = int32(buffer, position + BatchField.baseSequence)
    this.recordCount = int32(buffer, position + BatchField.recordCount)
  }

  get baseOffset(): number {
    return this.#baseOffset
  }

  get lastOffset(): number {
    return this.#baseOffset + this.lastOffsetDelta
  }

  get leaderEpoch(): number {
    return this.#leaderEpoch
  }

  get crc(): number {
    return batchCrc(this.buffer, this.position)
  }

  get attributes(): number {
    return this.#attributes
  }

  get codecId(): number {
    return this.#attributes & CODEC_MASK
  }

  get hasLogAppendTime(): boolean {
    return (this.#attributes & LOG_APPEND_TIME_BIT) !== 0
  }

  get isTransactional(): boolean {
    return (this.#attributes & TRANSACTIONAL_BIT) !== 0
  }

  get isControl(): boolean {
    return (this.#attributes & CONTROL_BIT) !== 0
  }

  get maxTimestampMs(): number {
    return this.#maxTimestampMs
  }

  /**
   * Like `maxTimestampMs`, but -1 if compaction removed all records, because a timestamp lookup would find nothing
   * here.
   */
  get recordsMaxTimestampMs(): number {
    return this.recordCount > 0 ? this.#maxTimestampMs : -1
  }

  /** The bytes of the batch, without a copy. */
  get bytes(): Buffer {
    return this.buffer.subarray(this.position, this.position + this.sizeBytes)
  }

  assign(baseOffset: number, leaderEpoch: number): void {
    setBaseOffsetAndLeaderEpoch(this.buffer, this.position, baseOffset, leaderEpoch)
    this.#baseOffset = baseOffset
    this.#leaderEpoch = leaderEpoch
  }

  /** Also updates the checksum. */
  setMaxTimestamp(type: TimestampType, maxTimestampMs: number): void {
    setMaxTimestamp(this.buffer, this.position, type, maxTimestampMs)
    this.#attributes = int16(this.buffer, this.position + BatchField.attributes)
    this.#maxTimestampMs = int64(this.buffer, this.position + BatchField.maxTimestamp)
  }
}

function int16(bytes: Buffer, at: number): number {
  return ((bytes[at]! << 24) >> 16) | bytes[at + 1]!
}

function int32(bytes: Buffer, at: number): number {
  return (bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!
}

function int64(bytes: Buffer, at: number): number {
  return int32(bytes, at) * 2 ** 32 + (int32(bytes, at + 4) >>> 0)
}
