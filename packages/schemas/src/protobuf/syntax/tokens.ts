/** Splits .proto text into tokens, one at a time. */
import { excerpt, reject, unsupported } from '../../rejection.ts'
import { charge } from '../../steps.ts'
import { PROTOBUF_LIMITS } from './limits.ts'

const SPACE = /\s+|\/\/[^\n]*/y
const WORD = /[A-Za-z_]\w*/y
const NUMBER = /0[xX][\dA-Fa-f]+|(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?[fF]?/y
const ESCAPE = /\\(?:([0-7]{1,3})|[xX]([\dA-Fa-f]{1,2})|u([\dA-Fa-f]{4})|U(00(?:0[\dA-Fa-f]|10)[\dA-Fa-f]{4})|(.?))/g
const NAMED_ESCAPES = new Map(Object.entries({ a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' }))
const ESCAPE_NAMES = new Map(Array.from(NAMED_ESCAPES, ([name, character]) => [character, name]))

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
  let isValid = true
  // In Latin-1, each character is one byte, so octal escapes can stand beside UTF-8 text.
  const latin1 = (utf8: string): string => Buffer.from(utf8).toString('latin1')
  const resolved = latin1(text).replace(ESCAPE, (_all, ...groups: (string | undefined)[]) => {
    const [octal, hex, short, long, other = ''] = groups
    if (octal !== undefined) return String.fromCharCode(Number.parseInt(octal, 8) & 0xff)
    if (hex !== undefined) return String.fromCharCode(Number.parseInt(hex, 16))
    const codePoint = short ?? long
    if (codePoint !== undefined) return latin1(String.fromCodePoint(Number.parseInt(codePoint, 16)))
    isValid &&= /[abfnrtv\\'"?]/.test(other)
    return NAMED_ESCAPES.get(other) ?? other
  })
  return isValid ? Buffer.from(resolved, 'latin1') : null
}

/** The inverse of `unescaped`. With `keepsUnicode`, valid UTF-8 stays readable. */
export function escaped(bytes: Buffer, keepsUnicode: boolean): string {
  const text = bytes.toString()
  const isText = keepsUnicode && Buffer.from(text).equals(bytes)
  const special = isText ? /[^ -~\x80-\uffff]|["'\\]/g : /[^ -~]|["'\\]/g
  return (isText ? text : bytes.toString('latin1')).replace(special, (character) => {
    if (`"'\\`.includes(character)) return `\\${character}`
    return `\\${ESCAPE_NAMES.get(character) ?? character.charCodeAt(0).toString(8).padStart(3, '0')}`
  })
}
