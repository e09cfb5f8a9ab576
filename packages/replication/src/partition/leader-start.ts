/** Prepares the log of a new leader. */
import type { Logger } from '@kavka/kernel'
import type { TierPartition } from '@kavka/controller'
import { topicPartitionName } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import type { PartitionLog } from '@kavka/storage'
import { epochBefore } from '../core/followed-log.ts'
import type { PartitionTier } from '../tier-port.ts'

export function startLeading(log: PartitionLog, epoch: LeaderEpoch, tier: PartitionTier | null, logger: Logger): void {
  log.assignEpochStart(epoch)
  log.repair?.skipMissingTail(epoch)
  tier?.elected()
  if (tier?.state == null || !continueTier(log, tier.state, logger)) return
  log.assignEpochStart(epoch)
  if (log.tiering?.lacksProducers === true) tier.loadProducers()
}

/**
 * Uploaded records are committed, and they stay so after an unclean election or the loss of every disk. A log that
 * lacks them or has other records at their offsets therefore starts after them. Returns true if the log has changed.
 */
function continueTier(
  log: PartitionLog,
  { startOffset, endOffset, lastEpoch }: TierPartition,
  logger: Logger,
): boolean {
  const { logStartOffset, logEndOffset } = log
  const isShort = logEndOffset < endOffset
  if (!isShort && (logStartOffset >= endOffset || lastEpoch < 0 || epochBefore(log, endOffset) === lastEpoch))
    return false
  const partition = topicPartitionName(log.topicPartition)
  logger.warn(
    { event: 'leader-behind-tier', partition, logEndOffset, tierEndOffset: endOffset },
    `The new leader of partition ${partition} lacks records that were uploaded to the bucket. It serves the offsets below ${endOffset} from the bucket`,
  )
  // An election does not wait for the bucket, so only the epoch of the last upload can show that it has these records.
  const keptOffset = isShort && epochBefore(log, logEndOffset) === lastEpoch ? endOffset : startOffset
  if (isShort) log.truncateFullyAndStartAt(endOffset as Offset, 'tier-divergence', keptOffset)
  else log.tiering!.setAsideBefore(endOffset, keptOffset)
  void log.syncLogStartOffset()
  return true
}
