/**
 * Reuses the memory of large Produce requests, and of the records that features download. Only a Produce request
 * releases its frame, because other handlers may keep views of theirs.
 */
import type { BufferPool, Scheduler } from '@kavka/kernel'
import { ReadMemory } from '@kavka/storage'
import type { LentMemory } from '@kavka/storage'

/** Frames above 8 KiB are pooled. The size of each buffer is a power of two. */
const SIZE_BITS_MIN = 14
/** Each size keeps as much idle memory as this many of the largest buffers have. */
const IDLE_BUFFERS_MAX = 4
const RELEASED_BYTE = 0xdd

interface FrameMemoryOptions {
  /** The largest pooled frame. Default: 2 MiB. */
  readonly bytesMax?: number
  /** For tests: a late reader of any released frame then fails. */
  readonly overwritesReleased: boolean
}

export class FrameMemory implements BufferPool {
  /** By the logarithm of the size. */
  readonly #pools = new Map<number, ReadMemory>()
  readonly #lent = new WeakMap<ArrayBufferLike, LentMemory>()
  readonly #overwritesReleased: boolean
  readonly #scheduler: Scheduler

  constructor(options: FrameMemoryOptions, dependencies: { readonly scheduler: Scheduler }) {
    this.#overwritesReleased = options.overwritesReleased
    this.#scheduler = dependencies.scheduler
    const { bytesMax = 2 * 2 ** 20 } = options
    for (let bits = SIZE_BITS_MIN; 2 ** bits <= bytesMax; bits++) {
      const pieceBytes = 2 ** bits
      this.#pools.set(bits, new ReadMemory({ pieceBytes, idlePiecesMax: (IDLE_BUFFERS_MAX * bytesMax) / pieceBytes }))
    }
  }

  readonly allocate = (sizeBytes: number): Buffer => {
    const piece = this.#pools.get(32 - Math.clz32(sizeBytes - 1))?.lend(sizeBytes)
    if (piece === undefined) return Buffer.allocUnsafeSlow(sizeBytes)
    this.#lent.set(piece.bytes.buffer, piece)
    return piece.bytes
  }

  /**
   * Call this when every append of the request has returned. The logs write their appends at the end of the tick. They
   * have already scheduled that, so it precedes the reuse.
   */
  release(frame: Buffer): void {
    const lent = this.#lent.get(frame.buffer)
    if (lent === undefined && !this.#overwritesReleased) return
    this.#lent.delete(frame.buffer)
    this.#scheduler.soon(() => {
      if (this.#overwritesReleased) frame.fill(RELEASED_BYTE)
      lent?.giveBack()
    })
  }
}
