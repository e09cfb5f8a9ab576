/** Applies one partition of a Fetch response to the local log. */
import { batchBaseOffset, ErrorCode } from '@kavka/protocol'
import type { FetchResponsePartitionData } from '@kavka/protocol'
import { openTransactionsOf } from '@kavka/lineage'
import { epochBefore, hasOtherEpoch } from '../source/source-epochs.ts'
import { noteEmptiness } from './empty-end.ts'
import { inspectFetched, stamped } from './fetched-run.ts'
import type { Fetched, FetchedRun } from './fetched-run.ts'
import { confirmedMsOf } from './leader-audit.ts'
import { ANY_REPLICA } from './led-partition.ts'
import type { LedPartition, Route } from './led-partition.ts'
import { followStart, storeStart } from './log-start.ts'
import { needsVerification, passesGap } from './missed-tombstones.ts'
import { findConflict, hidesEpochEnd, lastCopiedInSource, replacesRecords } from './shared-history.ts'
import { expired, PATIENCE_MS, stopTruncated } from './source-checks.ts'
import { allowsGaps, isContiguous } from './source-gaps.ts'
import { followReplica } from './source-replica.ts'
import { successorsOf } from './successors.ts'

const NO_RECORDS = Buffer.alloc(0)
const CHECKPOINT_MS_MIN = 5_000

export async function appendFetched(led: LedPartition, route: Route, fetched: Fetched): Promise<void> {
  const { data, sentMs, sentWallMs } = fetched
  const { view, position } = led
  if (data.highWatermark > position) led.lag.uncheckedEnd = data.highWatermark
  const mayHaveGaps = fetched.isKavka || allowsGaps(led, route)
  const records = data.records ?? NO_RECORDS
  const inspected = inspectFetched(records, {
    position,
    sourceEnd: data.highWatermark,
    epochs: led.record.sourceEpochs,
    leaderEpoch: route.leaderEpoch,
    continuesEpochs: position > Math.max(led.startOffset, led.record.formerEndOffset),
    allowsGaps: mayHaveGaps,
  })
  if (!inspected.ok) return unreadable(led, inspected.error)
  const run = inspected.value
  const isUnchecked = route.check === 'overlap' && position > Math.max(led.startOffset, data.logStartOffset)
  const lacksEpochCheck = run.hasCorruptEpoch || (isUnchecked && (!route.hasEpochEnd || hidesEpochEnd(led, run)))
  if (lacksEpochCheck && !led.record.lacksEpochCheck) return void (await led.update({ lacksEpochCheck: true }))
  // Other partitions can fill the response. This one then has nothing to compare, and confirms nothing.
  const isInformative =
    run.overlap !== null || run.batches.length > 0 || (fetched.isExhaustive && position <= data.highWatermark)
  const changesLog = run.batches.length > 0 || data.logStartOffset > view.records.startOffset
  if (isUnchecked ? isInformative : route.wasInterrupted && changesLog) {
    const overlap = isUnchecked ? run.overlap : await lastCopiedInSource(led, fetched.client, data.logStartOffset)
    if (!led.isCopying || !(await hasSameHistory(led, overlap, fetched))) return
    route.wasInterrupted = false
  }
  // Kavka lets readers pass deleted offsets that had no records, but a copy needs the abort markers among them.
  if (data.logStartOffset > position && (run.batches.length === 0 || batchBaseOffset(run.batches, 0) > position))
    return expired(led, data.logStartOffset, data.highWatermark)
  if (position === led.startOffset) led.emptyMs = sentWallMs
  if (led.sourceBrokerId !== route.brokerId) led.transactionFreeMs = -1
  led.sourceBrokerId = route.brokerId
  if (!led.hasOpenTransaction) led.transactionFreeMs = sentWallMs
  const confirmedMs = confirmedMsOf(led, route)
  led.lag.observe({ timeMs: sentWallMs, endOffset: data.highWatermark, confirmedMs }, view.highWatermark)
  if (isUnchecked && !isInformative) return checkEnd(led, data.highWatermark)
  if (led.fullDirectory !== null) return awaitSpace(led, led.fullDirectory, data.logStartOffset)
  if (run.batches.length > 0 && !mayHaveGaps && !(await isContiguous(led, route, run, fetched))) return
  if (run.batches.length > 0 && !(await append(led, route, run, fetched))) return
  if (!led.isCopying) return
  route.lastCrc = run.lastCrc ?? route.lastCrc
  if (isInformative) route.check = 'passed'
  if (!(await noteEmptiness(led, route, fetched, records.length === 0))) return
  const orphanOffset = orphanedTransaction(led, data)
  if (orphanOffset !== undefined)
    return led.stop(
      'truncated',
      `The source lacks the transaction that starts at offset ${orphanOffset}, so no marker will end it. Its records were deleted before a rewind, or before the former link copied them`,
    )
  // An emptied log has no leader epoch that could show this loss.
  if (led.record.isRewinding && led.position === data.highWatermark && led.position < led.record.rewindOffset)
    return led.suspect(
      'truncated',
      `The source ends at offset ${led.position}, but a rewind has kept the offsets below ${led.record.rewindOffset}. It has lost more records`,
      PATIENCE_MS,
      led.position,
    )
  // Kafka reads one segment at a time, so a response can end just before the suspected batch.
  const hasNothingMore = position >= data.highWatermark || (fetched.isExhaustive && records.length === 0)
  if (led.suspectsNextBatch && run.batches.length === 0 && !hasNothingMore) return
  const startOffset = Math.min(data.logStartOffset, view.highWatermark)
  if (!(await storeStart(led, data.logStartOffset, startOffset))) return
  led.succeed(sentMs)
  const { record } = led
  const hasRewound = record.isRewinding && view.highWatermark > Math.max(record.rewindOffset, record.startOffset)
  if (hasRewound && !(await led.update({ isRewinding: false }))) return
  if (startOffset > view.records.startOffset) await followStart(led, startOffset)
  else if (!hasRewound && isCheckpointDue(led)) await led.update(led.tombstonesUpdate)
}

