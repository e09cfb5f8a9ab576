/** Stops a partition that has lost records to corruption, because the source may still have them. */
import { listed } from '@kavka/client'
import type { LinkedPartitionRecord, LinkStopReason } from '@kavka/protocol'
import type { LedPartition } from './led-partition.ts'

type Losses = LinkedPartitionRecord['reportedLosses']

const LOSS = 'This cluster has lost'

/** It also applies during a pause or another stop, so that a failover reports the loss. */
export function stopsForLocalLoss(led: LedPartition): boolean {
  if (!led.isLeading || led.topic.state !== 'linked') return false
  const losses = retainedLosses(led)
  if (losses.every((loss) => covers(led.record.reportedLosses, loss))) return false
  if (led.isIdle) led.run(() => stopFor(led, losses))
  return true
}

function retainedLosses({ view }: LedPartition): Losses {
  return (view.log.repair?.lostRanges ?? [])
    .map(({ firstOffset, endOffset }) => ({ firstOffset: Math.max(firstOffset, view.records.startOffset), endOffset }))
    .filter(({ firstOffset, endOffset }) => firstOffset < endOffset)
}

function covers(reported: Losses, loss: Losses[number]): boolean {
  return reported.some(({ firstOffset, endOffset }) => firstOffset <= loss.firstOffset && loss.endOffset <= endOffset)
}

function stopFor(led: LedPartition, reportedLosses: Losses): Promise<void> {
  const { stopReason, stopMessage, stopOffset } = led.record
  const [cause] = stopMessage.split(LOSS)
  const offsets = listed(reportedLosses.map(({ firstOffset, endOffset }) => `${firstOffset} to ${endOffset - 1}`))
  const advice = stopReason === 'tombstones' ? '' : ', or retry to accept the loss'
  const loss = `${LOSS} offsets ${offsets} to corruption, and the source may still have their records. Choose recopy to get them${advice}`
  const message = cause === '' ? loss : `${cause!.replace(/\. $/, '')}. ${loss}`
  // Without an offset, the stop offers neither rewind nor skip. Only a skip of expired records removes the gap.
  const offset = stopReason === 'expired' ? stopOffset : -1
  return led.stop((stopReason || 'unreadable') as LinkStopReason, message, offset, { reportedLosses })
}
