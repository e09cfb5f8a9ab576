/** Field layout of a magic v2 record batch, with allocation-free accessors for hot paths. */

export const BATCH_HEADER_BYTES = 61
/** Size of the base offset and length fields, which the batch length excludes. */
export const LOG_OVERHEAD_BYTES = 12
/** The checksum covers the batch from this position, so a leader can rewrite earlier fields without recomputing it. */
export const CRC_COVERS_FROM = 21

/** The position of each header field. The base offset is at 0. */
export const BatchField = {
  length: 8,
  leaderEpoch: 12,
  magic: 16,
  crc: 17,
  attributes: 21,
  lastOffsetDelta: 23,
  baseTimestamp: 27,
  maxTimestamp: 35,
  producerId: 43,
  producerEpoch: 51,
  baseSequence: 53,
  recordCount: 57,
} as const
const TWO_32 = 0x1_0000_0000
const INT32_MAX = 0x7fff_ffff

export const CODEC_MASK = 0x07
export const LOG_APPEND_TIME_BIT = 0x08
export const TRANSACTIONAL_BIT = 0x10
export const CONTROL_BIT = 0x20
export const DELETE_HORIZON_BIT = 0x40

export type TimestampType = 'CreateTime' | 'LogAppendTime'

/** A big-endian int64 as the nearest double: exact for safe integers, see `batchHasUnsafeInt64`. */
export function int64At(buffer: Buffer, at: number): number {
  return buffer.readInt32BE(at) * TWO_32 + buffer.readUInt32BE(at + 4)
}

export function writeInt64At(buffer: Buffer, at: number, value: number): void {
  const high = Math.floor(value / TWO_32)
  const isBeyond = high > INT32_MAX
  // Clients write 2^63 - 1 for "never". It is read as 2^63 and must be clamped when written back.
  buffer.writeInt32BE(isBeyond ? INT32_MAX : high, at)
  buffer.writeUInt32BE(isBeyond ? TWO_32 - 1 : value - high * TWO_32, at + 4)
}

export function batchBaseOffset(buffer: Buffer, at: number): number {
  return int64At(buffer, at)
}

/** The total size, including the header. */
export function batchSizeBytes(buffer: Buffer, at: number): number {
  return buffer.readInt32BE(at + BatchField.length) + LOG_OVERHEAD_BYTES
}

export function batchLeaderEpoch(buffer: Buffer, at: number): number {
  return buffer.readInt32BE(at + BatchField.leaderEpoch)
}

export function batchMagic(buffer: Buffer, at: number): number {
  return buffer.readInt8(at + BatchField.magic)
}

export function batchCrc(buffer: Buffer, at: number): number {
  return buffer.readUInt32BE(at + BatchField.crc)
}

export function batchAttributes(buffer: Buffer, at: number): number {
  return buffer.readInt16BE(at + BatchField.attributes)
}

export function batchLastOffsetDelta(buffer: Buffer, at: number): number {
  return buffer.readInt32BE(at + BatchField.lastOffsetDelta)
}

/** The offset of the batch's original last record. Compaction preserves this offset even if it removes that record. */
export function batchLastOffset(buffer: Buffer, at: number): number {
  return batchBaseOffset(buffer, at) + batchLastOffsetDelta(buffer, at)
}

/**
 * This field holds the delete horizon if DELETE_HORIZON_BIT is set. Record timestamps are relative to this value
 * whether or not the bit is set.
 */
export function batchBaseTimestamp(buffer: Buffer, at: number): number {
  return int64At(buffer, at + BatchField.baseTimestamp)
}

export function batchExactBaseTimestamp(buffer: Buffer, at: number): bigint {
  return buffer.readBigInt64BE(at + BatchField.baseTimestamp)
}

export function batchMaxTimestamp(buffer: Buffer, at: number): number {
  return int64At(buffer, at + BatchField.maxTimestamp)
}

export function batchProducerId(buffer: Buffer, at: number): number {
  return int64At(buffer, at + BatchField.producerId)
}

export function batchExactProducerId(buffer: Buffer, at: number): bigint {
  return buffer.readBigInt64BE(at + BatchField.producerId)
}

export function batchProducerEpoch(buffer: Buffer, at: number): number {
  return buffer.readInt16BE(at + BatchField.producerEpoch)
}

