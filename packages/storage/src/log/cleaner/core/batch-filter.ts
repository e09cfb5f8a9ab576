/**
 * Decides which batches and records compaction keeps. Compaction keeps the latest record of each key and removes
 * aborted records. The first pass that sees a tombstone sets the tombstone's delete horizon. The first pass after the
 * horizon removes the tombstone. A marker is kept while its transaction has records, and is then treated like a
 * tombstone. If a batch holds a producer's last sequence number, at least the batch header is kept.
 */
import { batchDeleteHorizonMs, isLossBatch, openRecords } from '@kavka/protocol'
import type { RecordCursor } from '@kavka/protocol'
import type { BatchView } from '../../batches/batch-view.ts'
import type { AbortedTransactionEntry } from '../../index/transaction-index.ts'
import { transactionMarkerOf } from '../../producers/transaction-markers.ts'
import type { CleanedTransactions } from './cleaned-transactions.ts'
import type { KeyDigest } from './key-digest.ts'
import type { OffsetMap } from './offset-map.ts'
import { batchWithRecords, emptiedBatch } from './rewritten-batch.ts'
import type { KeptRecords } from './rewritten-batch.ts'
import { NO_TOMBSTONES, withTombstone } from './tombstone-expiry.ts'

/** The state of a producer that has not expired. */
export interface LiveProducer {
  readonly producerEpoch: number
  /** The last offsets of the tracked batches. Empty if the producer has only markers in its epoch. */
  readonly lastOffsets: readonly number[]
  /** True if the log may hold earlier batches that should be tracked too (see `earlier-batches.ts`). */
  readonly isIncomplete: boolean
}

export interface BatchFilterOptions {
  readonly latest: OffsetMap
  readonly keyDigest: KeyDigest
  readonly transactions: CleanedTransactions
  /** By producer id. */
  readonly producers: ReadonlyMap<number, LiveProducer>
  /** No earlier pass of this replica has compacted the offsets from here on. */
  readonly firstDirtyOffset: number
  readonly nowMs: number
  /** The time that delete horizons are compared with. Defaults to `nowMs`. */
  readonly expiryTimeMs?: number | undefined
  readonly deleteRetentionMs: number
  /** See `CleaningJob`. */
  readonly removableEndOffset: number
}

export type FilteredBatch =
  | { readonly kind: 'unchanged' }
  | { readonly kind: 'gone' }
  | { readonly kind: 'rewritten'; readonly bytes: Buffer }
  /** The checksum is valid, but the records cannot be parsed. */
  | { readonly kind: 'unreadable'; readonly problem: string }

const UNCHANGED: FilteredBatch = { kind: 'unchanged' }
const GONE: FilteredBatch = { kind: 'gone' }
/** About the year 37,000. Record timestamps are relative to the horizon, and some readers compute them as doubles. */
const HORIZON_MS_MAX = 2 ** 50

export class BatchFilter {
  readonly #options: BatchFilterOptions
  recordsRead = 0
  recordsKept = 0
  /** If the last batch was an abort marker and is kept, this is its transaction index entry. */
  keptAborted: AbortedTransactionEntry | null = null
  /**
   * The last offset of the most recent batch in which expired tombstones or an expired marker were kept for another
   * replica.
   */
  heldOffset: number | null = null
  /** Of the tombstones that were kept. */
  tombstones = NO_TOMBSTONES

  constructor(options: BatchFilterOptions) {
    this.#options = options
  }

  /** Batches must be passed in log order. */
  filter(batch: BatchView): FilteredBatch {
    this.keptAborted = null
    if (batch.isControl) return this.#filterControl(batch)
    const isAborted = this.#options.transactions.isAborted(batch)
    if (this.#isBeyond(batch)) {
      this.#count(batch.recordCount, batch.recordCount)
      return UNCHANGED
    }
    if (!isAborted) return this.#filterRecords(batch)
    this.#count(batch.recordCount, 0)
    return this.#withoutRecords(batch)
  }

