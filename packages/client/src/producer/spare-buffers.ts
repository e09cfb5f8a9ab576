/**
 * Reuses the buffers of acknowledged batches. A new buffer for each batch costs page faults, and V8 runs a full garbage
 * collection after every few megabytes of them.
 */

/** Node.js cuts smaller buffers from its own pool. */
const REUSED_BYTES_MIN = 32 * 1024
const REUSED_BYTES_MAX = 2 * 1024 * 1024
/** Limits the memory that a small batch holds beyond its share of `buffer.memory`. */
const OVERSIZE_FACTOR_MAX = 4

export class SpareBuffers {
  readonly #bytesMax: number
  /** Oldest first. */
  readonly #spare: Buffer[] = []
  /** Invariant: the total size of `#spare`, and at most `#bytesMax`. */
  #bytes = 0

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  take(bytes: number): Buffer {
    if (!isReused(bytes)) return Buffer.allocUnsafe(bytes)
    const index = this.#spare.findLastIndex(({ length }) => length >= bytes && length <= OVERSIZE_FACTOR_MAX * bytes)
    // With a power of two, the buffer also fits later batches that are a little larger.
    if (index < 0) return Buffer.allocUnsafeSlow(2 ** Math.ceil(Math.log2(bytes)))
    const buffer = this.#spare.splice(index, 1)[0]!
    this.#bytes -= buffer.length
    return buffer
  }

  giveBack(buffer: Buffer): void {
    if (!isReused(buffer.length)) return
    this.#spare.push(buffer)
    this.#bytes += buffer.length
    while (this.#bytes > this.#bytesMax) this.#bytes -= this.#spare.shift()!.length
  }
}

function isReused(bytes: number): boolean {
  return bytes >= REUSED_BYTES_MIN && bytes <= REUSED_BYTES_MAX
}
