/**
 * The LZ4 block format. A block is a series of sequences: a token with two 4-bit lengths, literals, and the 16-bit
 * distance to an earlier match. The last sequence has only literals.
 *
 * This is not a library, because lz4js checks no bounds, and @platformatic/wasm-utils 0.3 becomes unusable after
 * repeated corrupt input.
 */
import { assert } from '@kavka/kernel'

const MATCH_BYTES_MIN = 4
/** The format requires that a block ends with this many literals. */
const LAST_LITERALS = 5
/** The format requires that the last match starts at least this far before the end. */
const LAST_MATCH_MARGIN = 12
/** This length in a token continues in the following bytes. */
const EXTENDED = 15
const HASH_BITS = 12
/** Below this length, a loop copies faster than a call into the runtime. */
const BULK_COPY_BYTES_MIN = 48

/** The latest position of each hash of four bytes. */
const positions = new Uint16Array(2 ** HASH_BITS)

export function compressLz4Block(plain: Buffer): Buffer {
  assert(plain.length <= 2 ** 16, 'positions in an LZ4 block must fit 16 bits', { bytes: plain.length })
  const block = Buffer.allocUnsafe(plain.length + Math.ceil(plain.length / 255) + 16)
  const words = new DataView(plain.buffer, plain.byteOffset, plain.length)
  positions.fill(0)
  let size = 0
  let literalsAt = 0
  for (let at = 1; at <= plain.length - LAST_MATCH_MARGIN;) {
    const word = words.getInt32(at, true)
    const hash = Math.imul(word, 0x9e37_79b1) >>> (32 - HASH_BITS)
    const distance = at - positions[hash]!
    positions[hash] = at
    if (words.getInt32(at - distance, true) !== word) {
      // Growing steps cross incompressible data quickly.
      at += 1 + ((at - literalsAt) >> 6)
      continue
    }
    let end = at + MATCH_BYTES_MIN
    while (end < plain.length - LAST_LITERALS && plain[end] === plain[end - distance]) end++
    while (at > literalsAt && at > distance && plain[at - 1] === plain[at - 1 - distance]) at--
    const tokenAt = size
    const matchLength = end - at - MATCH_BYTES_MIN
    size = writeLiterals(block, size, plain, literalsAt, at)
    block[tokenAt]! |= Math.min(matchLength, EXTENDED)
    size = writeExtension(block, block.writeUInt16LE(distance, size), matchLength)
    at = literalsAt = end
  }
  return block.subarray(0, writeLiterals(block, size, plain, literalsAt, plain.length))
}

/** Writes a token and its literals, and returns the position after them. */
function writeLiterals(block: Buffer, tokenAt: number, plain: Buffer, start: number, end: number): number {
  const length = end - start
  block[tokenAt] = Math.min(length, EXTENDED) << 4
  const at = writeExtension(block, tokenAt + 1, length)
  copy(plain, start, block, at, length)
  return at + length
}

function writeExtension(block: Buffer, start: number, length: number): number {
  let at = start
  for (let left = length - EXTENDED; left >= 0; left -= 255) block[at++] = Math.min(left, 255)
  return at
}

export function decompressLz4Block(block: Buffer, bytesMax: number): Buffer {
  const plain = Buffer.allocUnsafe(bytesMax)
  const input: Input = { block, at: 0 }
  let size = 0
  for (;;) {
    const token = readByte(input)
    const literals = readLength(input, token >> 4)
    if (literals > bytesMax - size) throw tooLong(bytesMax)
    if (literals > block.length - input.at) throw new Error('the block is truncated')
    copy(block, input.at, plain, size, literals)
    input.at += literals
    size += literals
    // A view would retain the unused memory, which the caller's size limit does not count.
    if (input.at === block.length) return size === bytesMax ? plain : Buffer.from(plain.subarray(0, size))
    const distance = readByte(input) | (readByte(input) << 8)
    if (distance === 0 || distance > size) throw new Error('a match starts outside the block')
    const end = size + MATCH_BYTES_MIN + readLength(input, token & EXTENDED)
    if (end > bytesMax) throw tooLong(bytesMax)
    // A match can overlap its own output, so each step copies only the bytes that exist already.
    for (const from = size - distance; size < end;) {
      const length = Math.min(size - from, end - size)
      copy(plain, from, plain, size, length)
      size += length
    }
  }
}

interface Input {
  readonly block: Buffer
  at: number
}

function readByte(input: Input): number {
  if (input.at >= input.block.length) throw new Error('the block is truncated')
  return input.block[input.at++]!
}

function readLength(input: Input, inToken: number): number {
  let length = inToken
  for (let byte = inToken === EXTENDED ? 255 : 0; byte === 255; length += byte) byte = readByte(input)
  return length
}

function tooLong(bytesMax: number): Error {
  return new Error(`the block has more than ${bytesMax} bytes`)
}

function copy(source: Buffer, from: number, target: Buffer, to: number, length: number): void {
  if (length >= BULK_COPY_BYTES_MIN) source.copy(target, to, from, from + length)
  else for (let index = 0; index < length; index++) target[to + index] = source[from + index]!
}
