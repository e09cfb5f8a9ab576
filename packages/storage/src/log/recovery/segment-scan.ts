/** Verifies one segment at startup and rebuilds its state from the batches. It does not change the log file. */
import type { BadBlockFile } from '../../files/bad-block-file.ts'
import { batchChecker } from '../batches/batch-checker.ts'
import type { BatchView } from '../batches/batch-view.ts'
import { surveyAtOnce } from '../corruption/segment-survey.ts'
import type { Segment } from '../segment/segment.ts'
import { resumeSegment } from './segment-recovery.ts'
import type { BatchWalk, Resumed } from './segment-recovery.ts'
import { classifyRanges } from './torn-writes.ts'
import type { DurabilityEvidence, RecoveredRanges } from './torn-writes.ts'

export interface ScanOptions extends DurabilityEvidence {
  readonly sizeBytes: number
  /** Index entries below the recovery point are trusted, because they are synced before the point is recorded. */
  readonly recoveryPoint: number
  /** The end offset of the previous segment. */
  readonly offsetMin: number
  /** Null for the last segment. */
  readonly nextBaseOffset: number | null
  readonly isCompacted: boolean
  readonly indexIntervalBytes: number
  readonly onBatch: (batch: BatchView) => void
  /** Reads the batches before the first invalid one. */
  readonly walk?: BatchWalk
}

export interface ScannedSegment extends RecoveredRanges {
  /** The offset after the last complete batch, or the base offset if there is none. */
  readonly nextOffset: number
}

export function scanSegment(segment: Segment, file: BadBlockFile, options: ScanOptions): ScannedSegment {
  const { sizeBytes, recoveryPoint, offsetMin, nextBaseOffset, indexIntervalBytes } = options
  const gaps = new OffsetGaps()
  const shared = { indexIntervalBytes, indexes: 'sound-part' } as const
  const resumed = resumeSegment(segment, file, {
    ...shared,
    endPosition: sizeBytes,
    trustBelowOffset: recoveryPoint,
    check: batchChecker(offsetMin),
    walk: options.walk,
    onBatch: (batch) => {
      gaps.note(batch, segment)
      options.onBatch(batch)
    },
  })
  const misplacedAt = misplacedOffset(resumed, gaps, options)
  if (resumed.end.kind === 'end' && misplacedAt === null)
    return { corrupt: [], tail: null, nextOffset: resumed.nextOffset }

  const { position: start, offset: firstOffset } = resumed.start
  const { ranges } = surveyAtOnce(file, {
    start,
    end: sizeBytes,
    firstOffset,
    endOffset: misplacedAt ?? nextBaseOffset,
  })
  const found = classifyRanges(file, ranges, options)
  const corrupt = found.corrupt.map((range) => ({
    ...range,
    endOffset: Math.min(range.endOffset, nextBaseOffset ?? Infinity),
    // The next recovery would start at an index entry below the recovery point, and miss the range.
    indexesNext: range.endOffset >= recoveryPoint,
  }))
  const { end, nextOffset } = resumeSegment(segment, file, {
    ...shared,
    corrupt,
    endPosition: found.tail?.start ?? sizeBytes,
    trustBelowOffset: Math.min(recoveryPoint, ranges[0]?.firstOffset ?? Infinity),
    check: () => null,
    onBatch: options.onBatch,
  })
  if (end.kind === 'end' || !file.isUnreadable(end.position)) return { corrupt, tail: found.tail, nextOffset }
  // The disk has failed since the survey. The batches that it no longer returns must stay.
  const tail = { start: end.position, end: sizeBytes, problem: end.message, hasIntactBatches: true, isUnreadable: true }
  return { corrupt, tail, nextOffset }
}

/**
 * The checksum does not cover the base offset, and the last batch has no successor that would reveal a corrupt one.
 * Returns an offset that the batch reaches but cannot have, or null if its offsets are credible.
 */
function misplacedOffset({ end, nextOffset }: Resumed, gaps: OffsetGaps, options: ScanOptions): number | null {
  const { nextBaseOffset, durableEnd, isCompacted } = options
  if (end.kind === 'bad') return null
  if (nextBaseOffset !== null) {
    const isOverlapping = nextOffset > nextBaseOffset && (gaps.isBeforeLast || nextBaseOffset < options.recoveryPoint)
    return isOverlapping ? nextBaseOffset : null
  }
  // Only a follower that copies a compacted log writes gaps.
  const isCredible = !gaps.isBeforeLast || durableEnd >= nextOffset || isCompacted || gaps.count > 1
  return isCredible ? null : nextOffset - 1
}

/** Counts the signs of compaction in consecutive batches. */
class OffsetGaps {
  count = 0
  isBeforeLast = false
  #nextOffset: number | null = null

  /** The segment has already noted the batch. */
  note(batch: BatchView, segment: Segment): void {
    const isFirst = segment.sizeBytes === batch.sizeBytes
    this.isBeforeLast = batch.baseOffset > (isFirst ? segment.baseOffset : (this.#nextOffset ?? Infinity))
    if (this.isBeforeLast) this.count++
    if (batch.recordCount <= batch.lastOffsetDelta) this.count++
    this.#nextOffset = batch.lastOffset + 1
  }
}
