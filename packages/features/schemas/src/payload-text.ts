/** The strings in a binary payload. A native call takes longer than a loop over a short string does. */
import { isUtf8 } from 'node:buffer'

const SHORT_STRING_BYTES = 64
/** Up to this size, one conversion of the whole payload is faster than one for each string. */
const SHORT_PAYLOAD_BYTES = 1024

export function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
}

export class PayloadText {
  readonly #bytes: Buffer
  #latin1: string | null = null

  constructor(bytes: Buffer) {
    this.#bytes = bytes
  }

  isUtf8(start: number, end: number): boolean {
    return this.#isPlain(start, end) || isUtf8(this.#bytes.subarray(start, end))
  }

  /** Null if the bytes must be valid UTF-8, and are not. */
  string(start: number, end: number, checksUtf8: boolean): string | null {
    if (this.#isPlain(start, end)) return this.#ascii(start, end)
    const text = this.#bytes.toString('utf8', start, end)
    // Invalid bytes become replacement characters.
    return checksUtf8 && text.includes('\ufffd') && !isUtf8(this.#bytes.subarray(start, end)) ? null : text
  }

  /** The string as JSON. Null if it is not valid UTF-8. */
  json(start: number, end: number): string | null {
    const text = this.string(start, end, true)
    return text === null ? null : JSON.stringify(text)
  }

  /** Whether the bytes are short ASCII text that JSON does not escape. */
  #isPlain(start: number, end: number): boolean {
    if (end - start > SHORT_STRING_BYTES) return false
    const bytes = this.#bytes
    for (let at = start; at < end; at++) if (!isPlain(bytes[at]!)) return false
    return true
  }

  #ascii(start: number, end: number): string {
    if (this.#bytes.length > SHORT_PAYLOAD_BYTES) return this.#bytes.toString('latin1', start, end)
    return (this.#latin1 ??= this.#bytes.toString('latin1')).slice(start, end)
  }
}

/** `JSON.stringify` for a string. */
export function jsonString(text: string): string {
  if (text.length > SHORT_STRING_BYTES) return JSON.stringify(text)
  for (let at = 0; at < text.length; at++) if (!isPlain(text.charCodeAt(at))) return JSON.stringify(text)
  return `"${text}"`
}

export function isPlain(code: number): boolean {
  return code >= 0x20 && code < 0x80 && code !== 0x22 && code !== 0x5c
}
