/**
 * The append path: validates batches, assigns offsets and epochs in place, updates the log state, and stages the bytes
 * for the write at the end of the tick.
 */
import { assert, rangeOf } from '@kavka/kernel'
import { ErrorCode, isLossBatch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import type { AppendOrigin, FollowerAppendOutcome, LeaderAppendOutcome } from '../../partition-log.ts'
import { abortedIn } from '../recovery/aborted-rebuild.ts'
import { validateForLeader } from './append-validation.ts'
import type { BatchView } from '../batches/batch-view.ts'
import type { CheckedRecords } from '../batches/record-check.ts'
import { selectForFollower } from './follower-batches.ts'
import type { LogState } from '../log-state.ts'
import type { LogTruncation } from '../recovery/log-truncation.ts'
import type { ProducerVerdict } from '../producers/producer-checks.ts'
import type { RememberedBatch } from '../producers/producer-entry.ts'
import type { CompletedTransaction } from '../producers/producer-state.ts'
import { recallBatches } from '../producers/recall-batches.ts'
import { mustRoll, rollSegment } from './segment-roll.ts'
import { producerBatchOf, transactionMarkerOf } from '../producers/transaction-markers.ts'
import { RELATIVE_OFFSET_MAX } from '../index/offset-index.ts'

export class LogAppender {
  readonly #log: LogState
  readonly #truncation: LogTruncation

  constructor(log: LogState, truncation: LogTruncation) {
    this.#log = log
    this.#truncation = truncation
  }

  asLeader(
    records: Buffer,
    leaderEpoch: LeaderEpoch,
    origin: AppendOrigin,
    transactionVersion: number,
    checked?: CheckedRecords,
  ): LeaderAppendOutcome {
    const log = this.#log
    const unavailable = log.unavailable()
    if (unavailable !== null) return refuse(ErrorCode.KAFKA_STORAGE_ERROR, unavailable)
    const nowMs = log.ports.scheduler.wallMs()
    const { config, name: partition } = log
    const validation = validateForLeader(records, { config, origin, nowMs, partition, checked })
    if (validation.kind === 'refused') return validation
    const { batches } = validation
    const verdict = this.#checkProducers(batches, origin, transactionVersion)
    if (verdict !== null) return verdict
    const sizeBytes = totalBytes(batches)
    if (sizeBytes > log.config.segmentBytes) return this.#refuseTooLarge(sizeBytes)
    const firstOffset = log.logEndOffset
    let nextOffset = firstOffset
    for (const batch of batches) {
      batch.assign(nextOffset, leaderEpoch)
      nextOffset += batch.lastOffsetDelta + 1
    }
    this.#append(batches, 'cached')
    // The log may have failed during a segment roll. The records would then never become durable.
    const failed = log.unavailable()
    if (failed !== null) return refuse(ErrorCode.KAFKA_STORAGE_ERROR, failed)
    const logAppendTimeMs = log.config.messageTimestampType === 'LogAppendTime' ? nowMs : -1
    return {
      kind: 'appended',
      firstOffset: firstOffset as Offset,
      lastOffset: (nextOffset - 1) as Offset,
      logAppendTimeMs,
      logStartOffset: log.logStartOffset as Offset,
    }
  }

  asFollower(records: Buffer, leaderEpochMax: LeaderEpoch, caching: TailCaching = 'uncached'): FollowerAppendOutcome {
    const log = this.#log
    if (log.unavailable() !== null) return refusedByDisk(log)
    const selected = selectForFollower(records, leaderEpochMax, log)
    if (selected.kind === 'refused') return selected
    const { batches } = selected
    const first = batches[0]
    if (first !== undefined && first.baseOffset < log.logEndOffset) {
      // After DeleteRecords the log can start inside the leader's first batch. Restart the log at the batch's base
      // offset.
      this.#truncation.startAt(first.baseOffset, log.logStartOffset, 'out-of-range')
      if (log.unavailable() !== null) return refusedByDisk(log)
    }
    if (showsCompaction(batches, log)) log.compaction.noteRemovedRecords(leaderEpochMax)
    for (const batch of batches)
      if (batch.recordCount === 0 && isLossBatch(batch.buffer, batch.position)) noteLoss(log, batch)
    if (batches.length > 0) this.#append(batches, caching)
    return { kind: 'appended', logEndOffset: log.logEndOffset as Offset }
  }

  #checkProducers(
    batches: readonly BatchView[],
    origin: AppendOrigin,
    transactionVersion: number,
  ): LeaderAppendOutcome | null {
    let nextOffset = this.#log.logEndOffset
    for (const batch of batches) {
      if (batch.producerId >= 0) {
        const verdict = this.#judge(batch, nextOffset, origin, transactionVersion)
        if (verdict.kind === 'duplicate') return this.#duplicate(verdict.batch)
        if (verdict.kind === 'refused') return refuse(verdict.errorCode, verdict.message)
      }
      nextOffset += batch.lastOffsetDelta + 1
    }
    return null
  }

  #judge(batch: BatchView, offset: number, origin: AppendOrigin, transactionVersion: number): ProducerVerdict {
    const log = this.#log
    const incoming = producerBatchOf(batch, offset)
    const marker = transactionMarkerOf(batch)
    const verdict = log.producers.check(incoming, marker, origin, transactionVersion)
    const isOutOfOrder = verdict.kind === 'refused' && verdict.errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER
    if (!isOutOfOrder || !recall(log, batch)) return verdict
    return log.producers.check(incoming, marker, origin, transactionVersion)
  }

  #refuseTooLarge(sizeBytes: number): LeaderAppendOutcome {
    const { name, config } = this.#log
    return refuse(
      ErrorCode.RECORD_LIST_TOO_LARGE,
      `Message batch size is ${sizeBytes} bytes in append to partition ${name}, which exceeds the maximum configured segment size of ${config.segmentBytes}.`,
    )
  }

  #duplicate(batch: RememberedBatch): LeaderAppendOutcome {
    return {
      kind: 'duplicate',
      firstOffset: (batch.lastOffset - batch.offsetDelta) as Offset,
      lastOffset: batch.lastOffset as Offset,
      logAppendTimeMs: batch.timestampMs,
      logStartOffset: this.#log.logStartOffset as Offset,
    }
  }

  /**
   * Appends validated batches whose offsets are already assigned. Records that a follower appends are rarely read, so
   * they bypass the tail cache. Their memory is then freed at the end of the tick, and leader partitions get three
   * times as much cache space. The cache must hold a gapless suffix of the log, so bypassing the cache also clears it.
   */
  #append(batches: readonly BatchView[], caching: TailCaching): void {
    const log = this.#log
    if (caching === 'uncached') log.tail.clear()
    // A rebuild within the loop would take the batches that are noted but not staged for corruption.
    if (batches.some(isControl)) loadAborted(log)
    if (log.epochs.hidesLogStart) log.writer.coverEpochs()
    let runStart = 0
    for (let i = 0; i < batches.length; i++) {
      const batch = batches[i]!
      if (mustRoll(log, batch)) {
        this.#stageRun(batches, runStart, i, caching)
        runStart = i
        rollFor(log, batch)
      }
      this.#note(batch)
    }
    this.#stageRun(batches, runStart, batches.length, caching)
  }

  #note(batch: BatchView): void {
    const log = this.#log
    const { baseOffset, lastOffset, leaderEpoch, producerId } = batch
    assert(baseOffset >= log.logEndOffset, 'append below the log end', { baseOffset, logEndOffset: log.logEndOffset })
    if (baseOffset > log.logEndOffset) log.compaction.noteGap()
    log.segments.active.note(batch, batch.sizeBytes, log.config.indexIntervalBytes)
    if (leaderEpoch >= 0) log.epochs.assign(leaderEpoch, baseOffset)
    log.bounds.appended(lastOffset + 1)
    if (producerId >= 0) {
      const completed = log.producers.apply(producerBatchOf(batch), transactionMarkerOf(batch))
      if (completed?.outcome === 'abort') noteAborted(log, completed)
    }
    log.producers.endOffset = log.logEndOffset as Offset
  }

  /** Batches that are adjacent in one buffer are written and cached as one run. */
  #stageRun(batches: readonly BatchView[], from: number, to: number, caching: TailCaching): void {
    let position = this.#log.segments.active.sizeBytes
    for (let i = from; i < to; i++) position -= batches[i]!.sizeBytes
    for (let start = from; start < to;) {
      let end = start + 1
      const limit = caching === 'cached' ? batches[start]!.position + CACHED_RUN_BYTES : Infinity
      while (end < to && batches[end]!.position < limit && isBehind(batches[end - 1]!, batches[end]!)) end++
      const first = batches[start]!
      const last = batches[end - 1]!
      const records = rangeOf(first.buffer, first.position, last.position + last.sizeBytes)
      this.#log.recovery.appended(records.length)
      this.#log.writer.stage(this.#log.segments.active, position, records, last.lastOffset + 1)
      position += records.length
      if (caching === 'cached') this.#log.tail.add(first.baseOffset, last.lastOffset + 1, records)
      start = end
    }
  }
}

