/** Parses fetched log data into deliverable offset ranges, and extracts the bytes of the acquired ones. */
import {
  batchBaseOffset,
  batchesIn,
  batchIsControl,
  batchIsTransactional,
  batchLastOffset,
  batchProducerId,
  batchRecordCount,
} from '@kavka/protocol'
import type { AbortedTransaction } from '@kavka/storage'
import type { AcquiredRange } from '../core/acquisition.ts'
import type { LogRange } from '../core/log-ranges.ts'

export interface FetchedBatch extends LogRange {
  readonly buffer: Buffer
  readonly at: number
  readonly sizeBytes: number
}

/** `aborted` is null for a read_uncommitted group. */
export function batchesOf(
  records: readonly Buffer[],
  aborted: readonly AbortedTransaction[] | null,
): readonly FetchedBatch[] {
  const transactions = aborted === null ? null : new AbortedTransactions(aborted)
  const batches: FetchedBatch[] = []
  for (const buffer of records) {
    for (const step of batchesIn(buffer)) {
      if (step.kind !== 'complete') break
      const { at, sizeBytes } = step
      // An empty batch can cover a billion lost offsets, which a consumer would have to acknowledge one by one.
      const isEmpty = batchRecordCount(buffer, at) === 0
      // A read can start at an abort marker, so the tracker must see every batch.
      const isAborted = transactions?.hides(buffer, at) === true
      const isHidden = isAborted || batchIsControl(buffer, at) || isEmpty
      transactions?.passed(buffer, at)
      batches.push({
        firstOffset: batchBaseOffset(buffer, at),
        lastOffset: batchLastOffset(buffer, at),
        delivery: isHidden ? 'never' : 'now',
        buffer,
        at,
        sizeBytes,
      })
    }
  }
  return batches
}

/** Returns the bytes of the batches with acquired records. Adjacent batches are merged. */
export function bytesOf(batches: readonly FetchedBatch[], acquired: readonly AcquiredRange[]): readonly Buffer[] {
  const pieces: { buffer: Buffer; from: number; to: number }[] = []
  let next = 0
  for (const { firstOffset, lastOffset, buffer, at, sizeBytes } of batches) {
    while (next < acquired.length && acquired[next]!.lastOffset < firstOffset) next++
    if (next === acquired.length) break
    if (acquired[next]!.firstOffset > lastOffset) continue
    const last = pieces.at(-1)
    if (last?.buffer === buffer && last.to === at) last.to = at + sizeBytes
    else pieces.push({ buffer, from: at, to: at + sizeBytes })
  }
  return pieces.map(({ buffer, from, to }) => buffer.subarray(from, to))
}

/** Tracks, batch by batch, which producers are inside an aborted transaction. */
class AbortedTransactions {
  readonly #coming: AbortedTransaction[]
  readonly #open = new Set<number>()

  constructor(aborted: readonly AbortedTransaction[]) {
    this.#coming = [...aborted].sort((one, other) => other.firstOffset - one.firstOffset)
  }

  hides(buffer: Buffer, at: number): boolean {
    const lastOffset = batchLastOffset(buffer, at)
    while (this.#coming.length > 0 && this.#coming.at(-1)!.firstOffset <= lastOffset)
      this.#open.add(this.#coming.pop()!.producerId)
    return batchIsTransactional(buffer, at) && this.#open.has(batchProducerId(buffer, at))
  }

  /** A marker ends the transaction. */
  passed(buffer: Buffer, at: number): void {
    if (batchIsControl(buffer, at)) this.#open.delete(batchProducerId(buffer, at))
  }
}
