/** Makes a partition writable after a promotion or failover. A new leader continues from the metadata and its log. */
import { tierOf } from '@kavka/controller'
import type { LinkedPartitionRecord } from '@kavka/protocol'
import { closingMarkers, emptyBatches, gapAndMarkers } from '@kavka/lineage'
import type { LedPartition } from './led-partition.ts'

/**
 * A rewind can empty a compacted log, while its consumers keep their offsets. They would skip new records that got
 * lower offsets. Returns the first offset that is safe after a cut at `cutOffset`, or -1 if the cut itself is safe.
 */
export function gapEndOf(record: LinkedPartitionRecord, cutOffset: number): number {
  // After an unclean election, the log can end below a cut that is already stored.
  if (cutOffset < record.cutOffset) return Math.max(record.cutOffset, record.gapEndOffset)
  if (record.cutOffset >= 0) return record.gapEndOffset
  return record.isRewinding && cutOffset < record.rewindOffset ? record.rewindOffset : -1
}

/** Takes the next step, if the ISR has the results of the previous one. */
export async function advanceRelease(led: LedPartition): Promise<void> {
  const { view, position, leaderEpoch, record } = led
  if (view.highWatermark < position) return
  // Consumers can have committed the empty offsets at the source's end.
  if (record.cutOffset < 0 && position === record.emptyStartOffset) {
    const stamp = { partitionLeaderEpoch: leaderEpoch, timestamp: -1 }
    return void view.appendCopied(Buffer.concat(emptyBatches(position, record.emptyEndOffset, stamp)))
  }
  const timestamp = Math.floor(led.ports.calendar.wallMs())
  const tier = tierOf(led.ports.image(), record.topicId)?.partitions.get(record.partition) ?? null
  const markers = closingMarkers(view.log, tier)
  const gapEndOffset = gapEndOf(record, position)
  const markersOffset = Math.max(position, gapEndOffset)
  // A follower can still have further batches from an earlier leader, and must drop them before it leads.
  const cut = {
    cutOffset: record.cutOffset < 0 ? position : Math.min(record.cutOffset, position),
    rewindEpoch: leaderEpoch,
    rewindOffset: position,
    tombstonesMs: timestamp,
    gapEndOffset,
    groupStartOffset: view.records.startOffset,
  }
  if (markers.length === 0 && markersOffset === position)
    return void (await led.update({ ...cut, nextOffset: position }))
  // A reversal must know where the source's records end, so the cut is stored before any other batch.
  if (cut.cutOffset !== record.cutOffset && !(await led.update(cut))) return
  view.appendCopied(gapAndMarkers(view.log, markersOffset, { partitionLeaderEpoch: leaderEpoch, timestamp }, markers))
}