type TailCaching = 'cached' | 'uncached'

/** A cached run ends with the batch that reaches this size. A run above the size of a slab needs new memory. */
const CACHED_RUN_BYTES = 64 * 1024

// The rare steps are functions of their own. A closure would make V8 allocate its variables in every append, even in
// those that never create it.

/**
 * Kafka starts the segment at the batch's base offset. Starting at the log end offset lets recovery verify that no
 * segment is missing.
 */
function rollFor(log: LogState, batch: BatchView): void {
  const isFar = batch.lastOffset - log.logEndOffset > RELATIVE_OFFSET_MAX
  log.guarded(() => rollSegment(log, isFar ? batch.baseOffset : log.logEndOffset))
}

function loadAborted(log: LogState): void {
  log.guarded(() => abortedIn(log, log.segments.active))
}

function noteAborted(log: LogState, completed: CompletedTransaction): void {
  const segment = log.segments.active
  log.guarded(() => {
    abortedIn(log, segment)
    segment.noteAborted({ ...completed, lastStableOffset: log.producers.lastStableOffsetAfter(completed) })
  })
}

function noteLoss(log: LogState, batch: BatchView): void {
  log.guarded(() => log.lostOffsets.add(batch.baseOffset, batch.lastOffset + 1, batch.maxTimestampMs))
}

