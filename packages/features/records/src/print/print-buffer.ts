/** Collects text and bytes in one reused buffer. */

const FIRST_BYTES = 65_536
/** A UTF-16 code unit takes at most this many bytes in UTF-8. */
const UNIT_BYTES_MAX = 3
/** Text is encoded in runs of this length, because each native call costs more than copying a record. */
const TEXT_RUN = 8192

export class PrintBuffer {
  #bytes: Buffer
  #length = 0
  /** Follows the bytes. */
  #text = ''

  constructor(capacity = FIRST_BYTES) {
    this.#bytes = Buffer.allocUnsafe(capacity)
  }

  get length(): number {
    return this.#length
  }

  add(part: string | Uint8Array): void {
    if (typeof part !== 'string') {
      if (this.#text !== '') this.#encodeText()
      this.#reserve(part.length)
      this.#bytes.set(part, this.#length)
      this.#length += part.length
    } else if (this.#text === '' && part.length === 1 && part.charCodeAt(0) < 0x80) {
      this.#reserve(1)
      this.#bytes[this.#length++] = part.charCodeAt(0)
    } else {
      this.#text += part
      if (this.#text.length >= TEXT_RUN) this.#encodeText()
    }
  }

  /** Empties the buffer. The result is valid until the next `add`. */
  take(): Buffer {
    this.#encodeText()
    const taken = this.#bytes.subarray(0, this.#length)
    this.#length = 0
    return taken
  }

  #encodeText(): void {
    this.#reserve(this.#text.length * UNIT_BYTES_MAX)
    this.#length += this.#bytes.write(this.#text, this.#length)
    this.#text = ''
  }

  #reserve(count: number): void {
    const end = this.#length + count
    if (end > this.#bytes.length) this.#bytes = Buffer.concat([this.#bytes], 2 * end)
  }
}
