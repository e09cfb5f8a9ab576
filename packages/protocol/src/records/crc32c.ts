import { crc32cInJavaScript } from './primitives/crc32c-in-javascript.ts'
import { primitives } from './primitives/native.ts'

/** Below this size, the overhead of a native call exceeds the cost of computing the checksum in JavaScript. */
const NATIVE_BYTES_MIN = 256

/** Returns the unsigned CRC-32C (Castagnoli) of the range, as used by record batches and LevelDB. */
export function crc32c(bytes: Uint8Array, start = 0, end = bytes.length): number {
  return end - start < NATIVE_BYTES_MIN
    ? crc32cInJavaScript(bytes, start, Math.min(end, bytes.length))
    : primitives.crc32c(bytes.subarray(start, end))
}
