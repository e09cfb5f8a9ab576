/** Stops a partition that has lost copied records to corruption, because the source may still have them. */
import type { LinkStopReason } from '@kavka/protocol'
import type { PartitionView } from '@kavka/replication'
import type { LedPartition } from './led-partition.ts'

const LOSS = 'This cluster has lost'

/** The lost offsets of each open log that a stop has already reported. */
const reported = new WeakMap<PartitionView['log'], number>()

/** The loss is also stored during a pause or another stop, because a restart forgets the count. */
export function stopsForLocalLoss(led: LedPartition): boolean {
  if (!led.isLeading || led.topic.state !== 'linked') return false
  const { log } = led.view
  const lostCount = log.repair?.lostOffsetCount ?? 0
  if (lostCount <= (reported.get(log) ?? 0)) return false
  if (!led.isIdle) return true
  led.run(async () => {
    const { stopReason, stopMessage, stopOffset } = led.record
    const [cause] = stopMessage.split(LOSS)
    const advice = stopReason === 'tombstones' ? '' : ', or retry to accept the loss'
    const loss = `${LOSS} ${lostCount} offsets to corruption, and the source may still have their records. Choose recopy to get them${advice}`
    const message = cause === '' ? loss : `${cause!.replace(/\. $/, '')}. ${loss}`
    // Without an offset, the stop offers neither rewind nor skip. Only a skip of expired records removes the gap.
    await led.stop((stopReason || 'unreadable') as LinkStopReason, message, stopReason === 'expired' ? stopOffset : -1)
    if (led.isLeading && led.record.stopMessage === message) reported.set(log, lostCount)
  })
  return true
}
