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
  readonly reads: number
}

interface Scan {
  first: Unread['first']
  /** The records below `scannedTo`. */
  counted: number
  scannedTo: number
  hasGaps: boolean
  readonly startedMs: number
  usedMs: number
}

/** A longer backlog is not counted, because markers and aborted records hardly change it and reading it is costly. */
const COUNTED = { offsetsMax: 20_000, bytesMax: 4 * 1024 * 1024 } as const
const READ_BYTES = 256 * 1024
/** Scans beyond `min` are kept while a group still uses them, which `unusedMs` must allow a slow round to show. */
const SCANS_PER_LOG = { min: 8, max: 256, unusedMs: 5 * 60_000 } as const
/** Compaction can remove records that a kept scan has counted. In other logs, only an unclean election can. */
const SCAN_AGE_MS_MAX = { compacted: 60_000, other: 60 * 60_000 } as const

export class UnreadRecords {
  /** Scans end at the last stable offset (LSO), so a later measurement of the same offset can continue them. */
  readonly #scans = new WeakMap<Source['log'], Map<number, Scan>>()

  /** Reads while `mayRead` returns true. */
  async after(source: Source, offset: number, end: number, nowMs: number, mayRead: () => boolean): Promise<Unread> {
    const { log } = source
    const start = Math.max(offset, source.records.startOffset)
    if (start >= end) return { first: null, records: 0, reads: 0 }
    const scans = this.#scans.getOrInsertComputed(log, () => new Map())
    const kept = scans.get(start)
    // Uploaded records never change, and a new scan would download them again.
    const ageMsMax =
      start < log.logStartOffset ? Infinity : SCAN_AGE_MS_MAX[log.cleaner.isCompacted ? 'compacted' : 'other']
    const isFresh =
      kept !== undefined && kept.scannedTo <= end && (kept.first === null || nowMs - kept.startedMs < ageMsMax)
    if (isFresh) kept.usedMs = nowMs
    else if (!mayRead()) return { first: null, records: end - start, reads: 0 }
    // The copy keeps concurrent measurements apart.
    const scan = isFresh ? { ...kept } : newScan(log, start, nowMs)
    const stableEnd = Math.min(end, log.lastStableOffset)
    const isShort = end - start <= COUNTED.offsetsMax
    let reads = 0
    while (scan.scannedTo < stableEnd) {
      const isComplete = scan.first !== null && !(scan.hasGaps && isShort && reads * READ_BYTES < COUNTED.bytesMax)
      if (isComplete || !mayRead()) break
      reads++
      if (!(await readInto(scan, source, stableEnd, scan.hasGaps ? READ_BYTES : 1))) break
    }
    if (reads > 0) keep(scans, start, { ...scan })
    // The records of an open transaction count, because they may still be committed.
    while (scan.first === null && scan.scannedTo >= stableEnd && scan.scannedTo < end && mayRead()) {
      reads++
      if (!(await readInto(scan, source, end, 1))) break
    }
    return { first: scan.first, records: scan.counted + end - scan.scannedTo, reads }
  }
}

function keep(scans: Map<number, Scan>, start: number, scan: Scan): void {
  scans.set(start, scan)
  while (scans.size > SCANS_PER_LOG.min) {
    const [offset, { usedMs }] = [...scans].reduce((a, b) => (b[1].usedMs < a[1].usedMs ? b : a))
    if (scans.size <= SCANS_PER_LOG.max && scan.usedMs - usedMs < SCANS_PER_LOG.unusedMs) return
    scans.delete(offset)
  }
}

function newScan(log: Source['log'], start: number, startedMs: number): Scan {
  // Only a transaction marker sets the coordinator epoch of a producer.
  const hasGaps = log.cleaner.isCompacted || log.activeProducers.some(({ coordinatorEpoch }) => coordinatorEpoch >= 0)
  return { first: null, counted: 0, scannedTo: start, hasGaps, startedMs, usedMs: startedMs }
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