function recall(log: LogState, batch: BatchView): boolean {
  return log.guarded(() => recallBatches(log, batch.producerId)) === true
}

function isControl(batch: BatchView): boolean {
  return batch.isControl
}

function refusedByDisk(log: LogState): FollowerAppendOutcome {
  return { kind: 'refused', errorCode: ErrorCode.KAFKA_STORAGE_ERROR, message: log.unavailable() ?? '' }
}

function refuse(errorCode: number, message: string): LeaderAppendOutcome {
  return { kind: 'refused', errorCode, message, recordErrors: [] }
}

function totalBytes(batches: readonly BatchView[]): number {
  let sum = 0
  for (const batch of batches) sum += batch.sizeBytes
  return sum
}

function isBehind(first: BatchView, second: BatchView): boolean {
  return first.buffer === second.buffer && first.position + first.sizeBytes === second.position
}

/**
 * Gaps outlast the cleanup policy. Without compaction, an empty batch without a producer stands for lost or skipped
 * offsets instead. A tiered log cannot be emptied to get its records back.
 */
function showsCompaction(batches: readonly BatchView[], { config, logEndOffset }: LogState): boolean {
  const offsets = (batches.at(-1)?.lastOffset ?? -1) + 1 - logEndOffset
  if (batches.length === 1 && batches[0]!.recordCount === offsets) return false
  const isCompacted = config.cleanupPolicy.includes('compact')
  if (!isCompacted && config.remoteStorageEnable === true) return false
  let explained = 0
  for (const { recordCount, producerId, lastOffsetDelta } of batches)
    explained += !isCompacted && recordCount === 0 && producerId < 0 ? lastOffsetDelta + 1 : recordCount
  return explained < offsets
}
