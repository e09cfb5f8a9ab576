/** Deletes the copied records that the source has deleted, locally and in a tier. */
import { tierOf } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import type { Offset } from '@kavka/protocol'
import type { LedPartition } from './led-partition.ts'

const TIER_TIMEOUT_MS = 10_000

export async function followStart(led: LedPartition, startOffset: number): Promise<void> {
  if (startOffset > led.view.records.startOffset) await deleteBefore(led, startOffset)
}

export async function deleteBefore(led: LedPartition, startOffset: number): Promise<void> {
  const { view, ports } = led
  if (view.log.config.remoteStorageEnable === true) {
    const errorCode = await ports.tierOf(view)?.raiseStartOffset(startOffset, TIER_TIMEOUT_MS)
    if (errorCode !== ErrorCode.NONE || !led.isLeading) return
  }
  view.deleteRecordsBefore(startOffset as Offset)
}

/**
 * Stores the offset to which the coordinators raise committed offsets, and returns true once the record has it. Call it
 * before the deletion, because no further fetch may succeed.
 */
export async function storeStart(led: LedPartition, nextStartOffset: number): Promise<boolean> {
  const groupStartOffset = Math.max(led.view.records.startOffset, nextStartOffset)
  return groupStartOffset === led.record.groupStartOffset || led.update({ kind: 'trim', groupStartOffset })
}

/** A reversed partition keeps its log start offset, and can stop or pause before its first fetch. */
export function hasUnstoredStart({ view, record }: LedPartition): boolean {
  return view.records.startOffset > record.groupStartOffset
}

/** A skip empties only the local log. The tier must follow even if no fetch succeeds before the failover. */
export function hasSkippedUploads(led: LedPartition): boolean {
  const { view, ports } = led
  if (view.log.config.remoteStorageEnable !== true || ports.tierOf(view) === null) return false
  const tier = tierOf(ports.image(), view.topicId)?.partitions.get(view.topicPartition.partition)
  return tier !== undefined && tier.startOffset < Math.min(tier.endOffset, led.record.startOffset)
}
