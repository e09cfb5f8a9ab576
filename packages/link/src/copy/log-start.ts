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

/**
 * After a reversal, this log can start later than the source's. A committed offset in between is valid there, but would
 * be out of range here, and `auto.offset.reset` would skip the group's backlog. Returns true once the record has the
 * offset to which the coordinators raise it. Once set, also by a skip, that offset follows later deletions. It is
 * stored before them, because no further fetch may succeed.
 */
export async function storeLaterStart(
  led: LedPartition,
  sourceStartOffset: number,
  nextStartOffset: number,
): Promise<boolean> {
  const { startOffset } = led.view.records
  const { record } = led
  const isLater = sourceStartOffset >= 0 && startOffset > sourceStartOffset
  const deletedOffsets = isLater ? startOffset - sourceStartOffset : 0
  const followed = Math.max(startOffset, nextStartOffset)
  const failoverStartOffset = isLater || record.failoverStartOffset > 0 ? followed : 0
  const copyStartOffset = replacesLocalCommits(led) ? followed : 0
  const isStored =
    failoverStartOffset === record.failoverStartOffset &&
    copyStartOffset === record.copyStartOffset &&
    deletedOffsets === record.deletedOffsets
  return isStored || led.update({ failoverStartOffset, copyStartOffset, deletedOffsets })
}

/** A recopy or reversal can give a group an older offset from the source, which retention passes sooner. */
export function replacesLocalCommits({ ports, record, topic }: LedPartition): boolean {
  return record.isRecopy || record.formerEpoch >= 0 || ports.image().links.byId.get(topic.linkId)?.isReversed === true
}

/** A skip empties only the local log. The tier must follow even if no fetch succeeds before the failover. */
export function hasSkippedUploads(led: LedPartition): boolean {
  const { view, ports } = led
  if (view.log.config.remoteStorageEnable !== true || ports.tierOf(view) === null) return false
  const tier = tierOf(ports.image(), view.topicId)?.partitions.get(view.topicPartition.partition)
  return tier !== undefined && tier.startOffset < Math.min(tier.endOffset, led.record.startOffset)
}
