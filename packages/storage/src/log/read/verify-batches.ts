/**
 * Verifies the checksums of consecutive batches. For a small batch, a native call costs more than the checksum itself,
 * so one call covers a chain of batches.
 *
 * The checksum of a batch omits its first 21 bytes. For the duration of the call, these bytes become a *link* between
 * two batches. The link returns the CRC register to its initial value if the previous batch matches its stored
 * checksum. The chain then has the checksum of its last batch. A link maps different register values to different
 * values, so a chain detects a corrupt batch exactly when the batch's own checksum does. Several corrupt batches cancel
 * out with a probability of 2^-32.
 */
import { assert } from '@kavka/kernel'
import { BatchField, batchSizeBytes, crc32c, LOG_OVERHEAD_BYTES, verifyBatchCrc } from '@kavka/protocol'

/** The first byte that the checksum of a batch covers, which is also the length of a link. */
const COVERED_FROM = BatchField.attributes
/** These four bytes, in little-endian order, take the CRC-32C register from 0 to its initial value. */
const INITIALIZING_WORD = 0x641f_6454
const LINKS_MAX = 512

/** For each link: its position, and the bytes that it has replaced. */
const SAVED_WORDS = 7
const saved = new Int32Array(LINKS_MAX * SAVED_WORDS)

/**
 * Returns the position of the first batch whose checksum does not match, or `end`. The range must consist of complete
 * batches. Its bytes change during the call, so no I/O may be using them.
 */
export function verifiedEnd(batches: Buffer, start: number, end: number): number {
  const view = new DataView(batches.buffer, batches.byteOffset, batches.length)
  let at = start
  while (at < end) {
    const chainEnd = verifyChain(batches, view, at, end)
    if (chainEnd === null) return findCorrupt(batches, at, end)
    at = chainEnd
  }
  return end
}

function findCorrupt(batches: Buffer, start: number, end: number): number {
  let at = start
  while (at < end && verifyBatchCrc(batches, at)) at += batchSizeBytes(batches, at)
  assert(at < end, 'a chain of valid batches has the checksum of its last batch')
  return at
}

/** Returns the end of the chain that begins at `start`, or null if one of its batches is corrupt. */
function verifyChain(batches: Buffer, view: DataView, start: number, end: number): number | null {
  let crc = view.getInt32(start + BatchField.crc)
  let at = start + sizeAt(view, start)
  let links = 0
  for (; at < end && links < LINKS_MAX; links++) {
    const sizeBytes = sizeAt(view, at)
    const nextCrc = view.getInt32(at + BatchField.crc)
    link(view, at, crc, links * SAVED_WORDS)
    crc = nextCrc
    at += sizeBytes
  }
  const computed = crc32c(batches, start + COVERED_FROM, at)
  while (links > 0) restore(view, --links * SAVED_WORDS)
  return computed === crc >>> 0 ? at : null
}

function sizeAt(view: DataView, at: number): number {
  return view.getInt32(at + BatchField.length) + LOG_OVERHEAD_BYTES
}

/** A valid batch leaves the complement of its checksum in the register. The same word clears it. */
function link(view: DataView, at: number, previousCrc: number, slot: number): void {
  saved[slot] = at
  saved[slot + 1] = view.getInt32(at, true)
  saved[slot + 2] = view.getInt32(at + 4, true)
  saved[slot + 3] = view.getInt32(at + 8, true)
  saved[slot + 4] = view.getInt32(at + 12, true)
  saved[slot + 5] = view.getUint8(at + 16)
  saved[slot + 6] = view.getInt32(at + 17, true)
  view.setInt32(at, ~previousCrc, true)
  view.setInt32(at + 4, 0, true)
  view.setInt32(at + 8, 0, true)
  view.setInt32(at + 12, 0, true)
  view.setUint8(at + 16, 0)
  view.setInt32(at + 17, INITIALIZING_WORD, true)
}

function restore(view: DataView, slot: number): void {
  const at = saved[slot]!
  view.setInt32(at, saved[slot + 1]!, true)
  view.setInt32(at + 4, saved[slot + 2]!, true)
  view.setInt32(at + 8, saved[slot + 3]!, true)
  view.setInt32(at + 12, saved[slot + 4]!, true)
  view.setUint8(at + 16, saved[slot + 5]!)
  view.setInt32(at + 17, saved[slot + 6]!, true)
}
