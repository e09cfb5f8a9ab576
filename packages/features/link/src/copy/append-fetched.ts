/** Applies one partition of a Fetch response to the local log. */
import { batchBaseOffset, ErrorCode } from '@kavka/protocol'
import { inspectFetched, stamped } from './fetched-run.ts'
import type { Fetched, FetchedRun } from './fetched-run.ts'
import { confirmedMsOf } from './leader-audit.ts'
import type { LedPartition } from './led-partition.ts'
import { followStart, storeStart } from './log-start.ts'
import { isCoverageDue, newerCoverage, passesGap } from './missed-tombstones.ts'
import { orphanedTransaction } from './reopened-transactions.ts'
import type { Route } from './route.ts'
import { hasSameHistory, lastCopiedInSource } from './shared-history.ts'
import { checkEnd, expired, PATIENCE_MS, stopTruncated } from './source-checks.ts'
import { allowsGaps, fillEmptyEnd, isContiguous } from './source-gaps.ts'

const NO_RECORDS = Buffer.alloc(0)

export async function appendFetched(led: LedPartition, route: Route, fetched: Fetched): Promise<void> {
  const { data, sentWallMs } = fetched
  const { view, position, record } = led
  if (data.highWatermark > position) led.lag.noteUncheckedEnd(data.highWatermark)
  const mayHaveGaps = fetched.isKavka || allowsGaps(led, route)
  const records = data.records ?? NO_RECORDS
  const inspected = inspectFetched(records, {
    position,
    sourceEnd: data.highWatermark,
    epochs: record.sourceEpochs,
    leaderEpoch: route.leaderEpoch,
    continuesEpochs: position > Math.max(led.startOffset, record.history.reversal?.endOffset ?? 0),
    allowsGaps: mayHaveGaps,
  })
  if (!inspected.ok) return unreadable(led, inspected.error)
  const run = inspected.value
  const hasBatches = run.batches.length > 0
  const isUnchecked = route.check === 'overlap' && position > Math.max(led.startOffset, data.logStartOffset)
  // Other partitions can fill the response. This one then has nothing to compare, and confirms nothing.
  const isInformative = run.overlap !== null || hasBatches || (fetched.isExhaustive && position <= data.highWatermark)
  const changesLog = hasBatches || data.logStartOffset > view.records.startOffset
  if (isUnchecked ? isInformative : route.wasInterrupted && changesLog) {
    const overlap = isUnchecked ? run.overlap : await lastCopiedInSource(led, fetched)
    if (!led.isCopying || !(await hasSameHistory(led, overlap, fetched))) return
    route.wasInterrupted = false
  }
  // Kavka lets readers pass deleted offsets that had no records, but a copy needs the abort markers among them.
  if (data.logStartOffset > position && (!hasBatches || batchBaseOffset(run.batches, 0) > position))
    return expired(led, data.logStartOffset, data.highWatermark)
  if (position === led.startOffset) led.lag.noteEmptyLog(sentWallMs)
  if (!led.hasOpenTransaction) route.transactionFreeMs = sentWallMs
  const confirmedMs = confirmedMsOf(led, route)
  led.lag.observe({ timeMs: sentWallMs, endOffset: data.highWatermark, confirmedMs }, view.highWatermark)
  if (isUnchecked && !isInformative) return checkEnd(led, data.highWatermark)
  if (fetched.fullDirectory !== null) return awaitSpace(led, fetched.fullDirectory, data.logStartOffset)
  if (hasBatches && !mayHaveGaps && !(await isContiguous(led, route, run, fetched))) return
  if (!led.isCopying || (hasBatches && !(await append(led, route, run, fetched)))) return
  if (isInformative) route.check = 'passed'
  if (!led.isCopying || !(await fillEmptyEnd(led, route, fetched)) || !led.isCopying) return
  const orphan = orphanedTransaction(led, data)
  if (orphan !== null) return led.stop('truncated', orphan)
  // Kafka reads one segment at a time, so a response can end just before the suspected batch.
  const hasNothingMore = position >= data.highWatermark || (fetched.isExhaustive && records.length === 0)
  if (hasBatches || hasNothingMore || !led.suspectsNextBatch) await finishFetch(led, fetched)
}

async function append(led: LedPartition, route: Route, run: FetchedRun, fetched: Fetched): Promise<boolean> {
  const { view, position } = led
  const baseOffset = batchBaseOffset(run.batches, 0)
  if (baseOffset < position && position > led.startOffset) return stopTruncated(led, baseOffset).then(() => false)
  // The policy can change during the next requests.
  const { isCompacted } = view.log.cleaner
  const hasGap = run.gapEnd >= 0 && (isCompacted || run.showsCompaction)
  if ((hasGap && !(await passesGap(led, route, run.gapEnd, fetched))) || !led.isCopying) return false
  // The records that replace those in a gap can be anywhere below the source's high watermark.
  const endOffset = fetched.data.highWatermark
  const reliesOnMore = hasGap && route.leaderEpoch >= 0 && endOffset > (led.proof.reliesOn?.endOffset ?? 0)
  if (reliesOnMore || run.epochs !== led.record.sourceEpochs) {
    const reliesOn = reliesOnMore ? { epoch: route.leaderEpoch, endOffset } : null
    if (!(await led.update({ kind: 'append', sourceEpochs: run.epochs, tombstones: newerCoverage(led), reliesOn })))
      return false
  }
  if (!led.isCopying || led.position !== position || view.log.cleaner.isCompacted !== isCompacted) return false
  const outcome = led.append(stamped(run.batches, position, led.leaderEpoch, isCompacted))
  if (outcome.kind === 'appended') led.lag.noteTimestamp(run.lastTimestampMs)
  else if (outcome.errorCode === ErrorCode.KAFKA_STORAGE_ERROR) led.fail(outcome.message)
  else await unreadable(led, outcome.message)
  return outcome.kind === 'appended'
}

/** Follows the source's log start offset, and stores what the next leader must know. */
async function finishFetch(led: LedPartition, { data, sentMs }: Fetched): Promise<void> {
  const startOffset = Math.min(data.logStartOffset, led.view.highWatermark)
  if (!(await storeStart(led, startOffset)) || !led.isCopying) return
  led.succeed(sentMs)
  const { record, view } = led
  const { rewind } = record.history
  const hasRewound = rewind?.isPending === true && view.highWatermark > Math.max(rewind.offset, record.startOffset)
  if (hasRewound && !(await led.update({ kind: 'rewound' }))) return
  await followStart(led, startOffset)
  if (!led.isCopying) return
  const hasCaughtUp = led.proof.isFirstCopy && led.position >= data.highWatermark
  if (hasCaughtUp || isCoverageDue(led))
    await led.update({ kind: 'checkpoint', tombstones: newerCoverage(led), hasCaughtUp })
}

/** Following the log start offset frees space. */
async function awaitSpace(led: LedPartition, directory: string, sourceStartOffset: number): Promise<void> {
  const startOffset = Math.min(sourceStartOffset, led.view.highWatermark)
  if (!(await storeStart(led, startOffset))) return
  await followStart(led, startOffset)
  led.fail(`The copy waits, because log directory ${directory} is nearly full`)
}

function unreadable(led: LedPartition, problem: string): Promise<void> {
  return led.suspect(
    'unreadable',
    `The copy cannot continue at offset ${led.position}, because the source returns corrupt records: ${problem.replace(/\.$/, '')}. Make another replica the leader there and retry`,
    PATIENCE_MS,
  )
}
