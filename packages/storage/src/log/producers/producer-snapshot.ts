/**
 * The `.snapshot` format (Kafka's ProducerSnapshot v1): version, CRC-32C of the rest, entry count, then 46 bytes per
 * entry. A producer can have several entries, one for each batch and the oldest first. Kafka and earlier releases keep
 * only the last one.
 */
import { failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { crc32c, int64At, writeInt64At } from '@kavka/protocol'
import { NO_SEQUENCE } from './producer-entry.ts'
import type { ProducerEntry, RememberedBatch } from './producer-entry.ts'

const VERSION = 1
const CRC_POSITION = 2
const CONTENT_POSITION = 6
const ENTRIES_POSITION = 10
const ENTRY_BYTES = 46

/**
 * `latest` stores one batch of each producer, as Kafka does, and `recall-batches.ts` finds earlier ones on demand. A
 * tiered log needs `all`, because those batches can be only in the bucket when their producer retries them.
 */
export type SnapshotBatches = 'latest' | 'all'

export function encodeProducerSnapshot(entries: Iterable<ProducerEntry>, kept: SnapshotBatches = 'latest'): Buffer {
  const sorted = [...entries].toSorted((a, b) => a.producerId - b.producerId)
  const countOf = ({ batches }: ProducerEntry): number => (kept === 'all' ? Math.max(1, batches.length) : 1)
  const count = sorted.reduce((sum, entry) => sum + countOf(entry), 0)
  const buffer = Buffer.alloc(ENTRIES_POSITION + count * ENTRY_BYTES)
  buffer.writeInt16BE(VERSION, 0)
  buffer.writeInt32BE(count, CONTENT_POSITION)
  let at = ENTRIES_POSITION
  for (const entry of sorted)
    for (let left = countOf(entry); left > 0; left--, at += ENTRY_BYTES) {
      const batch = entry.batches.at(-left)
      encodeEntry(buffer, at, left === 1 ? entry : { ...entry, lastTimestampMs: batch!.timestampMs }, batch)
    }
  buffer.writeUInt32BE(crc32c(buffer.subarray(CONTENT_POSITION)), CRC_POSITION)
  return buffer
}

/** The error message does not include the file name. */
export function decodeProducerSnapshot(buffer: Buffer): Result<ProducerEntry[], string> {
  if (buffer.length < ENTRIES_POSITION) return failure(`it has ${buffer.length} bytes, fewer than its header`)
  const version = buffer.readInt16BE(0)
  if (version !== VERSION) return failure(`its version is ${version}, expected ${VERSION}`)
  if (crc32c(buffer.subarray(CONTENT_POSITION)) !== buffer.readUInt32BE(CRC_POSITION))
    return failure('checksum mismatch')
  const count = buffer.readInt32BE(CONTENT_POSITION)
  if (buffer.length !== ENTRIES_POSITION + count * ENTRY_BYTES)
    return failure(`it declares ${count} producers in ${buffer.length} bytes`)
  const entries: ProducerEntry[] = []
  for (let at = ENTRIES_POSITION; at < buffer.length; at += ENTRY_BYTES) {
    const entry = decodeEntry(buffer, at)
    if (entries.at(-1)?.producerId === entry.producerId) entry.batches.unshift(...entries.pop()!.batches)
    entries.push(entry)
  }
  return success(entries)
}

function encodeEntry(buffer: Buffer, at: number, entry: ProducerEntry, last: RememberedBatch | undefined): void {
  writeInt64At(buffer, at, entry.producerId)
  buffer.writeInt16BE(entry.producerEpoch, at + 8)
  buffer.writeInt32BE(last?.lastSequence ?? NO_SEQUENCE, at + 10)
  writeInt64At(buffer, at + 14, last?.lastOffset ?? -1)
  buffer.writeInt32BE(last?.offsetDelta ?? 0, at + 22)
  writeInt64At(buffer, at + 26, entry.lastTimestampMs)
  buffer.writeInt32BE(entry.coordinatorEpoch, at + 34)
  writeInt64At(buffer, at + 38, entry.transactionStartOffset ?? -1)
}

function decodeEntry(buffer: Buffer, at: number): ProducerEntry {
  const lastOffset = int64At(buffer, at + 14)
  const timestampMs = int64At(buffer, at + 26)
  const transactionStartOffset = int64At(buffer, at + 38)
  const last = {
    lastSequence: buffer.readInt32BE(at + 10),
    lastOffset,
    offsetDelta: buffer.readInt32BE(at + 22),
    timestampMs,
  }
  return {
    producerId: int64At(buffer, at),
    producerEpoch: buffer.readInt16BE(at + 8),
    batches: lastOffset < 0 ? [] : [last],
    isIncomplete: lastOffset >= 0,
    lastTimestampMs: timestampMs,
    coordinatorEpoch: buffer.readInt32BE(at + 34),
    transactionStartOffset: transactionStartOffset < 0 ? null : transactionStartOffset,
  }
}
