/** Stops a partition that has lost records to corruption, because the source may still have them. */
import { listed } from '@kavka/operations'
import type { LedPartition } from './led-partition.ts'

/** It also applies during a pause, so that a failover reports the loss. */
export function stopsForLocalLoss(led: LedPartition): boolean {
  if (!led.isLeading || led.record.state !== 'copying') return false
  const { startOffset } = led.view.records
  const losses = (led.view.log.repair?.lostRanges ?? [])
    .filter(({ endOffset }) => endOffset > startOffset)
    .map(({ firstOffset, endOffset }) => `${Math.max(firstOffset, startOffset)} to ${endOffset - 1}`)
  if (losses.length === 0) return false
  const message = `This cluster has lost offsets ${listed(losses)} to corruption, and the source may still have their records. Choose recopy to get them`
  if (led.isIdle) led.run(() => led.stop('unreadable', message))
  return true
}
