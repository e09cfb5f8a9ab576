/** A JSON parser with a nesting limit. Of two equal keys in an object, the last value wins. */
import { SCHEMA_LIMITS } from '../limits.ts'
import { reject, unsupported } from '../rejection.ts'
import { charge, type Steps } from '../steps.ts'
import { JsonNumber, type Json, type JsonObject } from './json-value.ts'

const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y
/** Exact arithmetic on a number takes more than linear time in its length. Jackson has the same limit. */
const NUMBER_LENGTH_MAX = 1000
const VALUES_PER_STEP = 1000

export interface JsonSyntax {
  readonly nestingMax: number
  /** Avro's parser accepts Java comments. */
  readonly allowsComments?: boolean
}

/** Throws a `Rejection` that gives the line and column. */
export function parseJson(text: string, syntax: JsonSyntax): Json {
  return new JsonParser(text, syntax).read(Infinity) as Json
}

export function* parseJsonInSteps(text: string, syntax: JsonSyntax): Steps<Json> {
  const parser = new JsonParser(text, syntax)
  for (;;) {
    const json = parser.read(VALUES_PER_STEP)
    charge(text.length / 256)
    if (json !== undefined) return json
    yield
  }
}

class JsonParser {
  readonly #text: string
  readonly #syntax: JsonSyntax
  /** The objects and arrays that are not closed yet, outermost first. */
  readonly #open: (JsonObject | Json[])[] = []
  #root: Json = null
  #at = 0
  #values = 0

  constructor(text: string, syntax: JsonSyntax) {
    this.#text = text
    this.#syntax = syntax
  }

  /** Reads at most `count` more values. Returns undefined if the text has more. */
  read(count: number): Json | undefined {
    const open = this.#open
    for (let left = count; left > 0; left--) {
      const value = this.#member(open.at(-1))
      if (value instanceof Map || Array.isArray(value)) {
        if (!this.#take(value instanceof Map ? '}' : ']')) {
          open.push(value)
          continue
        }
      }
      while (open.length > 0 && !this.#take(',')) {
        const closing = open.pop() instanceof Map ? '}' : ']'
        if (!this.#take(closing)) this.#expected(`',' or '${closing}'`)
      }
      if (open.length > 0) continue
      if (this.#peek() !== undefined) this.#expected('the end of the text')
      return this.#root
    }
    return undefined
  }

  #member(parent: JsonObject | Json[] | undefined): Json {
    if (parent === undefined) return (this.#root = this.#value())
    let key = ''
    if (parent instanceof Map) {
      if (this.#peek() !== '"') this.#expected('a key in double quotes')
      key = this.#string()
      if (!this.#take(':')) this.#expected("':'")
    }
    const value = this.#value()
    if (parent instanceof Map) parent.set(key, value)
    else parent.push(value)
    return value
  }

  /** Reads a scalar, or the start of an object or an array. */
  #value(): Json {
    if (++this.#values > SCHEMA_LIMITS.jsonValues)
      this.#fail(`the text has more than ${SCHEMA_LIMITS.jsonValues} values`)
    const first = this.#peek()
    if (first === '"') return this.#string()
    if (first === '{' || first === '[') {
      const { nestingMax } = this.#syntax
      if (this.#open.length >= nestingMax) this.#fail(`the nesting exceeds ${nestingMax} levels`, unsupported)
      this.#at++
      return first === '{' ? new Map() : []
    }
    if (first === 't') return this.#word('true', true)
    if (first === 'f') return this.#word('false', false)
    if (first === 'n') return this.#word('null', null)
    NUMBER.lastIndex = this.#at
    if (!NUMBER.test(this.#text)) this.#expected('a value')
    if (NUMBER.lastIndex - this.#at > NUMBER_LENGTH_MAX) this.#fail(`a number exceeds ${NUMBER_LENGTH_MAX} characters`)
    const number = new JsonNumber(this.#text.slice(this.#at, NUMBER.lastIndex))
    this.#at = NUMBER.lastIndex
    return number
  }

  #word(word: string, value: Json): Json {
    if (!this.#text.startsWith(word, this.#at)) this.#expected('a value')
    this.#at += word.length
    return value
  }

  #string(): string {
    const text = this.#text
    const start = this.#at
    let hasEscapes = false
    let end = start + 1
    for (let code = text.charCodeAt(end); code !== 0x22; code = text.charCodeAt(++end)) {
      if (code === 0x5c) {
        hasEscapes = true
        end++
      } else if (!(code >= 0x20)) {
        this.#fail(end >= text.length ? 'a string is not closed' : 'a string contains an unescaped control character')
      }
    }
    let value: string
    try {
      value = hasEscapes ? (JSON.parse(text.slice(start, end + 1)) as string) : text.slice(start + 1, end)
    } catch {
      this.#fail('a string contains an invalid escape sequence')
    }
    this.#at = end + 1
    return value
  }

  #take(character: string): boolean {
    if (this.#peek() !== character) return false
    this.#at++
    return true
  }

  /** Skips white space and comments, and returns the next character. */
  #peek(): string | undefined {
    for (;;) {
      const next = this.#text[this.#at]
      if (next === ' ' || next === '\n' || next === '\t' || next === '\r') this.#at++
      else if (next !== '/' || !this.#syntax.allowsComments || !this.#skipComment()) return next
    }
  }

  #skipComment(): boolean {
    const kind = this.#text[this.#at + 1]
    if (kind !== '/' && kind !== '*') return false
    const closing = kind === '/' ? '\n' : '*/'
    const end = this.#text.indexOf(closing, this.#at + 2)
    if (end < 0 && kind === '*') this.#fail('a comment is not closed')
    this.#at = end < 0 ? this.#text.length : end + closing.length
    return true
  }

  #expected(what: string): never {
    const found = this.#text[this.#at]
    this.#fail(`expected ${what}, found ${found === undefined ? 'the end of the text' : JSON.stringify(found)}`)
  }

  #fail(reason: string, raise: (message: string) => never = reject): never {
    let line = 1
    let lineStart = 0
    for (let at = this.#text.indexOf('\n'); at >= 0 && at < this.#at; at = this.#text.indexOf('\n', at + 1)) {
      line++
      lineStart = at + 1
    }
    raise(`Invalid JSON at line ${line}, column ${this.#at - lineStart + 1}: ${reason}`)
  }
}