async function awaitSpace(led: LedPartition, directory: string, sourceStartOffset: number): Promise<void> {
  const startOffset = Math.min(sourceStartOffset, led.view.highWatermark)
  if (!(await storeStart(led, sourceStartOffset, startOffset))) return
  if (startOffset > led.view.records.startOffset) await followStart(led, startOffset)
  led.fail(`The copy waits, because log directory ${directory} is nearly full`)
}

/** The fetch of the last copied offset is still in range if the source has lost only that one. */
async function checkEnd(led: LedPartition, sourceEnd: number): Promise<void> {
  const { position, record } = led
  if (sourceEnd >= position || epochBefore(record.sourceEpochs, position) >= 0) return
  const message = `The source ends at offset ${sourceEnd}, but the copy at ${position}. It has recreated the topic or lost records`
  await led.suspect('truncated', message, PATIENCE_MS, sourceEnd)
}

function isCheckpointDue(led: LedPartition): boolean {
  const { tombstonesMs, storedTombstonesMs, record, topic, position, deleteRetentionMs } = led
  // The stored time gives the age of such a partition.
  if (led.isUnstarted) return false
  // The stored time would make the next leader stop without a cause.
  const isOutdated =
    position < record.tombstonesOffset ||
    (record.tombstonesBrokerId !== ANY_REPLICA && led.hasBeenComplete) ||
    (record.tombstonesMs < topic.raisedAtMs && topic.raisedAtMs <= tombstonesMs)
  const intervalMs = isOutdated ? 0 : Math.max(CHECKPOINT_MS_MIN, deleteRetentionMs / 4)
  return tombstonesMs - storedTombstonesMs > intervalMs
}

/** A reversal or a rewind reopens the transactions that span its offset. The source may have no marker for them. */
function orphanedTransaction(
  { view: { log }, record, position }: LedPartition,
  source: FetchResponsePartitionData,
): number | undefined {
  const { logStartOffset, lastStableOffset, highWatermark } = source
  if (
    record.rewindEpoch < 0 ||
    position < highWatermark ||
    log.lastStableOffset > logStartOffset ||
    lastStableOffset <= logStartOffset
  )
    return undefined
  return openTransactionsOf(log)
    .map(({ currentTransactionStartOffset }) => currentTransactionStartOffset)
    .find((offset) => offset < Math.min(logStartOffset, Math.max(record.formerEndOffset, record.rewindOffset)))
}

async function hasSameHistory(
  led: LedPartition,
  overlap: Buffer | null,
  { client, data, isKavka }: Fetched,
): Promise<boolean> {
  if (overlap !== null && (await replacesRecords(led, overlap)) && led.isCopying)
    return stopTruncated(led, batchBaseOffset(overlap, 0)).then(() => false)
  const conflict = await findConflict(led, overlap, { client, startOffset: data.logStartOffset })
  if (!led.isCopying) return false
  if (conflict !== null)
    await led.stop(
      'recreated',
      `The source has a different record at offset ${conflict}. It has recreated the topic or lost records, or its leader has a batch with a corrupt base offset`,
    )
  else if (isKavka && overlap !== null && hasOtherEpoch(led.record, overlap))
    await led.stop(
      'recreated',
      `The source's record at offset ${batchBaseOffset(overlap, 0)} has another leader epoch than the copied one. An unclean leader election can have replaced it and earlier records`,
    )
  else return true
  return false
}

async function append(led: LedPartition, route: Route, run: FetchedRun, fetched: Fetched): Promise<boolean> {
  const { view, position, ports } = led
  const baseOffset = batchBaseOffset(run.batches, 0)
  if (baseOffset < position && position > led.startOffset) return stopTruncated(led, baseOffset).then(() => false)
  led.hasSeenCompaction ||= run.showsCompaction
  if (!(await followReplica(led, route)) || !led.isCopying) return false
  if (run.gapEnd >= 0 && !(await passesGap(led, route, run.gapEnd, fetched))) return false
  // The policy can change during the next requests.
  const { isCompacted } = view.log.cleaner
  const successors = run.gapEnd >= 0 ? await successorsOf(led, route, run, fetched) : null
  if (!led.isCopying) return false
  const isUnverified = led.record.unverifiedVersion < 0 && needsVerification(led, run)
  if (run.epochs !== led.record.sourceEpochs || successors !== null || isUnverified) {
    const fields = { sourceEpochs: run.epochs, ...led.tombstonesUpdate, ...successors }
    if (!(await led.update({ ...fields, ...(isUnverified && { unverifiedVersion: led.record.version }) }))) return false
  }
  if (!led.isCopying || led.position !== position || view.log.cleaner.isCompacted !== isCompacted) return false
  const outcome = view.appendCopied(stamped(run.batches, position, led.leaderEpoch, isCompacted))
  if (outcome.kind === 'appended')
    led.lastAppend = { offset: position, timeMs: ports.scheduler.monotonicMs(), timestampMs: run.lastTimestampMs }
  else if (outcome.errorCode === ErrorCode.KAFKA_STORAGE_ERROR) led.fail(outcome.message)
  else await unreadable(led, outcome.message)
  return outcome.kind === 'appended'
}

function unreadable(led: LedPartition, problem: string): Promise<void> {
  return led.suspect(
    'unreadable',
    `The copy cannot continue at offset ${led.position}, because the source returns corrupt records: ${problem.replace(/\.$/, '')}. Make another replica the leader there and retry`,
    PATIENCE_MS,
  )
}
