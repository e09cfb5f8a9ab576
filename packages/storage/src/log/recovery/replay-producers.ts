/**
 * Replays a log into its producer state. It continues after corruption, because producers with later batches can still
 * be active.
 */
import type { OpenFiles } from '../../files/open-files.ts'
import { batchChecker } from '../batches/batch-checker.ts'
import { walkBatches } from '../batches/walk-batches.ts'
import type { BatchVisitor } from '../batches/walk-batches.ts'
import type { CompletedTransaction, ProducerState } from '../producers/producer-state.ts'
import type { SegmentList } from '../segment/segment-list.ts'
import type { Segment } from '../segment/segment.ts'
import { baseOffsetAt } from './segment-recovery.ts'
import { producerInputOf } from './verified-tail.ts'
import type { ProducerInput, VerifiedTail } from './verified-tail.ts'

/**
 * Corruption found during a replay. A corrupt batch is skipped; after unparsable bytes the replay resumes at the next
 * index entry.
 */
export interface ReplayCorruption {
  readonly segment: Segment
  readonly position: number
  readonly offset: number
  readonly message: string
}

interface ReplayOptions {
  /** Transactions that ended below it are not kept. Omit it for a state that yields no last stable offset. */
  readonly highWatermark?: number
  readonly onCompleted?: (completed: CompletedTransaction, segment: Segment) => void
  readonly verified?: VerifiedTail
}

/**
 * Applies the batches from the state's end offset to `endOffset`, which is a log or segment end. Returns the first
 * corruption found.
 */
export function replayProducers(
  segments: SegmentList,
  files: OpenFiles,
  producers: ProducerState,
  endOffset: number,
  { highWatermark = Infinity, onCompleted, verified }: ReplayOptions = {},
): ReplayCorruption | null {
  const fromOffset = producers.endOffset
  if (fromOffset >= endOffset) return null
  let corruption: ReplayCorruption | null = null
  for (const segment of segments.all.slice(segments.indexFor(fromOffset))) {
    if (segment.baseOffset >= endOffset) break
    const apply = ({ batch, marker }: ProducerInput): void => {
      const completed = batch.firstOffset < fromOffset ? null : producers.apply(batch, marker)
      if (completed === null) return
      onCompleted?.(completed, segment)
      producers.onHighWatermark(highWatermark)
    }
    const start = segment.indexes.offsets.positionFor(fromOffset)
    const inputs = verified?.producerInputs(segment, start) ?? null
    if (inputs !== null) {
      inputs.forEach(apply)
      continue
    }
    const segmentCorruption = walkPastCorruption(segment, files, start, (batch) => {
      if (batch.producerId >= 0) apply(producerInputOf(batch))
      return null
    })
    corruption ??= segmentCorruption
  }
  if (corruption !== null) producers.noteGap()
  producers.endOffset = endOffset as typeof producers.endOffset
  return corruption
}

/** Visits the valid batches from `start` to the end of the segment. Returns the first corruption found. */
function walkPastCorruption(
  segment: Segment,
  files: OpenFiles,
  start: number,
  visit: BatchVisitor,
): ReplayCorruption | null {
  let corruption: ReplayCorruption | null = null
  const next = { offset: segment.baseOffset }
  const check = batchChecker(segment.baseOffset)
  let from: number | null = start
  while (from !== null && from < segment.sizeBytes) {
    const end = walkBatches(files.file(segment.logPath), { start: from, end: segment.sizeBytes }, (batch, position) => {
      const message = check(batch)
      if (message !== null) {
        corruption ??= { segment, position, offset: next.offset, message }
        return null
      }
      next.offset = batch.lastOffset + 1
      return visit(batch, position)
    })
    if (end.kind === 'end') break
    corruption ??= { segment, position: end.position, offset: next.offset, message: end.message }
    from = nextValidPosition(end.position, next.offset, segment, files)
  }
  return corruption
}

/** Returns the position of the next batch that matches its index entry, or null. */
function nextValidPosition(position: number, offsetMin: number, segment: Segment, files: OpenFiles): number | null {
  const { offsets } = segment.indexes
  const file = files.file(segment.logPath)
  for (let index = 0; index < offsets.count; index++) {
    const entry = offsets.entry(index)
    if (entry.position <= position || entry.offset < offsetMin) continue
    // The next index entry also points to a batch, so this batch ends before that position.
    const endPosition = index + 1 < offsets.count ? offsets.entry(index + 1).position : segment.sizeBytes
    const baseOffset = baseOffsetAt(entry, segment, file, endPosition)
    if (baseOffset !== null && baseOffset >= offsetMin) return entry.position
  }
  return null
}
