/**
 * Reuses the memory of large Produce requests. Only a Produce request releases its frame, because other handlers may
 * keep views of theirs. A frame that is never released is garbage collected.
 */
import type { Scheduler } from '@kavka/kernel'
import { ReadMemory } from '@kavka/storage'
import type { LentMemory } from '@kavka/storage'

/** Frames from 8 KiB to 2 MiB are pooled. The size of each buffer is a power of two. */
const SIZE_BITS = { min: 14, max: 21 }
const IDLE_BYTES_PER_SIZE_MAX = 8 * 1024 * 1024
const RELEASED_BYTE = 0xdd

export class FrameMemory {
  /** By `SIZE_BITS`. */
  readonly #pools = new Map<number, ReadMemory>()
  readonly #lent = new WeakMap<Buffer, LentMemory>()
  readonly #overwritesReleased: boolean
  readonly #scheduler: Scheduler

  /** `overwritesReleased` is for tests: a late reader of any Produce frame then fails. */
  constructor(options: { readonly overwritesReleased: boolean }, dependencies: { readonly scheduler: Scheduler }) {
    this.#overwritesReleased = options.overwritesReleased
    this.#scheduler = dependencies.scheduler
    for (let bits = SIZE_BITS.min; bits <= SIZE_BITS.max; bits++) {
      const pieceBytes = 2 ** bits
      this.#pools.set(bits, new ReadMemory({ pieceBytes, idlePiecesMax: IDLE_BYTES_PER_SIZE_MAX / pieceBytes }))
    }
  }

  readonly allocate = (sizeBytes: number): Buffer => {
    const piece = this.#pools.get(32 - Math.clz32(sizeBytes - 1))?.lend(sizeBytes)
    if (piece === undefined) return Buffer.allocUnsafeSlow(sizeBytes)
    this.#lent.set(piece.bytes, piece)
    return piece.bytes
  }

  /**
   * Call this when every append of the request has returned. The logs write their appends at the end of the tick. They
   * have already scheduled that, so it precedes the reuse.
   */
  release(frame: Buffer): void {
    const lent = this.#lent.get(frame)
    if (lent === undefined && !this.#overwritesReleased) return
    this.#lent.delete(frame)
    this.#scheduler.soon(() => {
      if (this.#overwritesReleased) frame.fill(RELEASED_BYTE)
      lent?.giveBack()
    })
  }
}
