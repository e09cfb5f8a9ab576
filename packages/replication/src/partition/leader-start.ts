/** Prepares the log of a new leader. */
import type { Logger, Scheduler } from '@kavka/kernel'
import type { TierPartition } from '@kavka/controller'
import { topicPartitionName } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import type { PartitionLog, ProducerStateView } from '@kavka/storage'
import { epochBefore } from '../core/followed-log.ts'
import type { PartitionTier } from '../tier-port.ts'
import { closingMarkers, gapAndMarkers, openTransactionsOf } from './filler-batches.ts'
import type { Marker } from './filler-batches.ts'
import type { LinkOrigin } from './link-origin.ts'

interface ElectedReplica {
  readonly log: PartitionLog
  readonly records: { readonly tier: PartitionTier | null }
  readonly linkOrigin: LinkOrigin | null
  readonly restoredStartOffset: number
}

export function startLeading(
  { log, records: { tier }, linkOrigin, restoredStartOffset }: ElectedReplica,
  epoch: LeaderEpoch,
  { logger, scheduler }: { readonly logger: Logger; readonly scheduler: Scheduler },
): void {
  if (linkOrigin !== null) repeatRewind(log, linkOrigin, tier?.state ?? null)
  log.assignEpochStart(epoch)
  log.repair?.skipMissingTail(epoch)
  tier?.elected()
  const hasChanged = tier?.state != null && continueTier(log, tier.state, logger)
  if (hasChanged) {
    log.assignEpochStart(epoch)
    if (log.tiering?.lacksProducers === true) tier.loadProducers()
  }
  const stamp = { partitionLeaderEpoch: epoch, timestamp: Math.floor(scheduler.wallMs()) }
  // An unclean election can choose an empty log. The next restart would delete new records below this offset.
  if (log.logEndOffset < restoredStartOffset)
    log.appendAsFollower(gapAndMarkers(log, restoredStartOffset, stamp, closingMarkers(log, null)), epoch)
  const tierState = tier?.state ?? null
  // A tier has its own start offset in the metadata.
  const deletedEnd = tierState === null ? (linkOrigin?.groupStartOffset ?? 0) : 0
  // The link copies missing markers, or writes them at the cutover.
  if (linkOrigin?.readOnlyReason != null) return repeatDeletion(log, deletedEnd)
  const nextOffset = linkOrigin?.nextOffset ?? -1
  const isBehind = log.logEndOffset < nextOffset
  if (isBehind) continueAfterCutover(log, stamp, nextOffset, closingMarkers(log, tierState), logger)
  repeatDeletion(log, Math.min(deletedEnd, nextOffset))
  if (isBehind) return
  const orphans = linkOrigin === null ? [] : sourceTransactions(log, nextOffset)
  // An open transaction of a diverged log is not the uploaded one, so its coordinator decides the outcome.
  const isLocal = ({ producerId, producerEpoch }: Marker): boolean =>
    hasChanged &&
    log.hasOpenTransaction(producerId, producerEpoch) &&
    !orphans.some((one) => one.producerId === producerId)
  const markers = closingMarkers(log, tierState, orphans).filter((marker) => !isLocal(marker))
  if (markers.length > 0) log.appendAsFollower(gapAndMarkers(log, log.logEndOffset, stamp, markers), epoch)
}

/** An empty log has no epoch that shows a missed rewind. Only its start does, because each deletion is stored first. */
function repeatRewind(log: PartitionLog, origin: LinkOrigin, tier: TierPartition | null): void {
  if (origin.replacedEpoch < 0 || origin.cutOffset >= 0 || log.logStartOffset < log.logEndOffset) return
  const startOffset = Math.max(origin.startOffset, origin.groupStartOffset)
  if (log.logStartOffset > Math.max(startOffset, origin.formerEndOffset, tier?.startOffset ?? 0, tier?.endOffset ?? 0))
    log.truncateFullyAndStartAt(startOffset as Offset, 'link-rewind')
}

/** A replica that was down can have every copied record, and so win an election, without the last deletion. */
function repeatDeletion(log: PartitionLog, deletedEnd: number): void {
  const startOffset = Math.min(deletedEnd, log.logEndOffset)
  if (startOffset > log.logStartOffset && log.advanceLogStartOffset(startOffset as Offset))
    void log.syncLogStartOffset()
}

/**
 * The open transactions of a link's source. An earlier leader that continued after the tier may not have known
 * them. One that a local producer with the same ID has continued is left to its coordinator.
 */
function sourceTransactions(log: PartitionLog, nextOffset: number): ProducerStateView[] {
  const find = (): ProducerStateView[] =>
    openTransactionsOf(log).filter(({ currentTransactionStartOffset }) => currentTransactionStartOffset < nextOffset)
  if (find().length === 0) return []
  log.forgetProducersBelow(nextOffset as Offset)
  return find().filter(({ lastSequence }) => log.logEndOffset === nextOffset || lastSequence < 0)
}

/**
 * Only an unclean election gives a partition a log that ends before its cutover. No coordinator of this cluster would
 * end the source's transactions, and groups and the source's own log still refer to the copied offsets.
 */
function continueAfterCutover(
  log: PartitionLog,
  stamp: { readonly partitionLeaderEpoch: LeaderEpoch; readonly timestamp: number },
  nextOffset: number,
  markers: readonly Marker[],
  logger: Logger,
): void {
  const { logEndOffset } = log
  const aborted = markers.filter(({ outcome }) => outcome === 'abort').length
  const batches = gapAndMarkers(log, Math.max(logEndOffset, nextOffset - markers.length), stamp, markers)
  if (log.appendAsFollower(batches, stamp.partitionLeaderEpoch).kind !== 'appended') return
  const partition = topicPartitionName(log.topicPartition)
  logger.warn(
    { event: 'leader-behind-cutover', partition, logEndOffset, nextOffset, aborted },
    `The new leader of partition ${partition} lacks offsets ${logEndOffset} to ${nextOffset - 1}, which a cluster link had copied. It has aborted the transactions that end among them and have no uploaded records. New records get higher offsets`,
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
