/**
 * A buffer pool for reads. A fresh allocation costs more than the read itself, because the kernel must zero the
 * pages and the garbage collector must track them. A buffer that is never released is garbage collected, which is
 * slower but safe. Idle buffers are held weakly: a node that reuses its buffers rarely runs a full collection, and a
 * node that has become idle gets the memory back.
 */
import { assert } from '@kavka/kernel'

export interface ReadMemoryOptions {
  /** The size of a pooled buffer is a multiple of this. */
  readonly pieceBytes: number
  /** The maximum number of pieces in the idle buffers of each size. */
  readonly idlePiecesMax: number
  /** For tests: a reader that uses released memory then fails. */
  readonly overwritesReleased?: boolean
}

/** The memory of one read. Release it once, after its last use. */
export interface LentMemory {
  giveBack(): void
}

/** Much smaller reads do not use a pooled buffer. */
const SHARE_OF_PIECE_MIN = 1 / 16
/** Covers the reads that the read cache keeps by default. Only a full garbage collection would free their buffers. */
const PIECES_PER_BUFFER_MAX = 8
const RELEASED_BYTE = 0xdd

export class ReadMemory {
  readonly #options: ReadMemoryOptions
  /** The buffers at index `i` consist of `i + 1` pieces. */
  readonly #idle = Array.from({ length: PIECES_PER_BUFFER_MAX }, (): WeakRef<Buffer>[] => [])
  #wasUsed = false

  constructor(options: ReadMemoryOptions) {
    this.#options = options
  }

  get idlePieces(): number {
    return this.#idle.reduce((sum, buffers, index) => sum + buffers.length * (index + 1), 0)
  }

  lend(sizeBytes: number): LentPiece {
    const { pieceBytes, idlePiecesMax, overwritesReleased = false } = this.#options
    if (sizeBytes > pieceBytes * PIECES_PER_BUFFER_MAX || sizeBytes < pieceBytes * SHARE_OF_PIECE_MIN) {
      const own = Buffer.allocUnsafeSlow(sizeBytes)
      return new LentPiece(own, overwritesReleased ? () => void own.fill(RELEASED_BYTE) : null)
    }
    this.#wasUsed = true
    const pieces = sizeBytes <= pieceBytes ? 1 : Math.ceil(sizeBytes / pieceBytes)
    const idle = this.#idle[pieces - 1]!
    const buffer = takeIdle(idle) ?? Buffer.allocUnsafeSlow(pieces * pieceBytes)
    return new LentPiece(buffer.subarray(0, sizeBytes), () => {
      if (overwritesReleased) buffer.fill(RELEASED_BYTE, 0, sizeBytes)
      if ((idle.length + 1) * pieces <= idlePiecesMax) idle.push(new WeakRef(buffer))
    })
  }

  /** Call this periodically. It frees the idle buffers if none was lent since the last call. */
  freeIfIdle(): void {
    if (!this.#wasUsed) this.freeIdle()
    this.#wasUsed = false
  }

  /** Frees the idle buffers now. Detaching a buffer does not wait for a garbage collection. */
  freeIdle(): void {
    for (const idle of this.#idle) {
      for (const reference of idle.splice(0)) (reference.deref()?.buffer as ArrayBuffer | undefined)?.transfer(0)
    }
  }
}

function takeIdle(idle: WeakRef<Buffer>[]): Buffer | null {
  while (idle.length > 0) {
    const buffer = idle.pop()!.deref()
    if (buffer !== undefined) return buffer
  }
  return null
}

class LentPiece implements LentMemory {
  readonly bytes: Buffer
  readonly #takeBack: (() => void) | null
  #isLent = true

  constructor(bytes: Buffer, takeBack: (() => void) | null) {
    this.bytes = bytes
    this.#takeBack = takeBack
  }

  giveBack(): void {
    assert(this.#isLent, 'the memory of a read must be released only once')
    this.#isLent = false
    this.#takeBack?.()
  }
}

/** Memory with several users. It is released when its creator and every share have given it back. */
export class SharedMemory implements LentMemory {
  readonly #memory: LentMemory
  #users = 1

  constructor(memory: LentMemory) {
    this.#memory = memory
  }

  share(): LentMemory {
    assert(this.#users > 0, 'released memory must not be shared')
    this.#users++
    let isLent = true
    return {
      giveBack: () => {
        assert(isLent, 'the memory of a read must be released only once')
        isLent = false
        this.giveBack()
      },
    }
  }

  giveBack(): void {
    if (--this.#users === 0) this.#memory.giveBack()
  }
}
