/**
 * In Kafka's format, a producer snapshot holds only the latest batch of each producer. After a restart, compaction
 * would therefore remove the headers of earlier batches that a producer can still retry. This module finds those
 * batches before compaction starts. Like `recall-batches.ts`, it scans the segments from newest to oldest.
 */
import type { BatchView } from '../../batches/batch-view.ts'
import { BATCHES_KEPT_MAX } from '../../producers/producer-state.ts'
import { rememberedBatch } from '../../producers/producer-entry.ts'
import type { RememberedBatch } from '../../producers/producer-entry.ts'
import { LOOK_BACK_BYTES_MAX } from '../../producers/recall-batches.ts'
import { producerBatchOf } from '../../producers/transaction-markers.ts'
import type { LiveProducer } from './batch-filter.ts'

interface Wanted {
  readonly producerEpoch: number
  readonly count: number
  /** The last offset of the oldest known batch. */
  readonly before: number
  /** The position of that batch in the current segment, or null if it is in a later segment. */
  knownAt: number | null
  bytesLeft: number
  /** Oldest first. */
  found: readonly RememberedBatch[]
  inSegment: RememberedBatch[]
}

/** The earlier batches that were found for a producer. They precede the batch that ends at offset `before`. */
export interface RecalledProducer {
  readonly producerEpoch: number
  readonly before: number
  readonly earlier: readonly RememberedBatch[]
}

export class EarlierBatches {
  readonly #wanted = new Map<number, Wanted>()
  readonly found = new Map<number, RecalledProducer>()
  /** Bytes visited in the current segment. */
  #visitedBytes = 0

  constructor(producers: ReadonlyMap<number, LiveProducer>) {
    for (const [producerId, { producerEpoch, lastOffsets, isIncomplete }] of producers) {
      if (!isIncomplete) continue
      const count = BATCHES_KEPT_MAX - lastOffsets.length
      const before = lastOffsets[0]!
      this.#wanted.set(producerId, {
        producerEpoch,
        count,
        before,
        knownAt: null,
        bytesLeft: LOOK_BACK_BYTES_MAX,
        found: [],
        inSegment: [],
      })
    }
  }

  /** Returns true if the segment can contain wanted batches. */
  isWantedOf({ baseOffset }: { readonly baseOffset: number }): boolean {
    for (const { before } of this.#wanted.values()) if (baseOffset < before) return true
    return false
  }

  visit(batch: BatchView): void {
    const position = this.#visitedBytes
    this.#visitedBytes += batch.sizeBytes
    const wanted = this.#wanted.get(batch.producerId)
    if (wanted?.before === batch.lastOffset) wanted.knownAt = position
    if (
      wanted === undefined ||
      batch.isControl ||
      batch.producerEpoch !== wanted.producerEpoch ||
      batch.lastOffset >= wanted.before
    )
      return
    wanted.inSegment.push(rememberedBatch(producerBatchOf(batch)))
    if (wanted.inSegment.length > wanted.count) wanted.inSegment.shift()
  }

  /** Called after a segment has been visited completely. */
  passed({ baseOffset }: { readonly baseOffset: number }): void {
    const sizeBytes = this.#visitedBytes
    this.#visitedBytes = 0
    for (const [producerId, wanted] of this.#wanted) {
      if (baseOffset >= wanted.before) continue
      wanted.found = [...wanted.inSegment, ...wanted.found].slice(-wanted.count)
      wanted.inSegment = []
      wanted.bytesLeft -= wanted.knownAt ?? sizeBytes
      wanted.knownAt = null
      if (wanted.found.length === wanted.count || wanted.bytesLeft <= 0) this.#end(producerId, wanted)
    }
  }

  /** Ends the search. Returns the producers, each extended with the batches that were found for it. */
  addedTo(producers: ReadonlyMap<number, LiveProducer>): ReadonlyMap<number, LiveProducer> {
    for (const [producerId, wanted] of this.#wanted) this.#end(producerId, wanted)
    const all = new Map(producers)
    for (const [producerId, { earlier }] of this.found) {
      const known = producers.get(producerId)!
      all.set(producerId, {
        ...known,
        lastOffsets: [...earlier.map(({ lastOffset }) => lastOffset), ...known.lastOffsets],
      })
    }
    return all
  }

  #end(producerId: number, { producerEpoch, before, found }: Wanted): void {
    this.#wanted.delete(producerId)
    this.found.set(producerId, { producerEpoch, before, earlier: found })
  }
}
