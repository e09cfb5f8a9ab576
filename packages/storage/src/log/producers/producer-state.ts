/**
 * The producer state of a partition: the latest batches of each producer (idempotence, KIP-98) and the open
 * transactions, which determine the last stable offset. Pure. After a restart it is rebuilt from the newest snapshot
 * and the batches after it.
 */
import { assert } from '@kavka/kernel'
import type { Offset } from '@kavka/protocol'
import type { AppendOrigin, ProducerStateView } from '../../partition-log.ts'
import { ProducerChecks } from './producer-checks.ts'
import type { ProducerVerdict } from './producer-checks.ts'
import { NO_EPOCH, NO_SEQUENCE, rememberedBatch } from './producer-entry.ts'
import type { ProducerBatch, ProducerEntry, RememberedBatch, TransactionMarker } from './producer-entry.ts'

/** Duplicates are detected among this many batches per producer, which is the clients' limit of in-flight requests. */
export const BATCHES_KEPT_MAX = 5

export interface CompletedTransaction {
  readonly producerId: number
  readonly firstOffset: number
  /** The marker's offset. */
  readonly lastOffset: number
  readonly outcome: 'commit' | 'abort'
}

/** The node's bound on producers. It applies to appends and to every replay, because both go through `apply`. */
export interface ProducerLimit {
  /** For all logs together. */
  readonly countMax: number
  /** May evict producers from any open log. */
  onAdded(count: number): void
}

/** Each eviction scans all producers, so it waits for an excess of this share of the limit. */
export const EXCESS_SHARE = 1 / 4
const NO_LIMIT: ProducerLimit = { countMax: Infinity, onAdded: () => {} }

export class ProducerState {
  readonly #limit: ProducerLimit
  /** The producers that were added since this state last enforced the limit. */
  #addedCount = 0
  readonly #checks: ProducerChecks
  readonly #producers = new Map<number, ProducerEntry>()
  /**
   * Maps each producer ID to the first offset of its open transaction. The entries are in ascending offset order,
   * because transactions start at the log end.
   */
  readonly #openTransactions = new Map<number, number>()
  /**
   * Completed transactions whose marker is not yet below the high watermark, in marker order. They still limit the last
   * stable offset.
   */
  #endedUnreplicated: CompletedTransaction[] = []
  /** The offset after the last applied batch. A snapshot that is taken now is valid at this offset. */
  #endOffset = 0
  /** The log end offset at the last check for expired producers. */
  #lookedAtOffset = 0
  #hasGap = false
  #snapshotOffset = 0
  /** The batches below this offset come from a deleted topic, a backup or the source of a link. */
  #firstOffset = 0
  /** The state has not reached `#firstOffset` yet. Until then it is needed to index aborted transactions. */
  #isBeforeFirstOffset = false

  /** `partition` only appears in messages. */
  constructor(partition: string, limit = NO_LIMIT) {
    this.#limit = limit
    this.#checks = new ProducerChecks(partition)
  }

  get endOffset(): Offset {
    return this.#endOffset as Offset
  }

