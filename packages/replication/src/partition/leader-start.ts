/** Prepares the log of a new leader. */
import type { Logger, Scheduler } from '@kavka/kernel'
import type { TierPartition } from '@kavka/controller'
import { topicPartitionName } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import type { PartitionLog } from '@kavka/storage'
import { epochBefore } from '../core/followed-log.ts'
import type { PartitionTier } from '../tier-port.ts'
import { gapAndAborts, openTransactionsOf } from './filler-batches.ts'
import type { LinkOrigin } from './link-origin.ts'

interface ElectedReplica {
  readonly log: PartitionLog
  readonly records: { readonly tier: PartitionTier | null }
  readonly linkOrigin: LinkOrigin | null
}

export function startLeading(
  { log, records: { tier }, linkOrigin }: ElectedReplica,
  epoch: LeaderEpoch,
  { logger, scheduler }: { readonly logger: Logger; readonly scheduler: Scheduler },
): void {
  log.assignEpochStart(epoch)
  log.repair?.skipMissingTail(epoch)
  tier?.elected()
  if (tier?.state != null && continueTier(log, tier.state, logger)) {
    log.assignEpochStart(epoch)
    if (log.tiering?.lacksProducers === true) tier.loadProducers()
  }
  if (linkOrigin !== null && log.logEndOffset < linkOrigin.nextOffset)
    continueAfterCutover(log, epoch, linkOrigin.nextOffset, Math.floor(scheduler.wallMs()), logger)
}

/**
 * Only an unclean election gives a partition a log that ends before its cutover. No coordinator of this cluster would
 * end the source's transactions, and groups and the source's own log still refer to the copied offsets.
 */
function continueAfterCutover(
  log: PartitionLog,
  epoch: LeaderEpoch,
  nextOffset: number,
  timestamp: number,
  logger: Logger,
): void {
  const { logEndOffset } = log
  const aborted = openTransactionsOf(log).length
  const batches = gapAndAborts(log, Math.max(logEndOffset, nextOffset - aborted), {
    partitionLeaderEpoch: epoch,
    timestamp,
  })
  if (log.appendAsFollower(batches, epoch).kind !== 'appended') return
  const partition = topicPartitionName(log.topicPartition)
  logger.warn(
    { event: 'leader-behind-cutover', partition, logEndOffset, nextOffset, aborted },
    `The new leader of partition ${partition} lacks offsets ${logEndOffset} to ${nextOffset - 1}, which a cluster link had copied. It has aborted the transactions that end among them, and new records get higher offsets`,
  )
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
