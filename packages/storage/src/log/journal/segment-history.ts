/**
 * Decides whether journal entries continue the history in a segment file. The file may not be the one that they were
 * written for, as when an operator has copied the partition from another broker. Only an intact batch is evidence of
 * another history. Zeros, torn writes and corrupt bytes are gaps, which the entries may fill.
 */
import type { File } from '@kavka/kernel'
import { BATCH_HEADER_BYTES, batchesIn, batchSizeBytes, LOG_OVERHEAD_BYTES, verifyBatchCrc } from '@kavka/protocol'
import { BatchView } from '../batches/batch-view.ts'
import { walkBatches } from '../batches/walk-batches.ts'
import { RELATIVE_OFFSET_MAX } from '../index/offset-index.ts'
import type { OffsetIndex } from '../index/offset-index.ts'
import type { JournalEntry } from './journal-frame.ts'

const BASE_OFFSET_BYTES = 8

export interface SegmentFacts {
  /** Unverified. Its last entries can be garbage after a power failure. */
  readIndex(): OffsetIndex
  /** The end of the previous entry that was replayed into the file, or null. */
  readonly knownEnd: number | null
  /** The base offset of the log's next segment, or Infinity. */
  readonly nextBaseOffset: number
}

type SegmentFile = Pick<File, 'readSync' | 'sizeBytes'>

interface Entry extends Pick<JournalEntry, 'position' | 'endOffset' | 'records'> {
  /** False if the records are corrupt. Their headers then prove nothing. */
  readonly isIntact: boolean
}

/** Returns why the entry does not belong in the file, or null. */
export function conflictWith(file: SegmentFile, entry: Entry, facts: SegmentFacts): string | null {
  const { knownEnd, nextBaseOffset } = facts
  if (entry.endOffset > nextBaseOffset) return `the next segment starts at offset ${nextBaseOffset}`
  const start = knownEnd ?? indexedPosition(file, facts.readIndex(), entry.position)
  return (start === entry.position ? null : conflictBefore(file, entry, start)) ?? conflictWithin(file, entry)
}

/** Returns the position of an indexed batch that starts before `position`, or 0. */
function indexedPosition(file: SegmentFile, index: OffsetIndex, position: number): number {
  for (let at = index.count - 1; at >= 0; at--) {
    const { offset, position: start } = index.entry(at)
    if (start > 0 && start < position && intactBatchAt(file, start)?.lastOffset === offset) return start
  }
  return 0
}

/** The batch before the entry must end exactly at its position, with an earlier offset and no later leader epoch. */
function conflictBefore(file: SegmentFile, { position, records, isIntact }: Entry, start: number): string | null {
  let previousAt = -1
  walkBatches(file, { start, end: file.sizeBytes() }, (batch, at) => {
    if (at + batch.sizeBytes < position) return null
    if (at < position) previousAt = at
    return 'stop'
  })
  const previous = previousAt < 0 ? null : intactBatchAt(file, previousAt)
  if (previous === null) return null
  const first = new BatchView(records, 0)
  // No history has such an offset in this segment, so the base offset is corrupt. The checksum does not cover it.
  if (isIntact && previous.lastOffset - first.baseOffset > RELATIVE_OFFSET_MAX) return null
  const isLater =
    previous.lastOffset >= first.baseOffset || (first.leaderEpoch >= 0 && previous.leaderEpoch > first.leaderEpoch)
  return (isIntact && isLater) || previousAt + previous.sizeBytes > position ? describe(previous, previousAt) : null
}

function conflictWithin(file: SegmentFile, { position, records }: Entry): string | null {
  const found = Buffer.allocUnsafe(records.length)
  const foundBytes = file.readSync(found, 0, found.length, position)
  if (found.compare(records, 0, foundBytes, 0, foundBytes) === 0) return null
  for (const step of batchesIn(records)) {
    const other = intactBatchAt(file, position + step.at)
    if (other !== null && isAnotherBatch(other.buffer, records.subarray(step.at)))
      return describe(other, position + step.at)
  }
  return null
}

/**
 * The checksum does not cover the base offset and the leader epoch. A torn write can leave zeros in them, and one byte
 * of the offset can flip. Another epoch is evidence, because a producer's retry writes the same records again.
 */
function isAnotherBatch(found: Buffer, expected: Buffer): boolean {
  const differs = (byte: number, at: number): boolean => byte !== 0 && byte !== expected[at]
  const firstAt = found.findIndex(differs)
  return firstAt >= BASE_OFFSET_BYTES || found.findLastIndex(differs) !== firstAt
}

function intactBatchAt(file: SegmentFile, position: number): BatchView | null {
  const head = Buffer.alloc(LOG_OVERHEAD_BYTES)
  file.readSync(head, 0, head.length, position)
  const end = position + batchSizeBytes(head, 0)
  if (end < position + BATCH_HEADER_BYTES || end > file.sizeBytes()) return null
  const bytes = Buffer.allocUnsafe(end - position)
  file.readSync(bytes, 0, bytes.length, position)
  const batch = new BatchView(bytes, 0)
  return batch.magic === 2 && verifyBatchCrc(bytes, 0) ? batch : null
}

function describe({ baseOffset, leaderEpoch }: BatchView, position: number): string {
  return `it has another batch at byte ${position} (offset ${baseOffset}, leader epoch ${leaderEpoch})`
}
