/** Sets the state of a segment to that of its batches before a cut, for a truncation or a split. */
import type { LogState } from '../log-state.ts'
import type { LogCut } from './locate-cut.ts'
import type { ReplayCorruption } from './replay-producers.ts'
import { resumeSegment } from './segment-recovery.ts'

/**
 * The segment ends at the cut even if its batches cannot be read again, or the next append would overwrite them. The
 * caller must mark the returned corruption once the log is consistent.
 */
export function resumeAtCut(
  { ports, config }: LogState,
  { segment, position, endOffset }: LogCut,
): ReplayCorruption | null {
  const { end, nextOffset } = resumeSegment(segment, ports.files.file(segment.logPath), {
    endPosition: position,
    indexIntervalBytes: config.indexIntervalBytes,
    trustBelowOffset: Number.MAX_SAFE_INTEGER,
    indexes: 'whole',
    check: () => null,
    onBatch: () => {},
  })
  segment.dropAbortedFrom(endOffset)
  if (end.kind === 'end') return null
  // Retention must not judge the segment by the timestamps of its readable part.
  segment.clear()
  segment.noteCorrupt(position, endOffset, false)
  return { segment, position: end.position, offset: nextOffset, message: end.message }
}
