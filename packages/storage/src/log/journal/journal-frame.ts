/**
 * The format of a journal frame, which is the unit of one write and one sync. All integers are big-endian.
 *
 *   frame:  journal ID (8)  CRC-32C of the rest up to the records (4)  number (6)  table length (4)  table  records
 *   table:  for each entry: segment ID (6)  position (6)  end offset (float64)  length (4)  `prefixChecksum` (4)
 *           address length (2)  address
 *
 * The table has its own checksum, so corrupt records can still be attributed to their partition. The journal ID is
 * random, so the records of a client cannot imitate a frame.
 */
import { assert } from '@kavka/kernel'
import { batchesIn, batchSizeBytes, crc32c, verifyBatchCrc } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import type { LogAddress } from '../sync/writer-journal.ts'

export const JOURNAL_ID_BYTES = 8
/** The start of a record batch, up to and including its own CRC. */
const BATCH_PREFIX_BYTES = 21
const FRAME = { crc: 8, number: 12, tableBytes: 18, table: 22 } as const
const ENTRY = { segmentId: 0, position: 6, endOffset: 12, length: 20, crc: 24, addressBytes: 28, address: 30 } as const

export interface SegmentAddress extends LogAddress {
  readonly baseOffset: number
}

/** Bytes that have been written to a segment file at `position`. */
export interface WrittenBytes {
  readonly position: number
  readonly buffers: readonly Buffer[]
  readonly sizeBytes: number
  readonly endOffset: number
}

export interface JournalEntry {
  readonly segmentId: number
  readonly address: Buffer
  readonly position: number
  readonly endOffset: number
  readonly records: Buffer
  readonly crc: number
}

export function logKey({ topicId, name }: LogAddress): string {
  return `${topicId}/${name}`
}

export function encodeAddress(log: LogAddress, baseOffset: number): Buffer {
  return Buffer.from(`${logKey(log)}/${baseOffset}`)
}

export function decodeAddress(address: Buffer): SegmentAddress {
  const [topicId, name, baseOffset] = address.toString().split('/')
  return { topicId: topicId as Uuid, name: name!, baseOffset: Number(baseOffset) }
}

export function entryBytes(address: Buffer, { sizeBytes }: WrittenBytes): number {
  return ENTRY.address + address.length + sizeBytes
}

/** Copies the records, because the buffers of a follower are reused after the event-loop tick. */
export class FrameBuilder {
  #head: Buffer = Buffer.alloc(0)
  #records: Buffer = Buffer.alloc(0)
  #headBytes: number = FRAME.table
  #recordBytes = 0

  get isEmpty(): boolean {
    return this.#headBytes === FRAME.table
  }

  get sizeBytes(): number {
    return this.#headBytes + this.#recordBytes
  }

  add(segmentId: number, address: Buffer, written: WrittenBytes): void {
    const at = this.#headBytes
    const start = this.#recordBytes
    this.#headBytes += ENTRY.address + address.length
    const head = (this.#head = grown(this.#head, this.#headBytes))
    const records = (this.#records = grown(this.#records, start + written.sizeBytes))
    for (const buffer of written.buffers) {
      records.set(buffer, this.#recordBytes)
      this.#recordBytes += buffer.length
    }
    assert(this.#recordBytes - start === written.sizeBytes, 'a run has the size of its buffers')
    head.writeUIntBE(segmentId, at + ENTRY.segmentId, 6)
    head.writeUIntBE(written.position, at + ENTRY.position, 6)
    head.writeDoubleBE(written.endOffset, at + ENTRY.endOffset)
    head.writeUInt32BE(written.sizeBytes, at + ENTRY.length)
    head.writeUInt32BE(prefixChecksum(records, start, this.#recordBytes), at + ENTRY.crc)
    head.writeUInt16BE(address.length, at + ENTRY.addressBytes)
    head.set(address, at + ENTRY.address)
  }

  /** Returns the frame and starts the next one. The buffers are valid until the next `add`. */
  finish(journalId: Buffer, frameNumber: number): Buffer[] {
    const head = this.#head.subarray(0, this.#headBytes)
    const records = this.#records.subarray(0, this.#recordBytes)
    head.set(journalId)
    head.writeUIntBE(frameNumber, FRAME.number, 6)
    head.writeUInt32BE(head.length - FRAME.table, FRAME.tableBytes)
    head.writeUInt32BE(crc32c(head, FRAME.number), FRAME.crc)
    this.#headBytes = FRAME.table
    this.#recordBytes = 0
    return [head, records]
  }
}

/** The CRC of each batch covers the rest. A second pass over the records would double the checksum work. */
function prefixChecksum(batches: Buffer, start: number, end: number): number {
  let checksum = 0
  for (let at = start; at < end; at += batchSizeBytes(batches, at))
    checksum = (Math.imul(checksum, 31) + crc32c(batches, at, at + BATCH_PREFIX_BYTES)) >>> 0
  return checksum
}

/** Whether these are the bytes that an entry with this checksum was written for. */
export function matchesChecksum(records: Buffer, crc: number): boolean {
  return !hasCorruptBatch(records) && prefixChecksum(records, 0, records.length) === crc
}

/** The checksum of a batch does not cover its base offset and its leader epoch. */
export function hasCorruptBatch(records: Buffer): boolean {
  for (const step of batchesIn(records)) if (step.kind !== 'complete' || !verifyBatchCrc(records, step.at)) return true
  return false
}

function grown(buffer: Buffer, sizeBytes: number): Buffer {
  if (sizeBytes <= buffer.length) return buffer
  const larger = Buffer.allocUnsafeSlow(Math.max(sizeBytes, 2 * buffer.length))
  larger.set(buffer)
  return larger
}

/** Finds every frame with an intact table, also after corrupt bytes and from earlier uses of the file. */
export function* findFrames(content: Buffer, journalId: Buffer): Iterable<{ number: number; at: number }> {
  for (let at = content.indexOf(journalId); at >= 0; at = content.indexOf(journalId, at + 1)) {
    if (at + FRAME.table > content.length) return
    const tableEnd = at + FRAME.table + content.readUInt32BE(at + FRAME.tableBytes)
    if (tableEnd > content.length) continue
    if (crc32c(content, at + FRAME.number, tableEnd) === content.readUInt32BE(at + FRAME.crc))
      yield { number: content.readUIntBE(at + FRAME.number, 6), at }
  }
}

/** `frameAt` comes from `findFrames`. The records are not verified. */
export function* readEntries(content: Buffer, frameAt: number): Iterable<JournalEntry> {
  const tableEnd = frameAt + FRAME.table + content.readUInt32BE(frameAt + FRAME.tableBytes)
  let recordsAt = tableEnd
  for (let at = frameAt + FRAME.table; at < tableEnd;) {
    const next = at + ENTRY.address + content.readUInt16BE(at + ENTRY.addressBytes)
    const length = content.readUInt32BE(at + ENTRY.length)
    yield {
      segmentId: content.readUIntBE(at + ENTRY.segmentId, 6),
      address: content.subarray(at + ENTRY.address, next),
      position: content.readUIntBE(at + ENTRY.position, 6),
      endOffset: content.readDoubleBE(at + ENTRY.endOffset),
      records: content.subarray(recordsAt, recordsAt + length),
      crc: content.readUInt32BE(at + ENTRY.crc),
    }
    recordsAt += length
    at = next
  }
}
