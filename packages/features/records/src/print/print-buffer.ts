/** Collects text and bytes in one reused buffer. */

const FIRST_BYTES = 65_536
/** A UTF-16 code unit takes at most this many bytes in UTF-8. */
const UNIT_BYTES_MAX = 3

export class PrintBuffer {
  #bytes = Buffer.allocUnsafe(FIRST_BYTES)
  #length = 0

  add(part: string | Uint8Array): void {
    const isText = typeof part === 'string'
    const end = this.#length + part.length * (isText ? UNIT_BYTES_MAX : 1)
    if (end > this.#bytes.length) this.#bytes = Buffer.concat([this.#bytes], 2 * end)
    if (!isText) {
      this.#bytes.set(part, this.#length)
      this.#length = end
    } else if (part.length === 1 && part.charCodeAt(0) < 0x80) {
      // Encoding a separator would cost more than copying a record.
      this.#bytes[this.#length++] = part.charCodeAt(0)
    } else {
      this.#length += this.#bytes.write(part, this.#length)
    }
  }

  /** Empties the buffer. The result is valid until the next `add`. */
  take(): Buffer {
    const taken = this.#bytes.subarray(0, this.#length)
    this.#length = 0
    return taken
  }
}
