/**
 * Lets recovery read the tail of a log once. While the batches are verified, this class rewrites them (see
 * `write-again.ts`) and keeps their input for the producer state. The later steps read a segment again only if it has
 * corruption or too many batches.
 */
import type { File } from '@kavka/kernel'
import { BatchView } from '../batches/batch-view.ts'
import type { ProducerBatch, TransactionMarker } from '../producers/producer-state.ts'
import { producerBatchOf, transactionMarkerOf } from '../producers/transaction-markers.ts'
import type { Segment } from '../segment/segment.ts'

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
  /** Null if the range has too many batches. */
  inputs: ProducerInput[] | null
}

export class VerifiedTail {
  readonly #recoveryPoint: number
  readonly #ranges = new Map<Segment, VerifiedRange>()
  #keptBatches = 0

  constructor(recoveryPoint: number) {
    this.#recoveryPoint = recoveryPoint
  }

  /** `bytes` holds whole verified batches. They follow those of the previous call for this segment. */
  add(segment: Segment, file: File, bytes: Buffer, position: number): void {
    const range: VerifiedRange = this.#ranges.get(segment) ?? { start: position, end: position, inputs: [] }
    this.#ranges.set(segment, range)
    let lastOffset = -1
    for (let at = 0; at < bytes.length;) {
      const batch = new BatchView(bytes, at)
      at += batch.sizeBytes
      lastOffset = batch.lastOffset
      if (batch.producerId < 0) continue
      if (++this.#keptBatches > KEPT_BATCHES_MAX) range.inputs = null
      range.inputs?.push(producerInputOf(batch))
    }
    if (lastOffset >= this.#recoveryPoint) file.writevSync([bytes], position)
    range.end += bytes.length
  }

  forget(segment: Segment): void {
    this.#ranges.delete(segment)
  }

  /** Whether the verified batches reach from `start` exactly to the end of the segment. */
  covers(segment: Segment, start: number): boolean {
    const range = this.#ranges.get(segment)
    return range !== undefined && range.start <= start && range.end === segment.sizeBytes
  }

  /** Returns null if the segment must be read again. The result can begin before `start`. */
  producerInputs(segment: Segment, start: number): readonly ProducerInput[] | null {
    return this.covers(segment, start) ? this.#ranges.get(segment)!.inputs : null
  }
}
