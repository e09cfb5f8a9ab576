/** Makes a partition writable after a promotion or failover. A new leader continues from the metadata and its log. */
import { cutOffsetOf, safeOffsetAfter, tierOf } from '@kavka/controller'
import { closingMarkers, gapAndMarkers } from '@kavka/lineage'
import type { LedPartition } from './led-partition.ts'

/** Takes the next step, if the ISR has the results of the previous one. */
export async function advanceRelease(led: LedPartition): Promise<void> {
  const { view, position, leaderEpoch, record } = led
  if (view.highWatermark < position) return
  const timestamp = Math.floor(led.ports.calendar.wallMs())
  const tier = tierOf(led.ports.image(), record.topicId)?.partitions.get(record.partition) ?? null
  const markers = closingMarkers(view.log, tier)
  const markersOffset = safeOffsetAfter(record, position)
  const groupStartOffset = view.records.startOffset
  const cut = { kind: 'cut', leaderEpoch, logEndOffset: position, timeMs: timestamp, groupStartOffset } as const
  if (markers.length === 0 && markersOffset === position) {
    await led.update({ ...cut, isComplete: true })
    return
  }
  // A reversal must know where the source's records end, so the cut is stored before any other batch.
  const isStored = (cutOffsetOf(record) ?? Infinity) <= position
  if (!isStored && !(await led.update({ ...cut, isComplete: false }))) return
  view.appendCopied(gapAndMarkers(view.log, markersOffset, { partitionLeaderEpoch: leaderEpoch, timestamp }, markers))
}
