/** Removes expired segments from a log. The log manager deletes their files later. */
import { expiryTimeMs, withRetentionGrace } from '@kavka/kernel'
import type { LogState } from '../log-state.ts'
import { ProducerState } from '../producers/producer-state.ts'
import { replayProducers } from '../recovery/replay-producers.ts'
import { planExactRetention } from './exact-retention.ts'
import { warnOfFutureTimestamp } from './future-timestamps.ts'
import { planRetention } from './retention-plan.ts'
import type { RetentionLimits, RetentionReason, RetentionSegment } from './retention-plan.ts'
import { rollSegment } from '../append/segment-roll.ts'

/** Each deletion costs a directory sync on the event loop. */
const SEGMENTS_AT_ONCE_MAX = 4
/**
 * A tiered log loses only the segments below its log start offset, which stays within what is uploaded. With `delete`,
 * that includes the active segment, which nothing else rolls on an idle follower.
 */
const UNLIMITED: RetentionLimits = { retentionMs: -1, retentionBytes: -1, cleanupPolicy: ['delete'] }

/**
 * Deletes a few segments. Returns the files to remove after `file.delete.delay.ms`, or none if retention is complete.
 */
export function deleteOldSegments(log: LogState): readonly string[] {
  // Staged writes for an old segment would recreate its file after the deletion.
  if (!log.writer.write()) return []
  const segments = log.segments.all
  const views = retentionViews(log)
  const plan = planRetention(views, limitsOf(log), {
    logStartOffset: log.logStartOffset,
    highWatermark: log.highWatermark,
    nowMs: expiryTimeMs(log.ports.scheduler),
    countMax: SEGMENTS_AT_ONCE_MAX,
    isDiskFull: log.ports.logDirectory.space.state !== 'available',
  })
  const endOffsets = views.slice(0, plan?.count ?? 0).map(({ endOffset }) => endOffset)
  const count = log.pins.deletable(endOffsets, log.ports.scheduler.monotonicMs())
  if (plan === null) {
    warnOfFutureTimestamp(log)
    if (log.needsSpace && log.replica?.isLeader() !== false) deleteOldRecords(log)
    return []
  }
  if (count === 0) return []
  const { reason } = plan
  const expired = reason === 'time' ? segments.slice(0, count) : []
  const isVerified = expired.every(
    (segment) => (segment === log.segments.active || segment.verifyLargestTimestamp()) && segment.verifyLastTimestamp(),
  )
  if (!isVerified) return deleteOldSegments(log)
  // A killed process may have deleted older segments only in the page cache. Sync those deletions first.
  if (log.writer.hasUnsyncedNames(log.directory)) log.ports.fs.syncDirectory(log.directory)
  if (count === segments.length) {
    rollSegment(log, log.logEndOffset)
    // The new segment must be durable before the old ones are deleted, because only its name records the log end
    // offset.
    log.ports.fs.syncDirectory(log.directory)
  }
  const newStart = log.segments.all[count]!.baseOffset
  // A split leaves segments without a snapshot. So does compaction, but a replay at each deletion would cost too much.
  const lacksSnapshot = !log.snapshots.has(newStart) && newStart >= log.replacedEndOffset
  if (log.mayBeTiered || lacksSnapshot) storeProducersAt(log, newStart)
  const gone = log.segments.takeFirst(count)
  log.integrity.clearRemovedCorruption()
  const bytes = gone.reduce((sum, segment) => sum + segment.sizeBytes, 0)
  const facts = {
    event: 'segments-deleted',
    partition: log.name,
    segments: count,
    bytes,
    reason,
    logStartOffset: newStart,
  }
  log.ports.logger.info(
    facts,
    `Deleting ${count} segment${count === 1 ? '' : 's'} of partition ${log.name} below offset ${newStart} due to ${breachOf(reason, log)}`,
  )
  if (newStart > log.logStartOffset) log.advanceLogStart(newStart)
  // Startup takes records that the epochs describe, but that no segment holds, for a missing segment.
  log.epochs.write()
  log.snapshots.removeBelow(newStart)
  log.tail.evictBelow(newStart)
  for (const segment of gone) log.writer.forget(segment)
  log.writer.coverDirectory(log.directory)
  // Each deletion is synced before the next one starts. Otherwise a crash could cause two problems. It could restore an
  // old segment with a gap after it, and the log would end at that gap. It could also restore a log file without its
  // indexes, and recovery does not rebuild indexes below the recovery point.
  const { gate, fs } = log.ports
  const why = reason === 'start-offset' ? 'log-start-offset' : 'retention'
  return gone.flatMap((segment) => gate.markSegmentDeleted(segment, why, () => fs.syncDirectory(log.directory)))
}

/** The followers take the new log start offset from their leader. Each full replica then splits its segment. */
function deleteOldRecords(log: LogState): void {
  const plan = planExactRetention(log, limitsOf(log), expiryTimeMs(log.ports.scheduler))
  if (plan === null || !log.advanceLogStart(plan.logStartOffset)) return
  log.ports.logger.info(
    { event: 'log-start-advanced', partition: log.name, ...plan },
    `Incrementing the log start offset of partition ${log.name} to ${plan.logStartOffset} due to ${breachOf(plan.reason, log)}, because a replica's disk is full`,
  )
  void log.ports.syncLogStartOffsets()
}

function limitsOf({ config, replica, ports }: LogState): RetentionLimits {
  if (config.remoteStorageEnable === true) return UNLIMITED
  const { retentionBytes, cleanupPolicy } = config
  return replica?.isLeader() === false
    ? { retentionMs: -1, retentionBytes, cleanupPolicy }
    : withRetentionGrace(config, expiryTimeMs(ports.scheduler))
}

/**
 * Local retention deletes recent batches of active producers, so the snapshot at the new first segment becomes their
 * only local state. The snapshot from the segment roll may be unsynced, or a recovery may have removed it.
 */
function storeProducersAt({ name, segments, snapshots, ports }: LogState, baseOffset: number): void {
  const producers = new ProducerState(name, ports.producerLimit)
  if (!snapshots.peek(producers, baseOffset, segments.first.baseOffset)) producers.load([], segments.first.baseOffset)
  if (replayProducers(segments, ports.files, producers, baseOffset) === null)
    snapshots.store([...producers.entries], baseOffset)
}

function breachOf(reason: RetentionReason, { config, logStartOffset }: LogState): string {
  switch (reason) {
    case 'time':
      return `log retention time ${config.retentionMs}ms breach (retention.ms)`
    case 'size':
      return `log retention size ${config.retentionBytes} breach (retention.bytes)`
    case 'start-offset':
      return `log start offset ${logStartOffset} breach (DeleteRecords, or retention on the leader)`
  }
}

export function retentionViews({ segments: { all }, logEndOffset }: LogState): RetentionSegment[] {
  return all.map((segment, index) => ({
    baseOffset: segment.baseOffset,
    endOffset: all[index + 1]?.baseOffset ?? logEndOffset,
    sizeBytes: segment.sizeBytes,
    get largestTimestampMs() {
      return segment.lastActivityMs
    },
  }))
}
