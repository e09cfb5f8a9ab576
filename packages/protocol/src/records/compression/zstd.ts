import { assert, failure, success } from '@kavka/kernel'
import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib'
import { undecodable } from '../record-fault.ts'
import type { Decompressed, DecompressOptions, Verified } from './codec.ts'
import { chunkSizeFor, zlibOutcome } from './zlib-outcome.ts'
import type { WithEngine } from './zlib-outcome.ts'
import { checkZstdFrames } from './zstd-frames.ts'

/** Kafka's default for `compression.zstd.level` (range -131072 to 22). */
const LEVEL_DEFAULT = 3

export function zstdCompress(data: Buffer, level = LEVEL_DEFAULT): Buffer {
  return zstdCompressSync(data, { params: { [constants.ZSTD_c_compressionLevel]: level } })
}

/** Decompresses all concatenated frames. An unfinished frame or trailing bytes that are not a frame are an error. */
export function zstdDecompress(data: Buffer, options: DecompressOptions): Decompressed {
  const verified = zstdVerify(data, options)
  return verified.ok ? success(verified.value.plain) : verified
}

/** The loop is needed because Node.js 26.0 silently stops after the first frame. */
function decompressFrames(data: Buffer, options: DecompressOptions): Decompressed {
  const pieces: Buffer[] = []
  let left = options.decompressedBytesMax
  const input = { at: 0 }
  while (input.at < data.length) {
    const from = input.at
    const frame = zlibOutcome('zstd', () => {
      const result = zstdDecompressSync(data.subarray(from), {
        maxOutputLength: left,
        // Later frames use the default, because each of many small frames would retain a large buffer.
        ...(from === 0 ? { chunkSize: chunkSizeFor(data) } : {}),
        info: true,
      }) as unknown as WithEngine
      input.at += result.engine.bytesWritten
      return result.buffer
    })
    if (!frame.ok) return frame
    assert(input.at > from, 'zstd used no input', { from })
    pieces.push(frame.value)
    // zlib requires a positive limit. An empty frame after the limit has been reached is harmless.
    left = Math.max(left - frame.value.length, 1)
  }
  return success(pieces.length === 1 ? pieces[0]! : Buffer.concat(pieces))
}

export function zstdVerify(data: Buffer, options: DecompressOptions): Verified {
  const frames = checkZstdFrames(data)
  if (!frames.ok) return failure(undecodable(`Failed to decompress zstd data: ${frames.error}`))
  const plain = decompressFrames(data, options)
  return plain.ok ? success({ plain: plain.value, isPortable: frames.value.isPortable }) : plain
}
