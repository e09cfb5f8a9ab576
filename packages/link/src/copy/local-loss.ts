/** Stops a partition that has lost copied records to corruption, because the source may still have them. */
import type { PartitionView } from '@kavka/replication'
import type { LedPartition } from './led-partition.ts'

/** The lost offsets of each open log that a stop has already reported. */
const reported = new WeakMap<PartitionView['log'], number>()

/** A paused link stops the partition too, because a restart forgets the count. */
export function stopsForLocalLoss(led: LedPartition): boolean {
  if (!led.isLeading || led.topic.state !== 'linked' || led.record.stopReason !== '') return false
  const { log } = led.view
  const lostCount = log.repair?.lostOffsetCount ?? 0
  const newCount = lostCount - (reported.get(log) ?? 0)
  if (newCount <= 0) return false
  if (!led.isIdle) return true
  led.run(async () => {
    await led.stop(
      'unreadable',
      `This cluster has lost ${newCount} offsets to corruption, and the source may still have their records. Choose recopy to get them, or retry to accept the loss`,
    )
    if (led.isLeading && led.record.stopReason !== '') reported.set(log, lostCount)
  })
  return true
}
