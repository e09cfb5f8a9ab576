/**
 * The reader of all text that users supply in files. UTF-16 is detected from its byte order mark (BOM) or its zero
 * bytes. Other text is UTF-8 if it is valid UTF-8, and otherwise Windows-1252, which includes Java's ISO 8859-1.
 * No byte is ever decoded as a replacement character.
 */
import { isUtf8 } from 'node:buffer'
import { readFileSync } from 'node:fs'

export type TextEncoding = 'UTF-8' | 'UTF-16LE' | 'UTF-16BE' | 'Windows-1252'

/** The message names the file and the cause. */
export class TextEncodingError extends Error {
  override readonly name = 'TextEncodingError'

  constructor(source: string, problem: string) {
    super(`${source} ${problem}; save it as UTF-8`)
  }
}

export const UTF8_BOM = Buffer.from('\uFEFF')
/** Enough for a few keys. */
const SAMPLE_BYTES = 1024

/** Throws the error of the file system, or a `TextEncodingError`. */
export function readTextFile(path: string): string {
  return decodeText(readFileSync(path), path)
}

/** Drops the BOM. Throws a `TextEncodingError`, in which `source` names the file. */
export function decodeText(content: Uint8Array, source: string): string {
  const bytes = Buffer.from(content.buffer, content.byteOffset, content.byteLength)
  if (/^(fffe0000|0000feff)/.test(bytes.toString('hex', 0, 4))) throw new TextEncodingError(source, 'is UTF-32')
  const encoding = encodingOf(bytes)
  if (encoding === 'UTF-16LE' || encoding === 'UTF-16BE') return decodeUtf16(bytes, encoding, source)
  const body = bytes.subarray(UTF8_BOM.equals(bytes.subarray(0, 3)) ? 3 : 0)
  const text = new TextDecoder(encoding, { ignoreBOM: true }).decode(body)
  // The `>>` of Windows PowerShell appends UTF-16 to any file.
  const appended = text.includes('\0') ? text.replaceAll('\0', '\uFFFF').search(/(?:[ -~]\uFFFF){4}/) : -1
  if (appended >= 0) throw new TextEncodingError(source, `changes to UTF-16 in line ${lineAt(text, appended)}`)
  return text
}

export function encodingOf(bytes: Uint8Array): TextEncoding {
  const marked = utf16MarkOf(bytes)
  if (marked !== null) return marked
  const sample = bytes.subarray(0, SAMPLE_BYTES)
  const zerosAt = (parity: number): number => sample.filter((byte, at) => byte === 0 && at % 2 === parity).length
  // Keys are ASCII, so in UTF-16 every other byte is zero.
  if (zerosAt(1) > sample.length / 4) return 'UTF-16LE'
  if (zerosAt(0) > sample.length / 4) return 'UTF-16BE'
  return isUtf8(bytes) ? 'UTF-8' : 'Windows-1252'
}

export function utf16MarkOf([first, second]: Uint8Array): 'UTF-16LE' | 'UTF-16BE' | null {
  return first === 0xff && second === 0xfe ? 'UTF-16LE' : first === 0xfe && second === 0xff ? 'UTF-16BE' : null
}

/**
 * Returns the first line that is implausible as Windows-1252, or null. Such a line has a UTF-8 sequence, an unassigned
 * byte, or a whole word outside ASCII, as in the code pages for Cyrillic and Japanese.
 */
export function lineUnlikeWindows1252(bytes: Buffer): number | null {
  const text = bytes.toString('latin1')
  const at = text.search(/[\xc2-\xc5][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\x81\x8d\x8f\x90\x9d]|[\x80-\xff]{4}/)
  return at < 0 ? null : lineAt(text, at)
}

function decodeUtf16(bytes: Buffer, encoding: TextEncoding, source: string): string {
  // Tools that are unaware of UTF-16 end a file with a one-byte line break.
  const whole = bytes.length % 2 === 1 && bytes.at(-1) === 0x0a ? bytes.subarray(0, -1) : bytes
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(whole)
  } catch {
    throw new TextEncodingError(source, 'starts as UTF-16, but is truncated or continues in another encoding')
  }
}

function lineAt(text: string, index: number): number {
  return text.slice(0, index).split('\n').length
}
