/** Writes messages in Protobuf's binary encoding, with fields in the order of their numbers. */
import { type ByteWriter, written } from '../../byte-writer.ts'
import { type Field, type FieldKind, type MessageValue, sortedFields, type Value } from '../types/linked-types.ts'

export const WIRE = { varint: 0, fixed64: 1, delimited: 2, startGroup: 3, endGroup: 4, fixed32: 5 } as const

export function wireTypeOf(kind: FieldKind): number {
  if (kind === 'string' || kind === 'bytes' || kind === 'message') return WIRE.delimited
  if (kind === 'double' || kind === 'fixed64' || kind === 'sfixed64') return WIRE.fixed64
  if (kind === 'float' || kind === 'fixed32' || kind === 'sfixed32') return WIRE.fixed32
  return kind === 'group' ? WIRE.startGroup : WIRE.varint
}

export function writeMessage(message: MessageValue): Buffer {
  return written((out) => writeFields(out, message, false))
}

function isZero(value: Value): boolean {
  if (typeof value === 'string') return value === ''
  if (typeof value === 'object') return value instanceof Uint8Array && value.length === 0
  return Object.is(value, 0) || value === 0n || value === false
}

function writeFields(out: ByteWriter, message: MessageValue, keepsZeros: boolean): void {
  for (const field of sortedFields(message)) writeValues(out, field, message.get(field)!, keepsZeros)
}

/** A zero is left out unless the field has presence. A map entry keeps its zeros. */
export function writeValues(out: ByteWriter, field: Field, value: Value | Value[], keepsZeros = false): void {
  if (!Array.isArray(value)) {
    if (field.hasPresence || keepsZeros || !isZero(value)) writeField(out, field, value)
  } else if (!field.isPacked) for (const item of value) writeField(out, field, item)
  else if (value.length > 0) {
    const start = openField(out, field)
    for (const item of value) writeScalar(out, field.kind, item)
    closeField(out, field, start)
  }
}

function writeField(out: ByteWriter, field: Field, value: Value): void {
  if (value instanceof Map) {
    const start = openField(out, field)
    writeFields(out, value, field.message?.isMapEntry === true)
    closeField(out, field, start)
  } else {
    out.varint(field.number * 8 + wireTypeOf(field.kind))
    writeScalar(out, field.kind, value)
  }
}

/** Starts a group or a length-delimited value. Returns the position of the byte that is reserved for the length. */
export function openField(out: ByteWriter, { number, kind }: Field): number {
  out.varint(number * 8 + (kind === 'group' ? WIRE.startGroup : WIRE.delimited))
  return out.append(kind === 'group' ? 0 : 1)
}

function writeScalar(out: ByteWriter, kind: FieldKind, value: Value): void {
  if (typeof value === 'string') return out.string(value, 1)
  if (value instanceof Uint8Array) {
    out.varint(value.length)
    return out.bytes(value)
  }
  if (typeof value === 'boolean') return out.byte(value ? 1 : 0)
  if (kind === 'double' || kind === 'float') return out.float(Number(value), kind === 'float' ? 4 : 8)
  const wireType = wireTypeOf(kind)
  const isZigzag = kind === 'sint32' || kind === 'sint64'
  if (wireType === WIRE.varint && typeof value === 'number' && value >= 0 && !isZigzag) return out.varint(value)
  const integer = BigInt(value as number | bigint)
  const bits = BigInt.asUintN(64, isZigzag ? (integer << 1n) ^ (integer >> 63n) : integer)
  if (wireType === WIRE.varint) return out.wideVarint(bits)
  const at = out.append(wireType === WIRE.fixed32 ? 4 : 8)
  if (wireType === WIRE.fixed32) out.buffer.writeUInt32LE(Number(value) >>> 0, at)
  else out.buffer.writeBigUInt64LE(bits, at)
}

/** A length of more than one byte moves the content. */
export function closeField(out: ByteWriter, { number, kind }: Field, start: number): void {
  if (kind === 'group') return out.varint(number * 8 + WIRE.endGroup)
  const length = out.length - start - 1
  const lengthBytes = Math.ceil((32 - Math.clz32(length | 1)) / 7)
  if (lengthBytes > 1) {
    out.append(lengthBytes - 1)
    out.buffer.copyWithin(start + lengthBytes, start + 1, start + 1 + length)
  }
  out.length = start
  out.varint(length)
  out.length += length
}
