/** The primitives of the client package, which has no native modules. */
import { crc32 } from 'node:zlib'
import { snappyCompressor, snappyUncompressor } from 'hysnappy'
import { crc32cInJavaScript } from './crc32c-in-javascript.ts'
import { compressLz4Block, decompressLz4Block } from './lz4-block.ts'
import type { Primitives } from './primitives.ts'

/** WebAssembly memory never shrinks, so a larger block gets an instance of its own. */
const SHARED_INSTANCE_BYTES_MAX = 4 * 1024 * 1024

// Created on first use, so that an application without Snappy needs no WebAssembly.
let compressor: ReturnType<typeof snappyCompressor> | undefined
let decompressor: ReturnType<typeof snappyUncompressor> | undefined

export const primitives: Primitives = {
  crc32,
  crc32c: (bytes) => crc32cInJavaScript(bytes, 0, bytes.length),
  compressSnappy: (plain) => asBuffer((compressor ??= snappyCompressor())(plain)),
  decompressSnappy(block, declaredBytes) {
    const isLarge = block.length + declaredBytes > SHARED_INSTANCE_BYTES_MAX
    const decompress = isLarge ? snappyUncompressor() : (decompressor ??= snappyUncompressor())
    return asBuffer(decompress(block, declaredBytes))
  },
  compressLz4: compressLz4Block,
  decompressLz4: decompressLz4Block,
}

function asBuffer({ buffer, byteOffset, byteLength }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, byteLength)
}
