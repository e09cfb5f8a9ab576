/**
 * Walks the frame and block headers of a zstd stream (RFC 8878) without decompressing it. The decoder of Node.js 26.0
 * returns the content of an unfinished frame without an error, but consumers fail on that frame.
 */
import { failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'

const MAGIC = 0xfd2fb528
/** The low four bits can have any value. */
const SKIPPABLE_MAGIC = 0x184d2a50
/** No frame is shorter than the header of a skippable frame. */
const FRAME_BYTES_MIN = 8
const BLOCK_HEADER_BYTES = 3
const CHECKSUM_BYTES = 4
const SINGLE_SEGMENT_FLAG = 0x20
const CHECKSUM_FLAG = 0x04
const DICTIONARY_ID_BYTES = [0, 1, 2, 4] as const
const CONTENT_SIZE_BYTES = [0, 2, 4, 8] as const
const RLE_BLOCK = 1
/** The descriptor of a 128 MiB window, the limit of a streaming decoder such as Java's. */
const WINDOW_DESCRIPTOR_MAX = (27 - 10) << 3

/** Succeeds if `data` consists of complete frames. */
export function checkZstdFrames(data: Buffer): Result<{ readonly isPortable: boolean }, string> {
  let isPortable = true
  for (let at = 0; at < data.length;) {
    if (data.length - at < FRAME_BYTES_MIN) return failure(unfinished(at))
    const magic = data.readUInt32LE(at)
    const isSkippable = magic >>> 4 === SKIPPABLE_MAGIC >>> 4
    if (!isSkippable && magic !== MAGIC) return failure(`no frame starts at byte ${at}`)
    const end = isSkippable ? at + FRAME_BYTES_MIN + data.readUInt32LE(at + 4) : frameEnd(data, at)
    if (end > data.length) return failure(unfinished(at))
    const hasWindow = !isSkippable && (data[at + 4]! & SINGLE_SEGMENT_FLAG) === 0
    if (hasWindow && data[at + 5]! > WINDOW_DESCRIPTOR_MAX) isPortable = false
    at = end
  }
  return success({ isPortable })
}

/** The result is beyond `data` if the frame is unfinished. */
function frameEnd(data: Buffer, start: number): number {
  const descriptor = data[start + 4]!
  const sizeBytes = CONTENT_SIZE_BYTES[descriptor >>> 6]!
  // A single-segment frame has no window descriptor, and always has a content size.
  const windowAndSizeBytes = (descriptor & SINGLE_SEGMENT_FLAG) === 0 ? 1 + sizeBytes : Math.max(1, sizeBytes)
  let at = start + 5 + windowAndSizeBytes + DICTIONARY_ID_BYTES[descriptor & 3]!
  while (at + BLOCK_HEADER_BYTES <= data.length) {
    const header = data.readUIntLE(at, BLOCK_HEADER_BYTES)
    at += BLOCK_HEADER_BYTES + (((header >>> 1) & 3) === RLE_BLOCK ? 1 : header >>> 3)
    const isLast = (header & 1) === 1
    if (isLast) return (descriptor & CHECKSUM_FLAG) === 0 ? at : at + CHECKSUM_BYTES
  }
  return Infinity
}

function unfinished(at: number): string {
  return `the frame at byte ${at} is truncated or was not ended`
}
