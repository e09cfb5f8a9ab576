/** Reads the fields that a filter names. One scan finds the top-level members, and only those are parsed. */
import { scanJson } from '../json/json-scanner.ts'
import type { JsonRange } from '../json/json-scanner.ts'

type Content = string | Buffer
/** Undefined if the content is not JSON or lacks the field. */
type FieldReader = (content: Content) => string | null | undefined

/** A double holds 15 digits exactly. */
const LONG_NUMBER = /\d[\d.]{15}/
/** Parsing and printing such a number gives the same text. */
const PLAIN_INTEGER = /^-?[1-9]\d*$/
/** The bytes of such a name do not identify it. */
const AMBIGUOUS_NAME = /[\\\uFFFD\p{Cs}]/u
const OPEN_OBJECT = 0x7b
const UNPARSED = Symbol('unparsed')

/** The current key or value. The terms of a filter share the work on it. */
export class JsonFields {
  readonly #selector = { depth: 1, names: [] as Buffer[] }
  #text: string | null = null
  #document: unknown = UNPARSED
  #bytes: Buffer | null = null
  /** Valid while `#bytes` is set. */
  #ranges: readonly JsonRange[] | null = null

  /** Call it before each record. */
  clear(): void {
    this.#text = null
    this.#document = UNPARSED
    this.#bytes = null
  }

  textOf(content: Content): string {
    return typeof content === 'string' ? content : (this.#text ??= content.toString())
  }

  /** `path` must not be empty. */
  readerOf(path: readonly string[]): FieldReader {
    const readParsed: FieldReader = (content) => textAt(this.#documentOf(content), path)
    if (AMBIGUOUS_NAME.test(path[0]!)) return readParsed
    const { names } = this.#selector
    const [first, rest] = [Buffer.from(path[0]!), path.slice(1)]
    const known = names.findIndex((other) => other.equals(first))
    const name = known >= 0 ? known : names.push(first) - 1
    return (content) => {
      if ((typeof content === 'string' ? content.charCodeAt(0) : content[0]) !== OPEN_OBJECT) return readParsed(content)
      const json = this.#memberOf(content, name)
      if (json === undefined || (rest.length === 0 && PLAIN_INTEGER.test(json))) return json
      return textAt(parseExactly(json), rest)
    }
  }

  #memberOf(content: Content, name: number): string | undefined {
    if (this.#bytes === null) {
      this.#bytes = typeof content === 'string' ? Buffer.from(content) : content
      this.#ranges = scanJson(this.#bytes, this.#selector)
    }
    // As in `JSON.parse`, the last of several members with one name counts.
    const range = this.#ranges?.findLast((one) => one.name === name)
    return range && this.#bytes.toString('utf8', range.start, range.end)
  }

  #documentOf(content: Content): unknown {
    if (this.#document !== UNPARSED) return this.#document
    const text = this.textOf(content)
    return (this.#document = /^\s*[[{]/.test(text) ? parseExactly(text) : undefined)
  }
}

/** Undefined if the document lacks the field. */
function textAt(document: unknown, path: readonly string[]): string | null | undefined {
  let node = document
  for (const step of path) {
    if (typeof node !== 'object' || node === null || !Object.hasOwn(node, step)) return undefined
    node = (node as Record<string, unknown>)[step]
  }
  if (node === null || typeof node === 'string') return node
  try {
    return JSON.stringify(node)
  } catch {
    // The document is nested too deeply to serialize.
    return undefined
  }
}

/** Numbers that a double would round become their source text. Undefined if the text is not JSON. */
function parseExactly(text: string): unknown {
  try {
    return LONG_NUMBER.test(text) ? JSON.parse(text, keepLongNumber) : JSON.parse(text)
  } catch {
    return undefined
  }
}

function keepLongNumber(_key: string, value: unknown, { source = '' }: { readonly source?: string }): unknown {
  return typeof value === 'number' && LONG_NUMBER.test(source) ? source : value
}
