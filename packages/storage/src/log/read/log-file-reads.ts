/** Serves reads that miss the tail cache: looks up the index, reads asynchronously, and verifies the batches. */
import { isDiskError } from '@kavka/kernel'
import {
  batchBaseOffset,
  batchLeaderEpoch,
  batchSizeBytes,
  ErrorCode,
  setBaseOffsetAndLeaderEpoch,
} from '@kavka/protocol'
import type { Offset } from '@kavka/protocol'
import type { LogReadOutcome, LogReadRequest } from '../../partition-log.ts'
import { readBatches } from './log-reader.ts'
import type { FileRange } from './log-reader.ts'
import type { LogDirectory } from '../../log-directory.ts'
import { expectedEndOf } from '../corruption/expected-end.ts'
import type { LogState } from '../log-state.ts'
import type { Segment } from '../segment/segment.ts'

const READ_ATTEMPTS_MAX = 5
const NO_RECORDS: readonly Buffer[] = []

/** A read that found an invalid or corrupt batch. */
interface CorruptRead {
  readonly kind: 'damaged'
  readonly segment: Segment
  readonly position: number
  /** The first unreadable offset, derived from the preceding batches. */
  readonly offset: number
  readonly message: string
}

type Attempt = LogReadOutcome | CorruptRead | { readonly kind: 'segments-changed' }

export function emptyRead(offset: Offset): LogReadOutcome {
  return { kind: 'read', records: NO_RECORDS, sizeBytes: 0, nextOffset: offset }
}

export function isOutOfRange(log: LogState, { startOffset, source }: LogReadRequest): boolean {
  const firstOffset = source === 'pinned' ? log.segments.first.baseOffset : log.logStartOffset
  return startOffset < firstOffset || startOffset > log.logEndOffset
}

/** Reads from the read cache if possible. A corrupt log bypasses it, so that all readers get the same errors. */
export function readStored(log: LogState, request: LogReadRequest): LogReadOutcome | Promise<LogReadOutcome> {
  if (log.corruption !== null || request.source !== undefined) return readFiles(log, request)
  const { contentVersion, ports } = log
  return (
    ports.readCache.read(log, request) ??
    readFiles(log, request).then((outcome) => {
      const isCurrent = log.contentVersion === contentVersion && log.unavailable() === null
      return outcome.kind === 'read' && isCurrent ? ports.readCache.add(log, request, outcome) : outcome
    })
  )
}

/**
 * Reports corruption only if a second read confirms it. Otherwise a transient read error would make the replica discard
 * its whole log. Successful reads are not repeated.
 */
async function readFiles(log: LogState, request: LogReadRequest): Promise<LogReadOutcome> {
  let met: CorruptRead | null = null
  for (let attempt = 0; attempt < READ_ATTEMPTS_MAX; attempt++) {
    const { generation } = log.access
    const outcome = await readSegments(log, request)
    // Retention may have deleted the records and their transaction index during the read.
    if (isOutOfRange(log, request) && outcome.kind !== 'failed') {
      if (outcome.kind === 'read') outcome.memory?.giveBack()
      return { kind: 'offset-out-of-range' }
    }
    // A truncation may have replaced the records, so read again.
    if (generation !== log.access.generation || outcome.kind === 'segments-changed') met = null
    else if (outcome.kind !== 'damaged') return outcome
    else if (met !== null && isSame(met, outcome)) return corruptRead(log, outcome)
    else met = outcome
  }
  return emptyRead(request.startOffset)
}

async function readSegments(log: LogState, request: LogReadRequest): Promise<Attempt> {
  for (const segment of log.segments.all.slice(log.segments.indexFor(request.startOffset))) {
    // The log was deleted or closed. Its directory is gone or belongs to a new log with the same name.
    if (log.unavailable() !== null) return unavailableRead(log)
    // The segment was deleted during the previous read. Opening it would create an empty file.
    if (!log.segments.has(segment)) return { kind: 'segments-changed' }
    const outcome = await readSegment(log, segment, request)
    // The segment was compacted during the read. The transaction index of the new segment may not list the transactions
    // of the old segment.
    if (outcome?.kind === 'read' && !log.segments.has(segment)) {
      outcome.memory?.giveBack()
      return { kind: 'segments-changed' }
    }
    if (outcome !== null) return outcome
  }
  return emptyRead(request.startOffset)
}

