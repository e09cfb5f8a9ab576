/** Verifies the segments of one log in offset order. */
import type { LogState } from '../log-state.ts'
import { SegmentScrub } from './segment-scrub.ts'
import type { ScrubPace } from './segment-scrub.ts'

export interface ScrubbedSegment {
  readonly endOffset: number
  /** A message with the file and position, or null. */
  readonly corruption: string | null
}

/** Ends early if the pace is stopped or the log becomes unavailable. Later appends do not prolong it. */
export async function* scrubLog(log: LogState, fromOffset: number, pace: ScrubPace): AsyncGenerator<ScrubbedSegment> {
  const endOffset = log.logEndOffset
  for (let offset = fromOffset; !pace.isStopped && log.unavailable() === null;) {
    offset = Math.max(offset, log.logStartOffset)
    if (offset >= Math.min(endOffset, log.logEndOffset)) return
    const scrub = new SegmentScrub(log, offset, pace)
    const verdict = await scrub.run()
    if (verdict.kind === 'retry') continue
    offset = scrub.endOffset
    yield { endOffset: offset, corruption: verdict.kind === 'corrupt' ? verdict.message : null }
  }
}
