/** Writes messages in Protobuf's binary encoding, with fields in the order of their numbers. */
import { type Field, type FieldKind, type MessageValue, type Value } from '../types/linked-types.ts'

export const WIRE = { varint: 0, fixed64: 1, delimited: 2, startGroup: 3, endGroup: 4, fixed32: 5 } as const

export function wireTypeOf(kind: FieldKind): number {
  if (kind === 'string' || kind === 'bytes' || kind === 'message') return WIRE.delimited
  if (kind === 'double' || kind === 'fixed64' || kind === 'sfixed64') return WIRE.fixed64
  if (kind === 'float' || kind === 'fixed32' || kind === 'sfixed32') return WIRE.fixed32
  return kind === 'group' ? WIRE.startGroup : WIRE.varint
}

export function writeMessage(message: MessageValue): Buffer {
  const writer = new BinaryWriter()
  writer.message(message)
  return writer.finish()
}

function isZero(value: Value): boolean {
  if (value instanceof Uint8Array) return value.length === 0
  return Object.is(value, 0) || value === 0n || value === false || value === ''
}

class BinaryWriter {
  #buffer = Buffer.allocUnsafe(256)
  #end = 0

  finish(): Buffer {
    return this.#buffer.subarray(0, this.#end)
  }

  message(message: MessageValue, keepsZeros = false): void {
    for (const [field, value] of [...message].sort(([a], [b]) => a.number - b.number)) {
      if (!Array.isArray(value)) {
        if (field.hasPresence || keepsZeros || !isZero(value)) this.#field(field, value)
      } else if (!field.isPacked) for (const item of value) this.#field(field, item)
      else if (value.length > 0) {
        this.#varint(field.number * 8 + WIRE.delimited)
        this.#delimited(() => value.forEach((item) => this.#scalar(field.kind, item)))
      }
    }
  }

  #field(field: Field, value: Value): void {
    this.#varint(field.number * 8 + wireTypeOf(field.kind))
    if (!(value instanceof Map)) this.#scalar(field.kind, value)
    else if (field.kind === 'message') this.#delimited(() => this.message(value, field.message?.isMapEntry))
    else {
      this.message(value)
      this.#varint(field.number * 8 + WIRE.endGroup)
    }
  }

  #scalar(kind: FieldKind, value: Value): void {
    if (typeof value === 'string' || value instanceof Uint8Array) {
      const bytes = typeof value === 'string' ? Buffer.from(value) : value
      this.#varint(bytes.length)
      this.#reserve(bytes.length).set(bytes, this.#end)
      this.#end += bytes.length
      return
    }
    const [buffer, wireType] = [this.#reserve(8), wireTypeOf(kind)]
    if (kind === 'double') this.#end = buffer.writeDoubleLE(Number(value), this.#end)
    else if (kind === 'float') this.#end = buffer.writeFloatLE(Number(value), this.#end)
    else if (wireType === WIRE.fixed32) this.#end = buffer.writeUInt32LE(Number(value) >>> 0, this.#end)
    else {
      const integer = BigInt(value as number | bigint | boolean)
      const bits = BigInt.asUintN(64, kind.startsWith('sint') ? (integer << 1n) ^ (integer >> 63n) : integer)
      if (wireType === WIRE.fixed64) this.#end = buffer.writeBigUInt64LE(bits, this.#end)
      else this.#wideVarint(bits)
    }
  }

  /** Writes the content first, and then moves it behind its length. */
  #delimited(write: () => void): void {
    const start = this.#end
    write()
    const length = this.#end - start
    const lengthBytes = Math.ceil((32 - Math.clz32(length | 1)) / 7)
    this.#reserve(lengthBytes + 10).copyWithin(start + lengthBytes, start, start + length)
    this.#end = start
    this.#varint(length)
    this.#end += length
  }

  #varint(value: number): void {
    const buffer = this.#reserve(5)
    for (; value >= 0x80; value >>>= 7) buffer[this.#end++] = (value & 0x7f) | 0x80
    buffer[this.#end++] = value
  }

  #wideVarint(value: bigint): void {
    const buffer = this.#reserve(10)
    for (; value > 0xffff_ffffn; value >>= 7n) buffer[this.#end++] = Number(value & 0x7fn) | 0x80
    this.#varint(Number(value))
  }

  #reserve(bytes: number): Buffer {
    if (this.#end + bytes > this.#buffer.length) this.#buffer = Buffer.concat([this.#buffer], 2 * (this.#end + bytes))
    return this.#buffer
  }
}
