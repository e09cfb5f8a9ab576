/**
 * Looks up offsets by timestamp. The indexes give a start position, and verified batches are scanned from there. A
 * future timestamp can force a scan of a whole segment, and a log can have thousands of segments, so the lookup yields
 * to the event loop. A large compressed batch is searched on a thread.
 */
import { TimeSlicer } from '@kavka/kernel'
import { DECOMPRESSED_BYTES_MAX, verifyBatchCrc } from '@kavka/protocol'
import type { TimestampedOffset } from '../../partition-log.ts'
import type { BatchView } from '../batches/batch-view.ts'
import { searchBatch } from '../batches/timestamp-search.ts'
import type { TimestampQuery } from '../batches/timestamp-search.ts'
import { walkBatches } from '../batches/walk-batches.ts'
import type { LogState } from '../log-state.ts'
import type { Segment } from '../segment/segment.ts'

/** A few milliseconds of reading and checksums. */
const SLICE_BYTES = 2 * 1024 * 1024
const ATTEMPTS_MAX = 5
const ASSUMED_COMPRESSION_RATIO = 8

type Found = TimestampedOffset | 'corrupt' | null
/** `gone`: the segment was deleted or truncated during the search. */
type FoundInSegment = Found | 'gone'

interface Search {
  readonly segment: Segment
  /** The start offset according to the time index. */
  readonly from: number
  readonly query: TimestampQuery
}

/** Returns the first record from the log start offset and `offsetMin` on whose timestamp is at least `timestampMs`. */
export function findTimestamp(log: LogState, timestampMs: number, offsetMin: number): Promise<Found> {
  return retryOnTruncation(log, async (slicer) => {
    for (const segment of liveSegments(log)) {
      if (slicer.isOver) await slicer.next()
      if (!isThere(log, segment)) continue
      if (segment.largestTimestamp.timestampMs < timestampMs) continue
      const query = queryOf(timestampMs, Infinity, Math.max(log.logStartOffset, offsetMin))
      const from = Math.max(segment.indexes.times.offsetBefore(timestampMs), query.offsetMin)
      const found = await searchSegment(log, { segment, from, query }, slicer)
      if (found !== null && found !== 'gone') return found
    }
    return null
  })
}

/** The record with the largest timestamp. */
export function findMaxTimestamp(log: LogState): Promise<Found> {
  return retryOnTruncation(log, async (slicer) => {
    const segment = await segmentOfLatest(log, slicer)
    if (segment === null) return null
    const { timestampMs, offset } = segment.largestTimestamp
    return searchSegment(log, { segment, from: offset, query: queryOf(timestampMs, timestampMs, 0) }, slicer)
  })
}

function queryOf(fromMs: number, toMs: number, offsetMin: number): TimestampQuery {
  return { fromMs, toMs, offsetMin, decompressedBytesMax: DECOMPRESSED_BYTES_MAX }
}

async function segmentOfLatest(log: LogState, slicer: TimeSlicer): Promise<Segment | null> {
  let latest: Segment | null = null
  for (const segment of liveSegments(log)) {
    if (slicer.isOver) await slicer.next()
    if (!isThere(log, segment)) continue
    const { timestampMs } = segment.largestTimestamp
    const isLater = latest === null || timestampMs > latest.largestTimestamp.timestampMs
    if (timestampMs >= 0 && isLater) latest = segment
  }
  return latest
}

/**
 * Yields the live segments, oldest first. If compaction replaces a segment while the caller uses it, the replacement is
 * yielded next.
 */
function* liveSegments({ segments }: LogState): Iterable<Segment> {
  let offset: number | undefined = segments.first.baseOffset
  while (offset !== undefined) {
    const segment: Segment = segments.all[segments.indexFor(offset)]!
    yield segment
    if (segments.has(segment)) offset = segments.all[segments.indexFor(segment.baseOffset) + 1]?.baseOffset
  }
}

/** Accessing a deleted segment would recreate its files. */
function isThere(log: LogState, segment: Segment): boolean {
  return log.unavailable() === null && log.segments.has(segment)
}

/** Retries the search after a concurrent truncation. A disk error fails the log directory and returns null. */
async function retryOnTruncation(
  log: LogState,
  search: (slicer: TimeSlicer) => Promise<FoundInSegment>,
): Promise<Found> {
  const slicer = new TimeSlicer(log.ports.scheduler)
  try {
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const { generation } = log.access
      const found = await search(slicer)
      if (generation === log.access.generation && found !== 'gone') return found
    }
  } catch (error) {
    log.ports.logDirectory.fail(error)
  }
  return null
}

