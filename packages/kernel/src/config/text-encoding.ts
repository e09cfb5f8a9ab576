/** The reader of all text that users supply in files: UTF-8, unless a byte order mark (BOM) announces UTF-16. */
import { isUtf8 } from 'node:buffer'
import { readFileSync } from 'node:fs'
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js'

/** The message names the file, the cause and the remedy. It never quotes the text, which may be secret. */
export class TextEncodingError extends Error {
  override readonly name = 'TextEncodingError'

  readonly problem: string

  constructor(source: string, problem: string) {
    super(`${source} ${problem}; save it as UTF-8`)
    this.problem = problem
  }
}

/** Why a read has failed, for a message that already names the file. */
export function readFailureOf(error: unknown): string {
  return error instanceof TextEncodingError ? `it ${error.problem}; save it as UTF-8` : (error as Error).message
}

/** Removes the comments of a file format, and keeps its line breaks. */
type WithoutComments = (text: string) => string

/** The group is a logical line with a value. After a number or a boolean, Kavka also accepts a trailing comment. */
const PROPERTY_OR_COMMENT = /^[ \t\f]*(?:[#!]|[\w.]+ *= *(?:-?[\d.]+|true|false)[ \t]+#).*|((?:\\\r?\n|\\.|.)+)/gm
/** In UTF-16, any two ASCII characters decode as one character above U+00FF, and no line break remains. */
const NON_LATIN_KEY = /(?<!\\\r?\n)^[ \t\f]*[\w.-]*[\u0100-\uFFFF]/m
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
  const byte = found[0] === '\0' ? 'a zero byte' : 'a byte that is not valid UTF-8'
  throw new TextEncodingError(source, `has ${byte} in line ${lineOf(found)}`)
}

/** Throws the error of the file system, or a `TextEncodingError`. */
export function readTextFile(path: string, withoutComments?: WithoutComments): string {
  return decodeText(readFileSync(path), path, withoutComments)
}

export function readPropertiesText(path: string): string {
  const bytes = readFileSync(path)
  const withoutComments: WithoutComments = (text) => text.replace(PROPERTY_OR_COMMENT, '$1')
  const text = decodeText(bytes, path, withoutComments)
  const key = getBOMEncoding(bytes)?.startsWith('utf-16') ? NON_LATIN_KEY.exec(withoutComments(text)) : null
  if (key === null) return text
  throw new TextEncodingError(
    path,
    `is UTF-16 and has an invalid key in line ${lineOf(key)}, as after appending UTF-8 text`,
  )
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

function lineOf({ input, index }: RegExpExecArray): number {
  return input.slice(0, index).split(/\r\n|\r|\n/).length
}
