/**
 * Stores and outputs keep bytes as binary strings, with one character per byte. Such a string sorts as its bytes do,
 * cannot be changed by an application, and does not keep a pooled buffer or a fetch response alive.
 */

export const INT32_BYTES = 4
export const INT64_BYTES = 8

const TWO_TO_32 = 2 ** 32
/** V8 makes a substring of this length a view, which would keep the application's whole text alive. */
const VIEW_LENGTH_MIN = 13
const UTF8_BYTES_MAX = 3
const NOT_ASCII = /[\u0080-\uffff]/
const scratch = Buffer.allocUnsafeSlow(49_152)

export function binaryOf(bytes: Buffer): string {
  return bytes.toString('latin1')
}

export function bytesOf(binary: string): Buffer {
  return Buffer.from(binary, 'latin1')
}

/** ASCII text is its own binary string. */
export function isAscii(text: string): boolean {
  if (text.length >= VIEW_LENGTH_MIN) return !NOT_ASCII.test(text)
  let bits = 0
  for (let index = 0; index < text.length; index++) bits |= text.charCodeAt(index)
  return bits < 0x80
}

/** The bytes of the text in UTF-8. */
export function binaryOfText(text: string): string {
  if (text.length < VIEW_LENGTH_MIN && isAscii(text)) return text
  if (text.length * UTF8_BYTES_MAX > scratch.length) return binaryOf(Buffer.from(text))
  return scratch.toString('latin1', 0, scratch.write(text))
}

export function int32(value: number): string {
  return String.fromCharCode(value >>> 24, (value >>> 16) & 255, (value >>> 8) & 255, value & 255)
}

/** Big-endian, so values that are not negative sort in numeric order. */
export function int64(value: number): string {
  const high = Math.floor(value / TWO_TO_32)
  return String.fromCharCode(
    high >>> 24,
    (high >>> 16) & 255,
    (high >>> 8) & 255,
    high & 255,
    value >>> 24,
    (value >>> 16) & 255,
    (value >>> 8) & 255,
    value & 255,
  )
}

export function readInt32(binary: string, at: number): number {
  const high = (binary.charCodeAt(at) << 24) | (binary.charCodeAt(at + 1) << 16)
  return high | (binary.charCodeAt(at + 2) << 8) | binary.charCodeAt(at + 3)
}

export function readInt64(binary: string, at: number): number {
  return readInt32(binary, at) * TWO_TO_32 + (readInt32(binary, at + INT32_BYTES) >>> 0)
}

/** Prefixes the length, so that no key is the beginning of another. */
export function delimited(binary: string): string {
  return int32(binary.length) + binary
}
