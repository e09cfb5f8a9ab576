/** Makes a partition writable after a promotion or failover. A new leader continues from the metadata and its log. */
import { buildEndTransactionMarker } from '@kavka/protocol'
import type { LedPartition } from './led-partition.ts'

/** Takes the next step, if the ISR has the results of the previous one. */
export async function advanceRelease(led: LedPartition): Promise<void> {
  const { view, position, leaderEpoch, record } = led
  if (view.highWatermark < position) return
  const timestamp = Math.floor(led.ports.calendar.wallMs())
  const open = view.log.activeProducers.filter(
    ({ currentTransactionStartOffset }) => currentTransactionStartOffset >= 0,
  )
  // A follower can still have further batches from an earlier leader, and must drop them before it leads.
  const cut = {
    cutOffset: record.cutOffset < 0 ? position : Math.min(record.cutOffset, position),
    rewindEpoch: leaderEpoch,
    rewindOffset: position,
    tombstonesMs: timestamp,
  }
  if (open.length === 0) return void (await led.update({ ...cut, nextOffset: position }))
  // A reversal must know where the source's records end, so the cut is stored before any marker.
  if (cut.cutOffset !== record.cutOffset && !(await led.update(cut))) return
  const markers = open.map(({ producerId, producerEpoch, coordinatorEpoch }, index) =>
    buildEndTransactionMarker({
      outcome: 'abort',
      baseOffset: position + index,
      partitionLeaderEpoch: leaderEpoch,
      timestamp,
      producerId,
      producerEpoch,
      coordinatorEpoch: Math.max(0, coordinatorEpoch),
    }),
  )
  view.appendCopied(Buffer.concat(markers))
}
