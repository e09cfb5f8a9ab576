/**
 * A buffer pool for reads. A fresh allocation costs more than the read itself, because the kernel must zero the
 * pages and the garbage collector must track them. A buffer that is never released is garbage collected, which is
 * slower but safe. Idle buffers are held weakly: a node that reuses its buffers rarely runs a full collection, and a
 * node that has become idle gets the memory back.
 */
/// <reference lib="es2024.arraybuffer" />
import { assert } from '@kavka/kernel'

export interface ReadMemoryOptions {
  /** The size of a pooled buffer. Larger reads allocate their own. */
  readonly pieceBytes: number
  /** The maximum number of idle buffers. */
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
const RELEASED_BYTE = 0xdd

export class ReadMemory {
  readonly #options: ReadMemoryOptions
  readonly #idle: WeakRef<Buffer>[] = []

  constructor(options: ReadMemoryOptions) {
    this.#options = options
  }

  get idlePieces(): number {
    return this.#idle.length
  }

  lend(sizeBytes: number): LentPiece {
    const { pieceBytes, overwritesReleased = false } = this.#options
    if (sizeBytes > pieceBytes || sizeBytes < pieceBytes * SHARE_OF_PIECE_MIN) {
      const own = Buffer.allocUnsafeSlow(sizeBytes)
      return new LentPiece(own, overwritesReleased ? () => void own.fill(RELEASED_BYTE) : null)
    }
    const piece = this.#takeIdle() ?? Buffer.allocUnsafeSlow(pieceBytes)
    return new LentPiece(piece.subarray(0, sizeBytes), () => {
      if (overwritesReleased) piece.fill(RELEASED_BYTE, 0, sizeBytes)
      this.#takeBack(piece)
    })
  }

  /** Frees the idle buffers now. Detaching a buffer does not wait for a garbage collection. */
  freeIdle(): void {
    for (let piece = this.#takeIdle(); piece !== null; piece = this.#takeIdle())
      (piece.buffer as ArrayBuffer).transfer(0)
  }

  #takeIdle(): Buffer | null {
    while (this.#idle.length > 0) {
      const piece = this.#idle.pop()!.deref()
      if (piece !== undefined) return piece
    }
    return null
  }

  #takeBack(piece: Buffer): void {
    if (this.#idle.length < this.#options.idlePiecesMax) this.#idle.push(new WeakRef(piece))
  }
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
