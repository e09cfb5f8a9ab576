/**
 * The build of the client package replaces this file with `portable.ts`. Nothing chooses at run time, so a broker whose
 * native modules are missing fails to start instead of running slowly.
 */
import { crc32, crc32c } from '@node-rs/crc32'
import { compressSync as lz4Compress, uncompressSync as lz4Uncompress } from 'lz4-napi'
import { compressSync as snappyCompress, uncompressSync as snappyUncompress } from 'snappy'
import type { Primitives } from './primitives.ts'

/** lz4-napi writes and expects the uncompressed size before each raw block. */
const SIZE_PREFIX_BYTES = 4

/** Each import is read only in a call, so that a command loads just the modules that it uses. */
export const primitives: Primitives = {
  crc32: (bytes) => crc32(bytes),
  crc32c: (bytes) => crc32c(bytes),
  compressSnappy: (plain) => snappyCompress(plain),
  decompressSnappy: (block) => snappyUncompress(block, { asBuffer: true }) as Buffer,
  compressLz4: (plain) => lz4Compress(plain).subarray(SIZE_PREFIX_BYTES),
  decompressLz4(block, bytesMax) {
    const prefixed = Buffer.allocUnsafe(SIZE_PREFIX_BYTES + block.length)
    prefixed.writeUInt32LE(bytesMax)
    block.copy(prefixed, SIZE_PREFIX_BYTES)
    return lz4Uncompress(prefixed)
  },
}
