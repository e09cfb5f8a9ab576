/** The reader of all text that users supply in files: UTF-8, unless a byte order mark (BOM) announces UTF-16. */
import { isUtf8 } from 'node:buffer'
import { readFileSync } from 'node:fs'
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js'

/** The message names the file, the cause and the remedy. It never quotes the text, which may be secret. */
export class TextEncodingError extends Error {
  override readonly name = 'TextEncodingError'

  constructor(source: string, problem: string) {
    super(`${source} ${problem}; save it as UTF-8`)
  }
}

/** Removes the comments of a file format, and keeps its line breaks. */
type WithoutComments = (text: string) => string

/** The group is a logical line with a value. After a number or a boolean, Kavka also accepts a trailing comment. */
const PROPERTY_OR_COMMENT = /^[ \t\f]*(?:[#!]|[\w.]+ *= *(?:-?[\d.]+|true|false)[ \t]+#).*|((?:\\\r?\n|\\.|.)+)/gm
const STRING_OR_COMMENT = /("[^"\\]*(?:\\.[^"\\]*)*"|'[^'\\\n]*(?:\\.[^'\\\n]*)*')|\/\/.*|\/\*[^]*?\*\//g

/** Drops the BOM. Throws a `TextEncodingError` for an invalid byte outside the comments. */
export function decodeText(bytes: Uint8Array, source: string, withoutComments: WithoutComments = String): string {
  // The WHATWG "decode" algorithm. Importing the library's own decoders would add 1.5 ms to every start.
  const text = new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8').decode(bytes)
  // A valid file may contain U+FFFD. Zero bytes are valid UTF-8, but in a text file they mean UTF-16 without a BOM.
  const invalid = isUtf8(bytes) ? /\0/ : /[\0\uFFFD]/
  const values = invalid.test(text) ? withoutComments(text) : ''
  const found = invalid.exec(values)
  if (found === null) return text
  const line = values.slice(0, found.index).split(/\r\n|\r|\n/).length
  const byte = found[0] === '\0' ? 'a zero byte' : 'a byte that is not valid UTF-8'
  throw new TextEncodingError(source, `has ${byte} in line ${line}`)
}

/** Throws the error of the file system, or a `TextEncodingError`. */
export function readTextFile(path: string, withoutComments?: WithoutComments): string {
  return decodeText(readFileSync(path), path, withoutComments)
}

export function readPropertiesText(path: string): string {
  return readTextFile(path, (text) => text.replace(PROPERTY_OR_COMMENT, '$1'))
}

export function readPemText(path: string): string {
  return readTextFile(path, withoutPemComments)
}

/** All text outside the blocks is a comment, except the start of a block in UTF-16. */
export function withoutPemComments(text: string): string {
  return text.replaceAll(/(-----BEGIN[^]*?-----END|(?:-\0){4})|[^-\r\n]+/g, '$1')
}

/** For JAAS files and schemas. */
export function withoutJavaComments(text: string): string {
  return text.replace(STRING_OR_COMMENT, (all, string?: string) => string ?? all.replaceAll(/.+/g, ' '))
}
