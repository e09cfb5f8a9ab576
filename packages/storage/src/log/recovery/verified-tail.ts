/**
 * Remembers what recovery has verified. Batches that are verified directly on the disk need no rewrite (see
 * `write-again.ts`). It also keeps the batches' input for the producer state, so that the replay reads a segment again
 * only if it has corruption or too many batches.
 */
import type { DirectFile, DirectReads } from '@kavka/kernel'
import { BatchView } from '../batches/batch-view.ts'
import { walkBatches } from '../batches/walk-batches.ts'
import type { WalkRange } from '../batches/walk-batches.ts'
import type { ProducerBatch, TransactionMarker } from '../producers/producer-entry.ts'
import { producerBatchOf, transactionMarkerOf } from '../producers/transaction-markers.ts'
import type { Segment } from '../segment/segment.ts'
import type { BatchWalk } from './segment-recovery.ts'

/** Limits the memory per log to a few tens of MB. A GiB of 16 KiB batches needs a third of it. */
export const KEPT_BATCHES_MAX = 200_000

export interface ProducerInput {
  readonly batch: ProducerBatch
  readonly marker: TransactionMarker | null
}

export function producerInputOf(batch: BatchView): ProducerInput {
  return { batch: producerBatchOf(batch), marker: transactionMarkerOf(batch) }
}

interface VerifiedRange {
  readonly start: number
  end: number
  /** The bytes before this position were read directly from the disk. */
  directEnd: number
  /** Null if the range has too many batches. */
  inputs: ProducerInput[] | null
}

export class VerifiedTail {
  readonly #directReads: DirectReads | undefined
  readonly #ranges = new Map<Segment, VerifiedRange>()
  readonly #batchesMax: number
  #keptBatches = 0

  /** A node with a small heap keeps no more batches than producers. */
  constructor(directReads?: DirectReads, producersMax = Infinity) {
    this.#batchesMax = Math.min(KEPT_BATCHES_MAX, producersMax)
    this.#directReads = directReads
  }

  /** The walk continues in the page cache at the first batch that is invalid on the disk. */
  walkOf(segment: Segment): BatchWalk {
    return (file, range, visit) => {
      const start = this.#withDirectPart(
        segment,
        range,
        (direct, part) => walkBatches(direct, part, visit, (bytes, at) => this.add(segment, true, bytes, at)).position,
      )
      return walkBatches(file, { ...range, start }, visit, (bytes, at) => this.add(segment, false, bytes, at))
    }
  }

  /** The part of an intact range that the walk reads through the page cache. */
  cachedPartOf(segment: Segment, range: WalkRange): WalkRange {
    return { ...range, start: this.#withDirectPart(segment, range, (_, { end }) => end) }
  }

  /** `bytes` holds the segment's next verified batches. */
  add(segment: Segment, isDirect: boolean, bytes: Buffer, position: number): void {
    const range: VerifiedRange = this.#ranges.get(segment) ?? {
      start: position,
      end: position,
      directEnd: 0,
      inputs: [],
    }
    this.#ranges.set(segment, range)
    for (let at = 0; at < bytes.length;) {
      const batch = new BatchView(bytes, at)
      at += batch.sizeBytes
      if (batch.producerId < 0) continue
      if (++this.#keptBatches > this.#batchesMax) range.inputs = null
      range.inputs?.push(producerInputOf(batch))
    }
    range.end += bytes.length
    if (isDirect) range.directEnd = range.end
  }

  forget(segment: Segment): void {
    this.#ranges.delete(segment)
  }

  /** Returns the first position from `start` on that was not verified directly on the disk. */
  directEndOf(segment: Segment, start: number): number {
    const range = this.#ranges.get(segment)
    return range !== undefined && range.start <= start ? Math.max(start, range.directEnd) : start
  }

  /** Returns null if the segment must be read again. The result can begin before `start`. */
  producerInputs(segment: Segment, start: number): readonly ProducerInput[] | null {
    const range = this.#ranges.get(segment)
    return range !== undefined && range.start <= start && range.end === segment.sizeBytes ? range.inputs : null
  }

  /**
   * Returns the result of `use`, or the start if no part can be read directly. That part excludes the last pages: after
   * a truncation and a failed sync, the disk can have valid older batches there.
   */
  #withDirectPart(
    { logPath }: Segment,
    { start, end }: WalkRange,
    use: (file: DirectFile, part: WalkRange) => number,
  ): number {
    const reads = this.#directReads
    if (reads === undefined || end - start < 2 * reads.bytesMin) return start
    const file = reads.open(logPath)
    try {
      return file === null ? start : use(file, { start, end: end - reads.bytesMin })
    } finally {
      file?.close()
    }
  }
}