async function searchSegment(log: LogState, search: Search, slicer: TimeSlicer): Promise<FoundInSegment> {
  const { segment, from } = search
  const { generation } = log.access
  let place: Place | null = null
  for (let isFirst = true; generation === log.access.generation && isThere(log, segment); isFirst = false) {
    place ??= { position: segment.indexes.offsets.positionFor(from), offset: segment.baseOffset }
    const bytes = isFirst ? likelyBytes(segment, place.position) : SLICE_BYTES
    const slice = verifiedSlice(log, search, place, bytes)
    if (slice === null) return null
    const found = slice.large === null ? slice.found : await searchOnThread(log, slice.large, search.query)
    if (found !== null) return found
    place = { position: slice.position + (slice.large?.length ?? 0), offset: slice.offset }
    if (place.position >= segment.sizeBytes) return null
    if (slicer.isOver) await slicer.next()
  }
  // The segment was deleted or truncated during the search.
  return 'gone'
}

/** With ascending timestamps, the record is at the latest in the next indexed batch. */
function likelyBytes({ indexes: { offsets } }: Segment, position: number): number {
  const next = offsets.firstAfter(position)
  const end = next === null ? null : offsets.firstAfter(next.position)
  return end === null ? SLICE_BYTES : end.position - position
}

async function searchOnThread(log: LogState, batch: Buffer, query: TimestampQuery): Promise<Found> {
  const task = { kind: 'search', query } as const
  const weightBytes = batch.length * ASSUMED_COMPRESSION_RATIO
  const finished = await log.ports.batchWorkers?.run({ batch, task, owner: 'timestamp lookups', weightBytes })
  return finished?.result.kind === 'found' ? finished.result.record : null
}

/** The position of a batch and its expected offset. */
interface Place {
  readonly position: number
  readonly offset: number
}

interface Slice extends Place {
  readonly found: Found
  /** A copy of the batch at `position`, if it is too large to search on the event loop. */
  readonly large: Buffer | null
}

interface WalkedSlice extends Slice {
  readonly problem: string | null
}

/** Scans one slice and returns the position to continue from. Returns null if staged batches cannot be written. */
function verifiedSlice(log: LogState, search: Search, start: Place, bytes: number): Slice | null {
  // The segment size includes staged batches, so write them first.
  if (!log.writer.write()) return null
  const { sizeBytes } = search.segment
  const end = start.position + bytes
  const slice = end < sizeBytes ? walkSlice(log, search, start, end) : null
  // Without progress, the first batch is either larger than the slice or corrupt.
  if (slice !== null && (slice.found !== null || slice.large !== null || slice.position > start.position)) return slice
  const first = walkSlice(log, search, start, sizeBytes)
  if (first.problem === null) return first
  // As for reads, corruption is reported only if a second attempt confirms it.
  const second = walkSlice(log, search, start, sizeBytes)
  if (second.problem === null) return second
  log.integrity.markCorrupt(search.segment, second.position, second.offset, second.problem)
  return { ...second, found: 'corrupt' }
}

/** Verifies each checksum before it uses the batch's timestamp, even to skip the batch. */
function walkSlice(log: LogState, { segment, query }: Search, start: Place, end: number): WalkedSlice {
  const file = log.ports.files.file(segment.logPath)
  let found: TimestampedOffset | null = null
  let large: Buffer | null = null
  let nextOffset = start.offset
  const { batchWorkers } = log.ports
  const inline = { ...query, decompressedBytesMax: batchWorkers?.inlineBytesMax ?? query.decompressedBytesMax }
  const walk = walkBatches(file, { start: start.position, end }, (batch, position) => {
    if (position - start.position >= SLICE_BYTES) return 'stop'
    if (!verifyBatchCrc(batch.buffer, batch.position)) return { bad: 'batch checksum mismatch' }
    nextOffset = batch.lastOffset + 1
    // Batches below the log start offset are not decompressed, because there can be many.
    if (batch.maxTimestampMs < query.fromMs || batch.lastOffset < query.offsetMin) return null
    const match = searchBatch(batch, inline)
    if (match.kind === 'found') found = match.record
    else if (match.kind === 'too-large') large = copyOf(batch)
    return match.kind === 'none' ? null : 'stop'
  })
  const problem = walk.kind === 'bad' ? walk.message : null
  return { found, large, position: walk.position, offset: nextOffset, problem }
}

function copyOf({ buffer, position, sizeBytes }: BatchView): Buffer {
  return Buffer.from(buffer.subarray(position, position + sizeBytes))
}