  set endOffset(value: Offset) {
    this.#endOffset = value
    if (this.#isBeforeFirstOffset && value >= this.#firstOffset) this.#forgetAll()
  }

  /** Drops what the batches below `offset` have contributed, now or when the state reaches that offset. */
  forgetBelow(offset: number): void {
    this.#firstOffset = offset
    this.#isBeforeFirstOffset = this.#endOffset < offset
    if (this.#endOffset === offset) this.#forgetAll()
    if (this.#endOffset <= offset) return
    for (const entry of this.#producers.values()) {
      const hasLaterMarker = (entry.markerOffset ?? this.#snapshotOffset - 1) >= offset
      if (!hasLaterMarker) entry.coordinatorEpoch = -1
      if (entry.batches.length === 0 && hasLaterMarker) continue
      entry.batches = entry.batches.filter(({ lastOffset }) => lastOffset >= offset)
      if (entry.batches.length === 0 && entry.transactionStartOffset === null) this.#producers.delete(entry.producerId)
    }
  }

  /** True if corrupt batches were skipped while the state was rebuilt. */
  get hasGap(): boolean {
    return this.#hasGap
  }

  noteGap(): void {
    this.#hasGap = true
  }

  get count(): number {
    return this.#producers.size
  }

  get entries(): Iterable<ProducerEntry> {
    return this.#producers.values()
  }

  knows(producerId: number): boolean {
    return (this.#producers.get(producerId)?.producerEpoch ?? NO_EPOCH) !== NO_EPOCH
  }

  hasOpenTransaction(producerId: number, producerEpoch: number): boolean {
    const entry = this.#producers.get(producerId)
    return entry !== undefined && entry.transactionStartOffset !== null && entry.producerEpoch === producerEpoch
  }

  /** The oldest last-write timestamp among the open transactions, or null if none is open. */
  get quietestTransactionMs(): number | null {
    let quietestMs: number | null = null
    for (const producerId of this.#openTransactions.keys()) {
      const { lastTimestampMs } = this.#producers.get(producerId)!
      if (quietestMs === null || lastTimestampMs < quietestMs) quietestMs = lastTimestampMs
    }
    return quietestMs
  }

  /**
   * The first offset of the earliest unstable transaction. A transaction is unstable if it is open, or if its marker is
   * not yet below the high watermark.
   */
  get firstUnstableOffset(): Offset | null {
    const open = this.#earliestOpenExcept(null)
    let first = open
    for (const ended of this.#endedUnreplicated)
      if (first === null || ended.firstOffset < first) first = ended.firstOffset
    return first as Offset | null
  }

  /** Validates a batch or a transaction marker for a leader append, without changing the state. */
  check(
    batch: ProducerBatch,
    marker: TransactionMarker | null,
    origin: AppendOrigin,
    transactionVersion: number,
  ): ProducerVerdict {
    return this.#checks.check(batch, marker, this.#producers.get(batch.producerId), origin, transactionVersion)
  }

  /** Applies an appended batch. Returns the completed transaction if the batch is a marker that ends one. */
  apply(batch: ProducerBatch, marker: TransactionMarker | null): CompletedTransaction | null {
    if (this.#isBeforeFirstOffset && batch.firstOffset >= this.#firstOffset) this.#forgetAll()
    if (batch.lastOffset + 1 > this.#endOffset) this.#endOffset = batch.lastOffset + 1
    const entry = this.#entryOf(batch.producerId)
    if (marker !== null) return this.#applyMarker(entry, batch, marker)
    this.#adoptEpoch(entry, batch.producerEpoch)
    remember(entry.batches, rememberedBatch(batch))
    entry.lastTimestampMs = batch.timestampMs
    if (batch.isTransactional && entry.transactionStartOffset === null) {
      entry.transactionStartOffset = batch.firstOffset
      this.#openTransactions.set(batch.producerId, batch.firstOffset)
    }
    return null
  }

  /** Returns the producer's entry if the log can hold earlier batches that should be tracked. */
  incomplete(producerId: number): ProducerEntry | null {
    const entry = this.#producers.get(producerId)
    return entry?.isIncomplete === true && entry.batches.length < BATCHES_KEPT_MAX ? entry : null
  }

  /** Prepends the result of the search for earlier batches (oldest first) and marks the entry as complete. */
  complete(entry: ProducerEntry, earlier: readonly RememberedBatch[]): void {
    entry.batches = [...earlier.filter(({ lastOffset }) => lastOffset >= this.#firstOffset), ...entry.batches].slice(
      -BATCHES_KEPT_MAX,
    )
    entry.isIncomplete = false
  }

  /**
   * The last stable offset to store in the transaction index. Reads that end below it can stop scanning the index at
   * this entry.
   */
  lastStableOffsetAfter(completed: CompletedTransaction): Offset {
    return (this.#earliestOpenExcept(completed.producerId) ?? completed.lastOffset + 1) as Offset
  }

  /** Releases completed transactions whose marker is below `highWatermark`. */
  onHighWatermark(highWatermark: number): void {
    if (this.#endedUnreplicated.length === 0 || this.#endedUnreplicated[0]!.lastOffset >= highWatermark) return
    this.#endedUnreplicated = this.#endedUnreplicated.filter((ended) => ended.lastOffset >= highWatermark)
  }

  /**
   * Removes producers that have no open transaction and have been idle for `expirationMs`. Clients choose the
   * timestamps, and mirrored records can be years old, so a producer that has written since the last check is always
   * kept.
   */
  removeExpired(nowMs: number, expirationMs: number): void {
    for (const [producerId, entry] of this.#producers) {
      if (lastWriteOf(entry) < this.#lookedAtOffset && isExpired(entry, nowMs, expirationMs))
        this.#producers.delete(producerId)
    }
    this.#lookedAtOffset = this.#endOffset
  }

  /** Evicts the least recently active producers until `count` remain. Producers with open transactions are kept. */
  keep(count: number): void {
    const idle = [...this.#producers.values()].filter(({ transactionStartOffset }) => transactionStartOffset === null)
    const leaving = Math.min(this.#producers.size - count, idle.length)
    if (leaving <= 0) return
    const lastLeaving = Float64Array.from(idle, lastWriteOf).sort()[leaving - 1]!
    for (const entry of idle) if (lastWriteOf(entry) <= lastLeaving) this.#producers.delete(entry.producerId)
  }

  /** Replaces the state with a snapshot taken at `endOffset`. The entries can be in any order. */
  load(entries: readonly ProducerEntry[], endOffset: number): void {
    this.#producers.clear()
    this.#openTransactions.clear()
    this.#endedUnreplicated = []
    this.#endOffset = endOffset
    this.#lookedAtOffset = 0
    this.#snapshotOffset = endOffset
    this.#hasGap = false
    for (const entry of entries) this.#producers.set(entry.producerId, entry)
    const open = entries.filter((entry) => entry.transactionStartOffset !== null)
    open.sort((a, b) => a.transactionStartOffset! - b.transactionStartOffset!)
    for (const entry of open) this.#openTransactions.set(entry.producerId, entry.transactionStartOffset!)
    if (this.#firstOffset > 0) this.forgetBelow(this.#firstOffset)
    this.#enforceLimit(entries.length)
  }

  views(): ProducerStateView[] {
    return [...this.#producers.values()].map((entry) => ({
      producerId: entry.producerId,
      producerEpoch: entry.producerEpoch,
      lastSequence: entry.batches.at(-1)?.lastSequence ?? NO_SEQUENCE,
      lastTimestampMs: entry.lastTimestampMs,
      coordinatorEpoch: entry.coordinatorEpoch,
      currentTransactionStartOffset: entry.transactionStartOffset ?? -1,
    }))
  }

  /** An open transaction stays, because it must still hold back the last stable offset. */
  #forgetAll(): void {
    this.#isBeforeFirstOffset = false
    for (const { producerId, transactionStartOffset } of this.#producers.values())
      if (transactionStartOffset === null) this.#producers.delete(producerId)
  }

  #applyMarker(entry: ProducerEntry, batch: ProducerBatch, marker: TransactionMarker): CompletedTransaction | null {
    this.#adoptEpoch(entry, batch.producerEpoch)
    entry.coordinatorEpoch = marker.coordinatorEpoch
    entry.markerOffset = batch.lastOffset
    entry.lastTimestampMs = batch.timestampMs
    const firstOffset = entry.transactionStartOffset
    if (firstOffset === null) return null
    assert(firstOffset <= batch.lastOffset, 'a transaction ends before it starts', {
      firstOffset,
      marker: batch.lastOffset,
    })
    const completed = {
      producerId: batch.producerId,
      firstOffset,
      lastOffset: batch.lastOffset,
      outcome: marker.outcome,
    }
    entry.transactionStartOffset = null
    this.#openTransactions.delete(batch.producerId)
    this.#endedUnreplicated.push(completed)
    return completed
  }

  #adoptEpoch(entry: ProducerEntry, producerEpoch: number): void {
    if (entry.producerEpoch === producerEpoch) return
    entry.producerEpoch = producerEpoch
    entry.batches = []
    entry.isIncomplete = false
  }

  #entryOf(producerId: number): ProducerEntry {
    const known = this.#producers.get(producerId)
    if (known !== undefined) return known
    this.#enforceLimit(1)
    const entry: ProducerEntry = {
      producerId,
      producerEpoch: NO_EPOCH,
      batches: [],
      isIncomplete: false,
      lastTimestampMs: -1,
      coordinatorEpoch: -1,
      transactionStartOffset: null,
    }
    this.#producers.set(producerId, entry)
    return entry
  }

  /** A state that is being rebuilt belongs to no open log yet. No log can keep more than the limit of the node. */
  #enforceLimit(addedCount: number): void {
    const { countMax } = this.#limit
    this.#limit.onAdded(addedCount)
    if ((this.#addedCount += addedCount) <= countMax * EXCESS_SHARE) return
    this.#addedCount = 0
    if (this.count > countMax) this.keep(countMax)
  }

  #earliestOpenExcept(producerId: number | null): number | null {
    if (this.#openTransactions.size === 0) return null
    for (const [openProducerId, firstOffset] of this.#openTransactions)
      if (openProducerId !== producerId) return firstOffset
    return null
  }
}

/** Moves the batches in place, because `push` and `shift` would reallocate the array again and again. */
function remember(batches: RememberedBatch[], batch: RememberedBatch): void {
  if (batches.length < BATCHES_KEPT_MAX) return void batches.push(batch)
  for (let index = 1; index < batches.length; index++) batches[index - 1] = batches[index]!
  batches[batches.length - 1] = batch
}

function isExpired(entry: ProducerEntry, nowMs: number, expirationMs: number): boolean {
  return entry.transactionStartOffset === null && nowMs - entry.lastTimestampMs >= expirationMs
}

/** Returns the last offset that the producer wrote. */
function lastWriteOf({ batches }: ProducerEntry): number {
  return batches.at(-1)?.lastOffset ?? -1
}
