import { failure, success } from '@kavka/kernel'
import type { Zlib } from 'node:zlib'
import { tooLarge, undecodable } from '../record-fault.ts'
import type { Decompressed } from './codec.ts'

/** The result that node:zlib returns with `info: true`. The type declarations of node:zlib omit this type. */
export interface WithEngine {
  readonly buffer: Buffer
  /** `bytesWritten` is the number of input bytes consumed. */
  readonly engine: Zlib
}

/** Runs a node:zlib decompressor. Errors with a code indicate invalid input and are returned as values. */
export function zlibOutcome(codec: string, run: () => Buffer): Decompressed {
  try {
    return success(run())
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    if (code === undefined) throw error
    if (code === 'ERR_BUFFER_TOO_LARGE') return failure(tooLarge(`${codec} data exceeds the decompressed size limit`))
    return failure(undecodable(`Failed to decompress ${codec} data: ${message}`))
  }
}

const CHUNK_BYTES_MIN = 16 * 1024
const CHUNK_BYTES_MAX = 1024 * 1024

/** The size of zlib's output buffers. With the default of 16 KiB, a large batch takes up to a third more CPU time. */
export function chunkSizeFor(compressed: Buffer): number {
  return Math.min(Math.max(2 * compressed.length, CHUNK_BYTES_MIN), CHUNK_BYTES_MAX)
}
