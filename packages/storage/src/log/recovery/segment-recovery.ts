/** Rebuilds the state of a segment from its batches. */
import type { File } from '@kavka/kernel'
import type { BatchView } from '../batches/batch-view.ts'
import { RELATIVE_OFFSET_MAX } from '../index/offset-index.ts'
import type { OffsetPosition } from '../index/offset-index.ts'
import type { Segment } from '../segment/segment.ts'
import { walkBatches } from '../batches/walk-batches.ts'
import type { BatchVisitor, WalkEnd, WalkRange } from '../batches/walk-batches.ts'

export type BatchWalk = (file: File, range: WalkRange, visit: BatchVisitor) => WalkEnd

interface KeptRange {
  readonly start: number
  readonly end: number
  readonly endOffset: number
  readonly indexesNext: boolean
}

export interface ResumeOptions {
  /** The end of the file range to scan. */
  readonly endPosition: number
  readonly indexIntervalBytes: number
  /** Index entries at or above this offset are rebuilt from the batches. */
  readonly trustBelowOffset: number
  /** After a crash only the valid prefix of the index files is used. Otherwise they are used whole or rebuilt. */
  readonly indexes: 'whole' | 'sound-part'
  /** Validates each batch. Returns an error message, or null. */
  readonly check: (batch: BatchView) => string | null
  readonly onBatch: (batch: BatchView) => void
  /** Reads the batches after the last corrupt range. The default is `walkBatches`. */
  readonly walk?: BatchWalk | undefined
  /** Corrupt ranges that stay in the segment, in ascending order and after the trusted index entries. */
  readonly corrupt?: readonly KeptRange[]
}

export interface Resumed {
  /** The position and the lowest possible offset of the first batch that was read. */
  readonly start: { readonly position: number; readonly offset: number }
  readonly end: WalkEnd
  /** The offset after the last accepted batch, or the base offset if there is none. */
  readonly nextOffset: number
}

/** Rebuilds the state of a segment by reading the batches from its last trusted index entry onward. */
export function resumeSegment(segment: Segment, file: File, options: ResumeOptions): Resumed {
  const entry = trustedEntry(segment, file, options)
  const start = entry?.position ?? 0
  if (entry === null) segment.clear()
  const startOffset = entry?.baseOffset ?? segment.baseOffset
  const next = { offset: startOffset }
  const visit: BatchVisitor = (batch, position) => {
    const problem = options.check(batch)
    if (problem !== null) return { bad: problem }
    // The index cannot represent this offset, so the batch was never written to this segment.
    const isFar = batch.lastOffset - segment.baseOffset > RELATIVE_OFFSET_MAX
    if (isFar) return { bad: `offset ${batch.lastOffset} is too far above the segment's base offset` }
    if (entry !== null && position === start) segment.resumeBehindEntry(entry.index, batch)
    else segment.note(batch, batch.sizeBytes, options.indexIntervalBytes)
    options.onBatch(batch)
    next.offset = batch.lastOffset + 1
    return null
  }
  let from = start
  for (const range of options.corrupt ?? []) {
    walkBatches(file, { start: from, end: range.start }, visit)
    segment.noteCorrupt(range.end, range.endOffset, range.indexesNext)
    from = range.end
    next.offset = range.endOffset
  }
  const end = (options.walk ?? walkBatches)(file, { start: from, end: options.endPosition }, visit)
  // The indexed batch is invalid, so the earlier index entries cannot be trusted either.
  if (entry !== null && end.position === start) return resumeSegment(segment, file, { ...options, trustBelowOffset: 0 })
  segment.dropSealFrom(Math.min(next.offset, options.trustBelowOffset))
  return { start: { position: start, offset: startOffset }, end, nextOffset: next.offset }
}

interface TrustedEntry {
  readonly index: number
  readonly position: number
  /** The base offset of the indexed batch. */
  readonly baseOffset: number
}

/** Returns the last index entry below both bounds if it matches its batch, or else null. */
function trustedEntry(segment: Segment, file: File, options: ResumeOptions): TrustedEntry | null {
  // Also if no entry is trusted. Files with unknown content would be replaced, with blocking syncs.
  const prefixes = options.indexes === 'sound-part' ? segment.loadValidIndexPrefixes() : null
  if (options.trustBelowOffset <= segment.baseOffset) return null
  const { offsets } = prefixes ?? segment.indexes
  let index = offsets.count - 1
  while (index >= 0 && !isBelow(offsets.entry(index), options)) index--
  if (index < 0) return null
  const { position } = offsets.entry(index)
  const baseOffset = baseOffsetAt(offsets.entry(index), segment, file, options.endPosition)
  return baseOffset === null ? null : { index, position, baseOffset }
}

/**
 * Returns the base offset of the batch that an index entry points to, or null if the batch does not match the entry.
 */
export function baseOffsetAt(
  { offset, position }: OffsetPosition,
  segment: Segment,
  file: File,
  endPosition: number,
): number | null {
  let baseOffset: number | null = null
  walkBatches(file, { start: position, end: endPosition }, (batch) => {
    if (batch.lastOffset === offset && batch.baseOffset >= segment.baseOffset) baseOffset = batch.baseOffset
    return 'stop'
  })
  return baseOffset
}

function isBelow(entry: OffsetPosition, { trustBelowOffset, endPosition }: ResumeOptions): boolean {
  return entry.offset < trustBelowOffset && entry.position < endPosition
}
