/**
 * The JSON text of one decoded payload. It is collected as UTF-8, because a concatenated string is a tree of its parts,
 * which the garbage collector must copy. All outputs share one buffer, so only the newest may be used.
 */
import { ByteWriter } from './byte-writer.ts'
import { isPlain } from './payload-text.ts'

const SHARED_BYTES = 64 * 1024
/** A loop copies short text faster than a native call does. */
const SHORT_TEXT = 64
const QUOTE = 0x22

let shared: Buffer | null = null

export class JsonOutput {
  /** In UTF-16 code units. */
  length = 0
  readonly #out = new ByteWriter((shared ??= Buffer.allocUnsafeSlow(SHARED_BYTES)), Infinity)

  /** `text` has no unpaired surrogate. */
  add(text: string): void {
    const out = this.#out
    const { length } = text
    this.length += length
    if (length <= SHORT_TEXT) {
      const start = out.append(length)
      const { buffer } = out
      let bits = 0
      for (let index = 0; index < length; index++) bits |= buffer[start + index] = text.charCodeAt(index)
      if (bits < 0x80) return
      out.length = start
    }
    const at = out.append(Buffer.byteLength(text))
    out.buffer.write(text, at)
  }

  /** Adds the bytes as a JSON string if they are short ASCII text that needs no escape. */
  addIfPlain(bytes: Buffer, start: number, end: number): boolean {
    if (end - start > SHORT_TEXT) return false
    const out = this.#out
    const first = out.append(end - start + 2)
    const { buffer } = out
    let at = first
    buffer[at++] = QUOTE
    for (let index = start; index < end; index++) {
      const byte = bytes[index]!
      if (!isPlain(byte)) {
        out.length = first
        return false
      }
      buffer[at++] = byte
    }
    buffer[at] = QUOTE
    this.length += end - start + 2
    return true
  }

  text(): string {
    const { buffer, length } = this.#out
    return buffer.toString(length === this.length ? 'latin1' : 'utf8', 0, length)
  }
}
