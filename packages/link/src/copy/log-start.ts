/** Deletes the copied records that the source has deleted, locally and in a tier. */
import { tierOf } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import type { Offset } from '@kavka/protocol'
import type { LedPartition } from './led-partition.ts'

const TIER_TIMEOUT_MS = 10_000

export async function followStart(led: LedPartition, startOffset: number): Promise<void> {
  const { view, ports } = led
  if (view.log.config.remoteStorageEnable === true) {
    const errorCode = await ports.tierOf(view)?.raiseStartOffset(startOffset, TIER_TIMEOUT_MS)
    if (errorCode !== ErrorCode.NONE || !led.isLeading) return
  }
  view.deleteRecordsBefore(startOffset as Offset)
}

/** A skip empties only the local log. The tier must follow even if no fetch succeeds before the failover. */
export function hasSkippedUploads(led: LedPartition): boolean {
  const { view, ports } = led
  if (view.log.config.remoteStorageEnable !== true || ports.tierOf(view) === null) return false
  const tier = tierOf(ports.image(), view.topicId)?.partitions.get(view.topicPartition.partition)
  return tier !== undefined && tier.startOffset < Math.min(tier.endOffset, led.record.startOffset)
}
