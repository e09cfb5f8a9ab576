/**
 * Tracks transactions during a compaction pass: which batches are aborted, and whether a transaction still has batches
 * when its marker is reached. A marker must stay while batches remain, or the transaction would appear open forever.
 */
import type { BatchView } from '../../batches/batch-view.ts'
import type { AbortedTransactionEntry } from '../../index/transaction-index.ts'
import type { TransactionMarker } from '../../producers/producer-entry.ts'

interface OngoingAborted {
  readonly entry: AbortedTransactionEntry
  isSeen: boolean
}

export class CleanedTransactions {
  /** Sorted by first offset. */
  readonly #aborted: readonly AbortedTransactionEntry[]
  #next = 0
  /** By producer id. */
  readonly #ongoingAborted = new Map<number, OngoingAborted>()
  /** The producer IDs of committed transactions that still have a batch. */
  readonly #committed = new Set<number>()

  constructor(aborted: readonly AbortedTransactionEntry[]) {
    this.#aborted = aborted.toSorted((first, second) => first.firstOffset - second.firstOffset)
  }

  /** Whether the records of a batch were aborted. */
  isAborted(batch: BatchView): boolean {
    if (!batch.isTransactional) return false
    this.#reach(batch)
    const aborted = this.#ongoingAborted.get(batch.producerId)
    if (aborted === undefined) this.#committed.add(batch.producerId)
    else aborted.isSeen = true
    return aborted !== undefined
  }

  /**
   * Ends the marker's transaction. `kept` means that the transaction still has a batch, so the marker and any
   * transaction index entry must stay. `empty` means that the transaction has no batches left.
   */
  end(
    batch: BatchView,
    { outcome }: TransactionMarker,
  ): { readonly kind: 'kept'; readonly entry: AbortedTransactionEntry | null } | { readonly kind: 'empty' } {
    this.#reach(batch)
    const { producerId } = batch
    const isCommittedSeen = this.#committed.delete(producerId)
    if (outcome === 'commit') return isCommittedSeen ? { kind: 'kept', entry: null } : { kind: 'empty' }
    const aborted = this.#ongoingAborted.get(producerId)
    this.#ongoingAborted.delete(producerId)
    if (aborted?.isSeen === true) return { kind: 'kept', entry: aborted.entry }
    // The index lacked this transaction, so its batches were treated as committed. They still need their marker.
    return isCommittedSeen ? { kind: 'kept', entry: null } : { kind: 'empty' }
  }

  /** Advances to the batch. Transactions that ended earlier are closed, even if the pass started after their marker. */
  #reach({ baseOffset, lastOffset, producerId }: BatchView): void {
    for (
      let next = this.#aborted[this.#next];
      next !== undefined && next.firstOffset <= lastOffset;
      next = this.#aborted[++this.#next]
    ) {
      if (next.lastOffset >= baseOffset) this.#ongoingAborted.set(next.producerId, { entry: next, isSeen: false })
    }
    const known = this.#ongoingAborted.get(producerId)
    if (known !== undefined && known.entry.lastOffset < baseOffset) this.#ongoingAborted.delete(producerId)
  }
}
