/**
 * Finds the records that a consumer would still receive after an offset. Transaction markers, aborted records, and
 * offsets that retention or compaction has removed are not among them. Only batch headers are read.
 */
import { AbortedTransactions } from '@kavka/client'
import {
  batchBaseOffset,
  batchBaseTimestamp,
  batchDeleteHorizonMs,
  batchesIn,
  batchIsTransactional,
  batchLastOffset,
  batchLastOffsetDelta,
  batchMaxTimestamp,
  batchRecordCount,
  batchTimestampType,
} from '@kavka/protocol'
import type { Offset } from '@kavka/protocol'
import type { PartitionView } from '@kavka/replication'

type Source = Pick<PartitionView, 'log' | 'records'>

export interface Unread {
  /** Null if no record was found. `timestampMs` is negative if the record has none. */
  readonly first: { readonly offset: number; readonly timestampMs: number } | null
  /** Each offset that was not read counts as a record. */
  readonly records: number
}

interface Scan {
  first: Unread['first']
  /** The records below `scannedTo`. */
  counted: number
  scannedTo: number
  hasGaps: boolean
}

/** A longer backlog is not counted, because markers and aborted records hardly change it and reading it is costly. */
const COUNTED = { offsetsMax: 20_000, bytesMax: 4 * 1024 * 1024 } as const
const READ_BYTES = 256 * 1024
const SCANS_PER_LOG_MAX = 32
/** Compaction can remove records that a kept scan has counted. */
const SCAN_AGE_MS_MAX = 60_000

export class UnreadRecords {
  /** Scans end at the last stable offset (LSO), so a later measurement of the same offset can continue them. */
  readonly #scans = new WeakMap<Source['log'], Map<number, Scan & { readonly startedMs: number }>>()

  /** Reads while `mayRead` returns true. */
  async after(source: Source, offset: number, end: number, nowMs: number, mayRead: () => boolean): Promise<Unread> {
    const { log } = source
    const start = Math.max(offset, source.records.startOffset)
    if (start >= end) return { first: null, records: 0 }
    const scans = this.#scans.get(log) ?? new Map<number, ReturnType<typeof newScan>>()
    this.#scans.set(log, scans)
    const kept = scans.get(start)
    // Uploaded records never change, and a new scan would download them again.
    const isUploaded = start < log.logStartOffset
    const isFresh =
      kept !== undefined && (kept.first === null || isUploaded || nowMs - kept.startedMs < SCAN_AGE_MS_MAX)
    // The copy keeps concurrent measurements apart.
    const scan = isFresh && kept.scannedTo <= end ? { ...kept } : newScan(log, start, nowMs)
    const stableEnd = Math.min(end, log.lastStableOffset)
    const isShort = end - start <= COUNTED.offsetsMax
    for (let bytes = 0; scan.scannedTo < stableEnd && mayRead(); bytes += READ_BYTES) {
      if (scan.first !== null && !(scan.hasGaps && isShort && bytes < COUNTED.bytesMax)) break
      if (!(await readInto(scan, source, stableEnd, scan.hasGaps ? READ_BYTES : 1))) break
    }
    scans.delete(start)
    scans.set(start, { ...scan })
    if (scans.size > SCANS_PER_LOG_MAX) scans.delete(scans.keys().next().value!)
    // The records of an open transaction count, because they may still be committed.
    while (scan.first === null && scan.scannedTo >= stableEnd && scan.scannedTo < end && mayRead())
      if (!(await readInto(scan, source, end, 1))) break
    return { first: scan.first, records: scan.counted + end - scan.scannedTo }
  }
}

function newScan(log: Source['log'], start: number, startedMs: number): Scan & { readonly startedMs: number } {
  // Only a transaction marker sets the coordinator epoch of a producer.
  const hasGaps = log.cleaner.isCompacted || log.activeProducers.some(({ coordinatorEpoch }) => coordinatorEpoch >= 0)
  return { first: null, counted: 0, scannedTo: start, hasGaps, startedMs }
}

/** Returns false if the log cannot be read there. */
async function readInto(scan: Scan, { log, records: source }: Source, end: number, bytesMax: number): Promise<boolean> {
  const from = scan.scannedTo
  const read = await source.read({
    startOffset: from as Offset,
    endOffsetMax: end as Offset,
    bytesMax,
    minimum: 'at-least-one-batch',
    isolation: from < log.lastStableOffset ? 'read_committed' : 'read_uncommitted',
  })
  if (read.kind !== 'read') return false
  const aborted = new AbortedTransactions(read.aborted ?? [])
  for (const buffer of read.records) {
    for (const step of batchesIn(buffer)) {
      if (step.kind === 'corrupt' || step.kind === 'truncated') break
      const { at } = step
      const nextOffset = batchLastOffset(buffer, at) + 1
      const offset = Math.max(from, batchBaseOffset(buffer, at))
      const records = aborted.hides(buffer, at) ? 0 : Math.min(batchRecordCount(buffer, at), nextOffset - offset)
      if (records > 0) scan.first ??= { offset, timestampMs: timestampAt(buffer, at, offset) }
      scan.hasGaps ||= records <= 0 || batchIsTransactional(buffer, at)
      scan.counted += Math.max(0, records)
      scan.scannedTo = Math.max(scan.scannedTo, Math.min(end, nextOffset))
    }
  }
  read.memory?.giveBack()
  return scan.scannedTo > from
}

/** Interpolates a record's timestamp from the batch header, which avoids decompressing the batch. */
function timestampAt(buffer: Buffer, at: number, offset: number): number {
  const lastMs = batchMaxTimestamp(buffer, at)
  const hasBase = batchTimestampType(buffer, at) === 'CreateTime' && batchDeleteHorizonMs(buffer, at) === null
  // A cluster link leaves a former delete horizon in this field.
  const firstMs = hasBase ? Math.min(batchBaseTimestamp(buffer, at), lastMs) : lastMs
  const share = (offset - batchBaseOffset(buffer, at)) / Math.max(1, batchLastOffsetDelta(buffer, at))
  return Math.round(firstMs + (lastMs - firstMs) * share)
}
