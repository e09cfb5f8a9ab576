import type { LentMemory } from '@kavka/storage'
import { FifoQueue } from '../core/fifo-queue.ts'

/**
 * The memory of the records that a stream may still be sending. A stream sends in order, so a read has left it when the
 * records of later reads account for all unsent bytes. Headers only make the release later.
 */
export class UnsentMemory {
  /** `endBytes` is the value of `#totalBytes` after that read. */
  readonly #reads = new FifoQueue<{ readonly memory: LentMemory; readonly endBytes: number }>()
  #totalBytes = 0

  /** Call this in the order of sending. */
  add(sizeBytes: number, memory: LentMemory | undefined): void {
    this.#totalBytes += sizeBytes
    if (memory !== undefined) this.#reads.push({ memory, endBytes: this.#totalBytes })
  }

  /** Every added read must have been passed to the stream. */
  release(unsentBytes: number): void {
    const sentBytes = this.#totalBytes - unsentBytes
    while ((this.#reads.peek()?.endBytes ?? Infinity) <= sentBytes) this.#reads.shift()!.memory.giveBack()
  }
}
