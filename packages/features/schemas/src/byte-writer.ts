/** The output of the binary encoders. They share one buffer, and each payload is copied out of it once. */
import { assert } from '@kavka/kernel'
import { reject } from './rejection.ts'

const SHARED_BYTES = 64 * 1024
/** A loop copies short text faster than a native call does. */
const SHORT_TEXT = 48
const SHORT_PAYLOAD = 64

let shared: Buffer | null = null
let isWriting = false

/** Returns the prefix and the bytes that `write` appends. */
export function written(write: (out: ByteWriter) => void, prefix?: Uint8Array, bytesMax = Infinity): Buffer {
  assert(!isWriting, 'one encoder at a time uses the shared buffer')
  isWriting = true
  try {
    const out = new ByteWriter((shared ??= Buffer.allocUnsafeSlow(SHARED_BYTES)), bytesMax)
    if (prefix !== undefined) for (let at = 0; at < prefix.length; at++) out.byte(prefix[at]!)
    write(out)
    const bytes = Buffer.allocUnsafe(out.length)
    const { buffer, length } = out
    if (length > SHORT_PAYLOAD) buffer.copy(bytes, 0, 0, length)
    else for (let at = 0; at < length; at++) bytes[at] = buffer[at]!
    return bytes
  } finally {
    isWriting = false
  }
}

export class ByteWriter {
  buffer: Buffer
  /** Lowering it discards the last bytes. */
  length = 0
  readonly #bytesMax: number

  constructor(buffer: Buffer, bytesMax: number) {
    this.buffer = buffer
    this.#bytesMax = bytesMax
  }

  /** Returns the position of the appended bytes. May replace `buffer`, so callers must read it afterwards. */
  append(count: number): number {
    const at = this.length
    this.length += count
    if (this.length > this.buffer.length) this.#grow()
    return at
  }

  byte(byte: number): void {
    const at = this.append(1)
    this.buffer[at] = byte
  }

  bytes(bytes: Uint8Array): void {
    const at = this.append(bytes.length)
    this.buffer.set(bytes, at)
  }

  /** `value` is a safe integer that is not negative. */
  varint(value: number): void {
    for (; value > 0x7fff_ffff; value = Math.floor(value / 0x80)) this.byte((value & 0x7f) | 0x80)
    for (; value > 0x7f; value >>= 7) this.byte((value & 0x7f) | 0x80)
    this.byte(value)
  }

  wideVarint(value: bigint): void {
    for (; value > 0x1f_ffff_ffff_ffffn; value >>= 7n) this.byte(Number(value & 0x7fn) | 0x80)
    this.varint(Number(value))
  }

  float(value: number, size: 4 | 8): void {
    const at = this.append(size)
    if (size === 4) this.buffer.writeFloatLE(value, at)
    else this.buffer.writeDoubleLE(value, at)
  }

  /** Writes UTF-8 after its length. A `lengthFactor` of 2 gives the zigzag form of the length. */
  string(text: string, lengthFactor: 1 | 2): void {
    if (text.length <= SHORT_TEXT) {
      const start = this.append(1 + text.length)
      const { buffer } = this
      let bits = 0
      for (let index = 0; index < text.length; index++) bits |= buffer[start + 1 + index] = text.charCodeAt(index)
      buffer[start] = text.length * lengthFactor
      if (bits < 0x80) return
      this.length = start
    }
    const size = Buffer.byteLength(text)
    this.varint(size * lengthFactor)
    const at = this.append(size)
    this.buffer.write(text, at)
  }

  #grow(): void {
    if (this.length > this.#bytesMax) reject(`The encoded value exceeds ${this.#bytesMax} bytes`)
    this.buffer = Buffer.concat([this.buffer], Math.min(2 * this.length, this.#bytesMax))
  }
}
