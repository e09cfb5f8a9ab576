/** Splits .proto text into tokens, one at a time. */
import { isUtf8 } from 'node:buffer'
import { excerpt, reject, unsupported } from '../../rejection.ts'
import { charge } from '../../steps.ts'
import { PROTOBUF_LIMITS } from './limits.ts'

const SPACE = /\s+|\/\/[^\n]*/y
const WORD = /[A-Za-z_]\w*/y
const NUMBER = /0[xX][\dA-Fa-f]+|(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?[fF]?/y
const NUMERIC_ESCAPE = /([0-7]{1,3})|[xX]([\dA-Fa-f]{1,2})|u([\dA-Fa-f]{4})|U(00(?:0[\dA-Fa-f]|10)[\dA-Fa-f]{4})/y
const NAMED_ESCAPES = new Map(
  Object.entries({ a: 7, b: 8, t: 9, n: 10, v: 11, f: 12, r: 13, '"': 34, "'": 39, '?': 63, '\\': 92 }),
)
const BACKSLASH = 92
/** The escape sequence of each byte, or undefined for a printable one. */
const ESCAPES = Array.from({ length: 256 }, (_, byte) => {
  const name = [...NAMED_ESCAPES].find(([each, code]) => code === byte && each !== '?')?.[0]
  if (name === undefined && byte >= 32 && byte < 127) return undefined
  return `\\${name ?? byte.toString(8).padStart(3, '0')}`
})

export class Tokens {
  kind: 'word' | 'number' | 'string' | 'symbol' | 'end' = 'end'
  /** The current token. A string includes its quotes. */
  text = ''
  /** The number of option values so far. */
  optionValues = 0
  /** Whether the text is already registered. */
  readonly isStored: boolean
  readonly #source: string
  #start = 0
  #end = 0

  constructor(source: string, isStored: boolean) {
    this.isStored = isStored
    this.#source = source
    this.next()
  }

  /** Returns the current token and moves to the next. */
  next(): string {
    charge(0.25 + this.text.length / 64)
    const taken = this.text
    this.#skipSpace()
    const first = this.#source[this.#start]
    if (first === undefined) this.kind = 'end'
    else if (this.#match(WORD)) this.kind = 'word'
    else if (this.#match(NUMBER)) this.kind = 'number'
    else if (first === '"' || first === "'") this.#readString(first)
    else [this.kind, this.#end] = ['symbol', this.#start + 1]
    this.text = this.#source.slice(this.#start, this.#end)
    if (this.kind !== 'string' && this.text.length > PROTOBUF_LIMITS.fullNameCharacters) {
      this.exceed(`a name or number has more than ${PROTOBUF_LIMITS.fullNameCharacters} characters`)
    }
    return taken
  }

  /** The token after the current one. */
  peek(): string {
    const saved = [this.kind, this.text, this.#start, this.#end] as const
    this.next()
    const following = this.text
    ;[this.kind, this.text, this.#start, this.#end] = saved
    return following
  }

  is(kind: Tokens['kind']): boolean {
    return this.kind === kind
  }

  accept(text: string): boolean {
    if (this.text !== text) return false
    this.next()
    return true
  }

  expect(text: string): void {
    if (!this.accept(text)) this.expected(`"${text}"`)
  }

  word(what: string): string {
    return this.kind === 'word' ? this.next() : this.expected(what)
  }

  /** A name with dots, which may start with one. */
  dottedName(what: string): string {
    let name = (this.accept('.') ? '.' : '') + this.word(what)
    while (name.length <= PROTOBUF_LIMITS.fullNameCharacters && this.accept('.')) name += `.${this.word(what)}`
    if (name.length > PROTOBUF_LIMITS.fullNameCharacters) {
      this.exceed(`a name has more than ${PROTOBUF_LIMITS.fullNameCharacters} characters`)
    }
    return name
  }

  integer(what: string): number {
    const sign = this.accept('-') ? '-' : ''
    const value = parseInteger(sign + this.text) ?? this.expected(what)
    this.next()
    return Number(value)
  }

  /** Adjacent strings are concatenated. */
  string(what: string): Buffer {
    if (this.kind !== 'string') this.expected(what)
    const parts: Buffer[] = []
    while (this.is('string')) {
      parts.push(unescaped(this.text.slice(1, -1)) ?? this.fail('a string contains an invalid escape sequence'))
      if (parts.length > PROTOBUF_LIMITS.stringParts)
        this.exceed(`more than ${PROTOBUF_LIMITS.stringParts} adjacent strings`)
      this.next()
    }
    return Buffer.concat(parts)
  }

  expected(what: string): never {
    this.fail(`expected ${what}, but found ${this.kind === 'end' ? 'the end of the file' : excerpt(this.text)}`)
  }

  /** Fails because of a limit. */
  exceed(reason: string): never {
    this.fail(reason, unsupported)
  }

  fail(reason: string, raise: (message: string) => never = reject): never {
    const lines = this.#source.slice(0, this.#start).split('\n')
    raise(`Invalid Protobuf at line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}: ${reason}`)
  }

  #match(pattern: RegExp): boolean {
    pattern.lastIndex = this.#start
    if (!pattern.test(this.#source)) return false
    this.#end = pattern.lastIndex
    return true
  }

  #skipSpace(): void {
    for (;;) {
      this.#start = this.#end
      if (this.#match(SPACE)) continue
      if (!this.#source.startsWith('/*', this.#start)) return
      const close = this.#source.indexOf('*/', this.#start + 2)
      if (close < 0) this.fail('a comment is not closed')
      this.#end = close + 2
    }
  }

  #readString(quote: string): void {
    let at = this.#start + 1
    for (; this.#source[at] !== quote; at += this.#source[at] === '\\' ? 2 : 1) {
      if (at >= this.#source.length || this.#source[at] === '\n') this.fail('a string is not closed')
    }
    this.kind = 'string'
    this.#end = at + 1
  }
}

/** Parses a decimal, hexadecimal or octal integer. */
export function parseInteger(text: string): bigint | null {
  const match = /^(-?)(?:(0[xX][\dA-Fa-f]+|[1-9]\d*)|(0[0-7]*))$/.exec(text)
  if (match === null) return null
  const magnitude = BigInt(match[2] ?? `0o${match[3]}`)
  return match[1] === '-' ? -magnitude : magnitude
}

/** Resolves C-style escape sequences. Returns null if one is invalid. */
export function unescaped(text: string): Buffer | null {
  if (!text.includes('\\')) return Buffer.from(text)
  // In Latin-1, each character is one byte, so octal escapes can stand beside UTF-8 text.
  const source = Buffer.from(text).toString('latin1')
  const bytes = Buffer.alloc(source.length)
  let length = 0
  for (let at = 0; at < source.length;) {
    const code = source.charCodeAt(at++)
    const simple = code === BACKSLASH ? NAMED_ESCAPES.get(source[at] ?? '') : code
    if (simple !== undefined) {
      bytes[length++] = simple
      if (code === BACKSLASH) at++
      continue
    }
    NUMERIC_ESCAPE.lastIndex = at
    const match = NUMERIC_ESCAPE.exec(source)
    if (match === null) return null
    at = NUMERIC_ESCAPE.lastIndex
    const codePoint = match[3] ?? match[4]
    if (codePoint !== undefined) length += bytes.write(String.fromCodePoint(Number.parseInt(codePoint, 16)), length)
    else bytes[length++] = Number.parseInt(match[1] ?? match[2] ?? '', match[1] === undefined ? 16 : 8)
  }
  return bytes.subarray(0, length)
}

/** The inverse of `unescaped`. With `keepsUnicode`, valid UTF-8 stays readable. */
export function escaped(bytes: Buffer, keepsUnicode: boolean): string {
  const isText = keepsUnicode && isUtf8(bytes)
  const printed = Buffer.alloc(4 * bytes.length)
  let length = 0
  for (const byte of bytes) {
    const escape = isText && byte >= 0x80 ? undefined : ESCAPES[byte]
    if (escape === undefined) printed[length++] = byte
    else for (let at = 0; at < escape.length; at++) printed[length++] = escape.charCodeAt(at)
  }
  return printed.toString('utf8', 0, length)
}