/** Returns null if the segment has no batch at or after the start offset (compaction leaves gaps). */
async function readSegment(log: LogState, segment: Segment, request: LogReadRequest): Promise<Attempt | null> {
  // The segment size includes staged batches, so write them first.
  if (!log.writer.write()) return unavailableRead(log)
  // The log can move to another directory during the read.
  const { logDirectory } = log.ports
  try {
    const range = rangeOf(log, segment, request.startOffset)
    const borrowed = log.ports.files.borrow(segment.logPath)
    try {
      const outcome = await readBatches(borrowed.file, range, request, log.ports.readMemory)
      if (outcome.kind === 'nothing') return lostEnd(log, segment, request.startOffset)
      if (outcome.kind === 'left-out') return emptyRead(request.startOffset)
      if (outcome.kind === 'corrupt') return { ...outcome, kind: 'damaged', segment }
      const { records, nextOffset, memory } = outcome
      correctLeaderEpochs(log, records)
      return { kind: 'read', records: [records], sizeBytes: records.length, nextOffset: nextOffset as Offset, memory }
    } finally {
      borrowed.release()
    }
  } catch (error) {
    return failedRead(logDirectory, error)
  }
}

/**
 * No checksum covers the leader epoch of a batch. A follower would reject an epoch above its leader's forever, and a
 * decreasing one would erase its history. Both are replaced in the buffer with the epoch from this log's history.
 */
function correctLeaderEpochs({ epochs }: LogState, records: Buffer): void {
  const latest = epochs.latest ?? Infinity
  let previous: number | undefined
  for (let at = 0; at < records.length; at += batchSizeBytes(records, at)) {
    const floor = previous ?? epochs.epochOf(batchBaseOffset(records, at) - 1) ?? -1
    const epoch = (previous = batchLeaderEpoch(records, at))
    if (epoch <= latest && (epoch >= floor || epoch < 0)) continue
    const baseOffset = batchBaseOffset(records, at)
    setBaseOffsetAndLeaderEpoch(records, at, baseOffset, epochs.epochAt(baseOffset))
  }
}

/** Detects a sealed segment that is truncated, or whose successor is missing. */
function lostEnd(log: LogState, segment: Segment, startOffset: number): CorruptRead | null {
  const endOffset = expectedEndOf(log, segment)
  if (segment === log.segments.active || startOffset >= endOffset) return null
  const message =
    startOffset < segment.namedEnd
      ? `its indexes reference offsets up to ${segment.namedEnd - 1}, but the file ends earlier`
      : `the file ends earlier, and the next segment starts at offset ${endOffset}`
  return { kind: 'damaged', segment, position: segment.sizeBytes, offset: startOffset, message }
}

function rangeOf(log: LogState, segment: Segment, startOffset: number): FileRange {
  const { all } = log.segments
  const { position, offsetMin, lastOffsetMax } = segment.indexes.offsets.placeFor(startOffset)
  return {
    start: position,
    end: segment.sizeBytes,
    offsetMin,
    offsetEnd: all[all.indexOf(segment) + 1]?.baseOffset ?? log.logEndOffset,
    firstLastOffsetMax: lastOffsetMax,
  }
}

function isSame(met: CorruptRead, now: CorruptRead): boolean {
  return met.segment === now.segment && met.position === now.position
}

function corruptRead(log: LogState, { segment, position, offset, message: problem }: CorruptRead): LogReadOutcome {
  const message = log.integrity.markCorrupt(segment, position, offset, problem)
  return { kind: 'failed', errorCode: log.integrity.errorCodeOf(segment), message }
}

function unavailableRead(log: LogState): LogReadOutcome {
  return { kind: 'failed', errorCode: ErrorCode.KAFKA_STORAGE_ERROR, message: log.unavailable() ?? '' }
}

/** Descriptor exhaustion is temporary. Any other error fails the log directory. */
function failedRead(directory: LogDirectory, error: unknown): LogReadOutcome {
  if (!isDiskError(error)) throw error
  if (error.code !== 'EMFILE' && error.code !== 'ENFILE') directory.fail(error)
  return { kind: 'failed', errorCode: ErrorCode.KAFKA_STORAGE_ERROR, message: error.message }
}
