/** Implements `LogTiering.producersWithoutMarker`. */
import { walkBatches } from '../batches/walk-batches.ts'
import type { LogState } from '../log-state.ts'

/** It reads only for producers that have ended no transaction since the log was loaded, up to their next marker. */
export function producersWithoutMarker(log: LogState, producerIds: readonly number[], offset: number): number[] | null {
  const { segments, producers, ports } = log
  const missing = new Set(producerIds)
  for (const { producerId, markerOffset = -1 } of producers.entries)
    if (markerOffset >= offset) missing.delete(producerId)
  for (const segment of segments.all.slice(segments.indexFor(offset))) {
    if (missing.size === 0) break
    const range = { start: segment.indexes.offsets.positionFor(offset), end: segment.sizeBytes }
    const end = walkBatches(ports.files.file(segment.logPath), range, (batch) => {
      if (batch.isControl && batch.baseOffset >= offset) missing.delete(batch.producerId)
      return missing.size === 0 ? 'stop' : null
    })
    if (end.kind === 'bad') return null
  }
  return [...missing]
}