export function batchBaseSequence(buffer: Buffer, at: number): number {
  return buffer.readInt32BE(at + BatchField.baseSequence)
}

export function batchRecordCount(buffer: Buffer, at: number): number {
  return buffer.readInt32BE(at + BatchField.recordCount)
}

export function batchTimestampType(buffer: Buffer, at: number): TimestampType {
  return (batchAttributes(buffer, at) & LOG_APPEND_TIME_BIT) !== 0 ? 'LogAppendTime' : 'CreateTime'
}

export function batchIsTransactional(buffer: Buffer, at: number): boolean {
  return (batchAttributes(buffer, at) & TRANSACTIONAL_BIT) !== 0
}

export function batchIsControl(buffer: Buffer, at: number): boolean {
  return (batchAttributes(buffer, at) & CONTROL_BIT) !== 0
}

export function batchDeleteHorizonMs(buffer: Buffer, at: number): number | null {
  return (batchAttributes(buffer, at) & DELETE_HORIZON_BIT) !== 0 ? batchBaseTimestamp(buffer, at) : null
}

/** True for the empty batch with which Kavka replaces corrupt records. No other empty batch has a base timestamp. */
export function isLossBatch(buffer: Buffer, at: number): boolean {
  return batchRecordCount(buffer, at) === 0 && batchProducerId(buffer, at) < 0 && batchBaseTimestamp(buffer, at) >= 0
}

/** Returns the codec ID, 0 to 7. Only 0 to 4 are defined. */
export function batchCodecId(buffer: Buffer, at: number): number {
  return batchAttributes(buffer, at) & CODEC_MASK
}

/** Returns the sequence number of the last record (wrapping at 2^31), or -1 if the producer is not idempotent. */
export function batchLastSequence(buffer: Buffer, at: number): number {
  const first = batchBaseSequence(buffer, at)
  return first < 0 ? -1 : sequenceAfter(first, batchLastOffsetDelta(buffer, at))
}

/** Sequence numbers wrap from 2^31 - 1 to 0. */
export function sequenceAfter(sequence: number, increment: number): number {
  return (sequence + increment) % 0x8000_0000
}

/** Returns true if an accessor would round any of the four int64 fields. */
export function batchHasUnsafeInt64(buffer: Buffer, at: number): boolean {
  return (
    !Number.isSafeInteger(batchBaseOffset(buffer, at)) ||
    !Number.isSafeInteger(batchBaseTimestamp(buffer, at)) ||
    !Number.isSafeInteger(batchMaxTimestamp(buffer, at)) ||
    !Number.isSafeInteger(batchProducerId(buffer, at))
  )
}

/** Assigns the base offset and leader epoch. The checksum covers neither field, so it stays valid. */
export function setBaseOffsetAndLeaderEpoch(buffer: Buffer, at: number, baseOffset: number, leaderEpoch: number): void {
  writeInt64At(buffer, at, baseOffset)
  buffer.writeInt32BE(leaderEpoch, at + BatchField.leaderEpoch)
}

/** Covered by the checksum; the caller must follow with `sealBatchCrc`. */
export function setAttributes(buffer: Buffer, at: number, attributes: number): void {
  buffer.writeInt16BE(attributes, at + BatchField.attributes)
}

/** Covered by the checksum; the caller must follow with `sealBatchCrc`. */
export function setMaxTimestampField(buffer: Buffer, at: number, maxTimestamp: number): void {
  writeInt64At(buffer, at + BatchField.maxTimestamp, maxTimestamp)
}

/** Covered by the checksum; the caller must follow with `sealBatchCrc`. */
export function setBaseTimestamp(buffer: Buffer, at: number, baseTimestamp: bigint): void {
  buffer.writeBigInt64BE(baseTimestamp, at + BatchField.baseTimestamp)
}

/** Covered by the checksum; the caller must follow with `sealBatchCrc`. */
export function setProducerId(buffer: Buffer, at: number, producerId: number): void {
  writeInt64At(buffer, at + BatchField.producerId, producerId)
}

export function setCrcField(buffer: Buffer, at: number, crc: number): void {
  buffer.writeUInt32BE(crc, at + BatchField.crc)
}
