/** Finds the position at which a log is truncated. No checksum covers the offsets and lengths that lead to it. */
import { verifyBatchCrc } from '@kavka/protocol'
import { walkBatches } from '../batches/walk-batches.ts'
import type { LogState } from '../log-state.ts'
import type { Segment } from '../segment/segment.ts'

/** The truncation point: the segment that becomes active, and a batch boundary in it. */
export interface LogCut {
  readonly segment: Segment
  readonly position: number
  readonly endOffset: number
}

/** Marks the log as corrupt and returns null if corruption hides the position. */
export function locateCut(log: LogState, endOffset: number): LogCut | null {
  const { segments, integrity } = log
  let index = segments.indexFor(endOffset)
  if (index > 0 && segments.all[index]!.baseOffset === endOffset) index--
  const segment = segments.all[index]!
  const { position: start, offsetMin, lastOffsetMax } = segment.indexes.offsets.placeFor(endOffset - 1)
  let nextOffset = offsetMin
  let firstRemovedOffset: number = segments.all[index + 1]?.baseOffset ?? log.logEndOffset
  let lastKept = { position: start, offset: offsetMin, isIntact: true }
  const range = { start, end: segment.sizeBytes }
  const end = walkBatches(log.ports.files.file(segment.logPath), range, (batch, position) => {
    const { baseOffset, lastOffset } = batch
    if (baseOffset < nextOffset || lastOffset < baseOffset || (position === start && lastOffset > lastOffsetMax))
      return { bad: `offsets ${baseOffset} to ${lastOffset} are out of order` }
    if (lastOffset >= endOffset) {
      firstRemovedOffset = baseOffset
      return 'stop'
    }
    lastKept = { position, offset: nextOffset, isIntact: verifyBatchCrc(batch.buffer, batch.position) }
    nextOffset = lastOffset + 1
    return null
  })
  // Either the checksum or the next batch must confirm the length of the last remaining batch.
  if (!lastKept.isIntact && (end.kind === 'bad' || firstRemovedOffset !== nextOffset)) {
    integrity.markCorrupt(segment, lastKept.position, lastKept.offset, 'batch checksum mismatch')
    return null
  }
  // A corrupt batch that starts at the cut is removed like any other.
  if (end.kind === 'bad' && nextOffset < endOffset) {
    integrity.markCorrupt(segment, end.position, nextOffset, end.message)
    return null
  }
  // The log ends after the last remaining batch, as it would after a recovery, even if compaction left a gap.
  return { segment, position: end.position, endOffset: Math.min(endOffset, nextOffset) }
}
