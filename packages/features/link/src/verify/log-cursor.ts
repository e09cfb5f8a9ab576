/** Walks over one side of a comparison, by batch or by committed record. */
import { ClientError } from '@kavka/client'
import type { FetchedBatch } from '@kavka/client'
import { batchIsControl, batchMagic, recordsOf } from '@kavka/protocol'
import type { LogRecord } from '@kavka/protocol'

/** Like `readBatches`. */
export type BatchReader = (
  offset: number,
) => Promise<{ readonly batches: readonly FetchedBatch[]; readonly nextOffset: number; readonly isGap?: true }>

export class LogCursor {
  /** Rises if retention passes the cursor. */
  startOffset: number
  endOffset: number
  /** The remaining records of the opened batch, last first. */
  records: LogRecord[] = []
  readonly #read: BatchReader
  #batches: FetchedBatch[] = []
  #nextOffset: number

  constructor(read: BatchReader, startOffset: number, endOffset: number) {
    this.#read = read
    this.startOffset = startOffset
    this.#nextOffset = startOffset
    this.endOffset = endOffset
  }

  /** The next batch, or null at the end or while a batch is open. */
  async peek(): Promise<FetchedBatch | null> {
    if (this.records.length > 0) return null
    while (this.#batches.length === 0 && this.#nextOffset < this.endOffset) {
      const { batches, nextOffset, isGap } = await this.#read(this.#nextOffset)
      if (nextOffset <= this.#nextOffset)
        throw new ClientError(`A log ended at offset ${this.#nextOffset} during the comparison`)
      if (batches.length === 0 && isGap !== true) this.startOffset = nextOffset
      this.#batches = batches.toReversed()
      this.#nextOffset = nextOffset
    }
    return this.#batches.at(-1) ?? null
  }

  skip(): void {
    this.#batches.pop()
  }

  open(): void {
    const batch = this.#batches.pop()!
    const records = hasCommittedRecords(batch) ? recordsOf(batch.bytes, 0) : null
    if (records?.ok === false)
      throw new ClientError(`The batch before offset ${batch.lastOffset + 1} is corrupt: ${records.error.message}`)
    this.records = records?.value.toReversed() ?? []
  }
}

export function hasCommittedRecords({ bytes, isAborted }: FetchedBatch): boolean {
  return !isAborted && (batchMagic(bytes, 0) < 2 || !batchIsControl(bytes, 0))
}
