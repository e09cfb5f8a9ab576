/** Verifies the batches of one segment from consecutive chunks of its file. Pure. */
import { BATCH_HEADER_BYTES, batchFault, batchSizeBytes, batchStep, LOG_OVERHEAD_BYTES } from '@kavka/protocol'
import { BatchView } from '../batches/batch-view.ts'
import { BATCH_BYTES_MAX } from '../corruption/segment-survey.ts'

export interface ScanBounds {
  readonly baseOffset: number
  /** No batch reaches this offset. */
  readonly endOffset: number
  readonly sizeBytes: number
}

export class BatchScan {
  /** The end of the verified batches. */
  position = 0
  nextOffset: number
  /** Where the next chunk must start. */
  readPosition = 0
  readonly #bounds: ScanBounds
  #previous: { readonly position: number; readonly nextOffset: number }
  /** The bytes from `position` to `readPosition`. */
  #pending: Buffer[] = []
  #neededBytes = 0

  constructor(bounds: ScanBounds) {
    this.#bounds = bounds
    this.nextOffset = bounds.baseOffset
    this.#previous = { position: 0, nextOffset: bounds.baseOffset }
  }

  /** Returns what is wrong with the batch at `position`, or null. */
  push(chunk: Buffer): string | null {
    this.#pending.push(chunk)
    this.readPosition += chunk.length
    if (this.readPosition - this.position < this.#neededBytes) return null
    const bytes = Buffer.concat(this.#pending)
    let at = 0
    while (at < bytes.length) {
      const step = batchStep(bytes, at, bytes.length)
      if (step.kind === 'truncated') break
      if (step.kind === 'corrupt') return 'no record batch starts here'
      const problem = this.#accept(new BatchView(bytes, at))
      if (problem !== null) return problem
      at += step.sizeBytes
    }
    const rest = bytes.subarray(at)
    this.#pending = [rest]
    const declaredBytes = rest.length < LOG_OVERHEAD_BYTES ? 0 : batchSizeBytes(rest, 0)
    this.#neededBytes = rest.length === 0 ? 0 : Math.max(declaredBytes, rest.length + 1)
    const fits = this.#neededBytes <= Math.min(BATCH_BYTES_MAX, this.#bounds.sizeBytes - this.position)
    return fits ? null : 'a batch extends beyond the end of the segment'
  }

  /** Prepares a second read. It includes the previous batch, because a wrong base offset shows only in the next one. */
  rewind(): void {
    this.position = this.readPosition = this.#previous.position
    this.nextOffset = this.#previous.nextOffset
    this.#pending = []
    this.#neededBytes = 0
  }

  #accept(batch: BatchView): string | null {
    // Kavka cannot serve the message formats of old Kafka versions, but they are not corrupt.
    const isLegacy = batch.magic < 2
    if (!isLegacy && batch.sizeBytes < BATCH_HEADER_BYTES) return 'a batch is smaller than its header'
    if (batchFault(batch.buffer, batch.position) !== null) return 'batch checksum mismatch'
    const { baseOffset } = batch
    const lastOffset = isLegacy ? baseOffset : batch.lastOffset
    if (baseOffset < this.nextOffset || lastOffset < baseOffset || lastOffset >= this.#bounds.endOffset)
      return 'a batch has offsets outside the expected range'
    this.#previous = { position: this.position, nextOffset: this.nextOffset }
    this.position += batch.sizeBytes
    this.nextOffset = lastOffset + 1
    return null
  }
}
