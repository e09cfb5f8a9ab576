/**
 * Finds intact batches next to corruption, for another replica's repair. An ordinary read cannot reach them, because it
 * walks from an index entry and stops at a corrupt header.
 */
import type { OffsetRange, ReplicaBatches } from '../../partition-log.ts'
import { walkBatches } from '../batches/walk-batches.ts'
import { surveyAtOnce } from '../corruption/segment-survey.ts'
import type { LogState } from '../log-state.ts'

/** The search blocks the event loop. It continues at an index entry after this many bytes. */
const SEARCHED_BYTES_MAX = 8 * 1024 * 1024
const RESPONSE_BYTES = 1024 * 1024

/** Throws file system errors. */
export function intactBatches(
  { segments, ports, logEndOffset }: LogState,
  { firstOffset, endOffset }: OffsetRange,
): ReplicaBatches {
  const index = segments.indexFor(firstOffset)
  const segment = segments.all[index]!
  const segmentEnd = segments.all[index + 1]?.baseOffset ?? logEndOffset
  const file = ports.files.file(segment.logPath)
  const { offsets } = segment.indexes
  const { position: start, offsetMin } = offsets.placeFor(firstOffset)
  const end = Math.min(segment.sizeBytes, file.sizeBytes(), start + SEARCHED_BYTES_MAX)
  const { ranges } = surveyAtOnce(file, { start, end, firstOffset: offsetMin, endOffset: segmentEnd })
  let from = start
  for (const corrupt of [...ranges, { start: end, end }]) {
    const batches: Buffer[] = []
    let sizeBytes = 0
    let nextOffset = null as number | null
    walkBatches(file, { start: from, end: corrupt.start }, (batch) => {
      if (batch.lastOffset < firstOffset) return null
      nextOffset ??= batch.baseOffset
      if (nextOffset > firstOffset || batch.baseOffset >= endOffset || sizeBytes >= RESPONSE_BYTES) return 'stop'
      batches.push(Buffer.from(batch.bytes))
      sizeBytes += batch.sizeBytes
      return null
    })
    if (batches.length > 0) return { kind: 'batches', records: Buffer.concat(batches) }
    if (nextOffset !== null) return { kind: 'none', nextOffset }
    from = corrupt.end
  }
  for (let entry = 0; entry < offsets.count; entry++) {
    const { position, offset } = offsets.entry(entry)
    if (position >= end && offset > firstOffset) return { kind: 'none', nextOffset: offset + 1 }
  }
  return { kind: 'none', nextOffset: segmentEnd }
}