  /** Batches beyond the offset map are left for the next pass. */
  #isBeyond(batch: BatchView): boolean {
    return batch.baseOffset > this.#options.latest.latestOffset
  }

  /**
   * A batch can arrive with the horizon of a leader or a backup, while this log still has the records that it deletes.
   * Their readers need the whole retention to reach it, so that horizon starts again.
   */
  #validHorizonMs(batch: BatchView): number | null {
    const { firstDirtyOffset, removableEndOffset } = this.#options
    const mayHaveRecords = batch.lastOffset >= Math.max(firstDirtyOffset, removableEndOffset)
    return mayHaveRecords ? null : batchDeleteHorizonMs(batch.buffer, batch.position)
  }

  #hasPassed(horizonMs: number | null): boolean {
    return horizonMs !== null && horizonMs <= (this.#options.expiryTimeMs ?? this.#options.nowMs)
  }

  #filterControl(batch: BatchView): FilteredBatch {
    const marker = transactionMarkerOf(batch)
    // A control batch whose record was removed does not end a transaction.
    if (marker === null) return batch.recordCount === 0 ? this.#withoutRecords(batch) : UNCHANGED
    const ended = this.#options.transactions.end(batch, marker)
    if (ended.kind === 'kept' || this.#isBeyond(batch)) {
      this.keptAborted = ended.kind === 'kept' ? ended.entry : null
      this.#count(1, 1)
      // Another replica has set that horizon. It must not run while this log has records of the transaction.
      const isEarly = !this.#isBeyond(batch) && batchDeleteHorizonMs(batch.buffer, batch.position) !== null
      return isEarly ? this.#withHorizon(batch) : UNCHANGED
    }
    const horizonMs = this.#validHorizonMs(batch)
    if (this.#hasPassed(horizonMs) && !this.#hold(batch)) {
      this.#count(1, 0)
      return this.#withoutRecords(batch)
    }
    this.#count(1, 1)
    return horizonMs === null ? this.#withHorizon(batch) : UNCHANGED
  }

  /** Whether the expired tombstones or the marker of the batch must stay for another replica. */
  #hold({ lastOffset }: BatchView): boolean {
    if (lastOffset < this.#options.removableEndOffset) return false
    this.heldOffset = lastOffset
    return true
  }

  #withHorizon(batch: BatchView): FilteredBatch {
    const opened = openRecords(batch.buffer, batch.position)
    if (!opened.ok) return { kind: 'unreadable', problem: opened.error.message }
    return this.#filterOpened(batch, opened.value, () => true, true)
  }

  #filterRecords(batch: BatchView): FilteredBatch {
    const { latest, keyDigest } = this.#options
    if (batch.recordCount === 0) return this.#withoutRecords(batch)
    const opened = openRecords(batch.buffer, batch.position)
    if (!opened.ok) return { kind: 'unreadable', problem: opened.error.message }
    const cursor = opened.value
    const { baseOffset } = batch
    const horizonMs = this.#validHorizonMs(batch)
    const tombstonesStay = !this.#hasPassed(horizonMs)
    const { bytes } = cursor
    const read = this.recordsRead
    const kept = this.recordsKept
    const stays = (): boolean => {
      const offset = baseOffset + cursor.offsetDelta
      this.recordsRead++
      const isKept =
        offset > latest.latestOffset ||
        (cursor.hasKey && isLatest(offset) && (cursor.hasValue || tombstonesStay || this.#hold(batch)))
      if (isKept) this.recordsKept++
      return isKept
    }
    const isLatest = (offset: number): boolean => {
      const known = latest.isLatest(offset)
      if (known !== null) return known
      keyDigest.take(bytes, cursor.keyStart, cursor.keyEnd)
      return offset >= latest.get(keyDigest)
    }
    const filtered = this.#filterOpened(batch, cursor, stays, false)
    if (filtered.kind === 'unreadable') this.#count(read - this.recordsRead, kept - this.recordsKept)
    return filtered
  }

  /** `isMarker` is true for a marker that gets a new horizon. */
  #filterOpened(batch: BatchView, cursor: RecordCursor, stays: () => boolean, isMarker: boolean): FilteredBatch {
    const pieces: number[] = []
    let count = 0
    let maxTimestampMs = -1
    let hasTombstones = false
    while (cursor.next()) {
      if (!stays()) continue
      const end = cursor.recordEnd
      const start = end - cursor.sizeBytes
      if (pieces.length > 0 && pieces[pieces.length - 1] === start) pieces[pieces.length - 1] = end
      else pieces.push(start, end)
      count++
      if (cursor.timestamp > maxTimestampMs) maxTimestampMs = cursor.timestamp
      if (!cursor.hasValue) hasTombstones = true
    }
    if (cursor.fault !== null) return { kind: 'unreadable', problem: cursor.fault.message }
    if (count === 0) return this.#withoutRecords(batch)
    const kept: KeptRecords = { count, maxTimestampMs, pieces }
    const { latest, nowMs, expiryTimeMs = nowMs, deleteRetentionMs } = this.#options
    // The values of a tombstone beyond the offset map remain. Their readers need the whole retention to see it.
    const isExpiring = hasTombstones && batch.lastOffset <= latest.latestOffset
    const mustSetHorizon = isMarker || (isExpiring && this.#validHorizonMs(batch) === null)
    const horizonMs = mustSetHorizon ? Math.min(nowMs + deleteRetentionMs, HORIZON_MS_MAX) : null
    if (isExpiring && !isMarker)
      this.tombstones = withTombstone(this.tombstones, batch, horizonMs ?? this.#validHorizonMs(batch)!, expiryTimeMs)
    if (count === batch.recordCount && !mustSetHorizon) return UNCHANGED
    return { kind: 'rewritten', bytes: batchWithRecords(batch, cursor, kept, horizonMs) }
  }

  #withoutRecords(batch: BatchView): FilteredBatch {
    // A new replica learns of a loss only from its batch.
    if (isLossBatch(batch.buffer, batch.position)) return UNCHANGED
    if (!this.#isRemembered(batch)) return GONE
    return batch.recordCount === 0 ? UNCHANGED : { kind: 'rewritten', bytes: emptiedBatch(batch) }
  }

  /** Returns true if the batch is needed to detect duplicates or to validate the producer's next sequence. */
  #isRemembered(batch: BatchView): boolean {
    const producer = this.#options.producers.get(batch.producerId)
    if (producer === undefined) return false
    if (producer.lastOffsets.length > 0) return producer.lastOffsets.includes(batch.lastOffset)
    return batch.isControl && batch.producerEpoch === producer.producerEpoch
  }

  #count(read: number, kept: number): void {
    this.recordsRead += read
    this.recordsKept += kept
  }
}
