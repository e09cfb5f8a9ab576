/**
 * Regular expressions from schemas, matched in linear time by RE2. RE2 has no lookaround and no backreferences.
 * Lookaheads directly after a leading `^` are the common case, and each becomes an expression of its own.
 */
import { RE2JS } from 're2js'

const REPEAT = /\{(\d+)(?:,(\d*))?\}/y
/** RE2 rejects larger counts without expanding them. */
const REPEAT_MAX = 1000

interface Condition {
  readonly expression: RE2JS
  readonly mustMatch: boolean
}

export class Pattern {
  readonly source: string
  /** An estimate of the instructions of the compiled expression. The time per character is proportional to it. */
  readonly size: number
  #conditions: readonly Condition[] | null | undefined

  constructor(source: string) {
    this.source = source
    this.size = sizeOf(source)
  }

  /** The cost of compiling. A Unicode class has hundreds of ranges, and `(?i)` folds each character of a range. */
  get compiledSize(): number {
    const count = (feature: RegExp): number => this.source.match(feature)?.length ?? 0
    const foldedRanges = /\(\?[a-zU]*i/.test(this.source) ? count(/-(?:\\[ux]|[\u0100-\uffff])/g) : 0
    return this.size + 50 * count(/\\p/gi) + 2000 * foldedRanges
  }

  /** Whether JavaScript or RE2 accepts the syntax. The native engine only parses the expression and never runs it. */
  get isWellFormed(): boolean {
    try {
      return new RegExp(this.source) instanceof RegExp
    } catch {
      return this.#compiled() !== null
    }
  }

  /** Returns null if the expression cannot be matched in linear time. */
  matches(text: string): boolean | null {
    return this.#compiled()?.every(({ expression, mustMatch }) => expression.test(text) === mustMatch) ?? null
  }

  /** False if both patterns start with `^` and with literal text that differs. */
  mayOverlap(other: Pattern): boolean {
    const [one, two] = [this, other].map(({ source }) =>
      source.includes('|') ? '' : (/^\^((?:[\w-](?![*?{]))*)/.exec(source)?.[1] ?? ''),
    ) as [string, string]
    return one.startsWith(two) || two.startsWith(one)
  }

  #compiled(): readonly Condition[] | null {
    if (this.#conditions !== undefined) return this.#conditions
    try {
      this.#conditions = splitLookaheads(this.source).map(([source, mustMatch]) => ({
        expression: RE2JS.compile(RE2JS.translateRegExp(source)),
        mustMatch,
      }))
    } catch {
      this.#conditions = null
    }
    return this.#conditions
  }
}

/** Yields the position of each token. An escape sequence and a character class are one token each. */
function* tokensOf(source: string): Generator<number> {
  for (let at = 0; at < source.length; at++) {
    yield at
    if (source[at] === '\\') at++
    else if (source[at] === '[') while (++at < source.length && source[at] !== ']') if (source[at] === '\\') at++
  }
}

function sizeOf(source: string): number {
  const enclosing: number[] = []
  let size = 0
  let last = 0
  let total = 0
  for (const at of tokensOf(source)) {
    REPEAT.lastIndex = at
    const repeat = REPEAT.exec(source)
    const added = repeat === null ? 1 : last * Math.min(Number(repeat[2] || repeat[1]), REPEAT_MAX)
    total += added
    size += added
    last = added
    if (source[at] === '(') {
      enclosing.push(size)
      size = 0
    } else if (source[at] === ')') {
      last = size
      size += enclosing.pop() ?? 0
    }
  }
  return Math.max(total, source.length) || 1
}

function splitLookaheads(source: string): [source: string, mustMatch: boolean][] {
  if (!/^\^\(\?[=!]/.test(source)) return [[source, true]]
  const conditions: [string, boolean][] = []
  let restAt = 1
  let depth = 0
  for (const at of tokensOf(source)) {
    // In `^(?=a)b|c`, the lookahead applies to the first alternative only.
    if (source[at] === '|' && depth === 0) return [[source, true]]
    if (source[at] === '(') depth++
    if (source[at] !== ')' || --depth > 0) continue
    const opening = source.slice(restAt, restAt + 3)
    if ((opening !== '(?=' && opening !== '(?!') || /[*+?{]/.test(source[at + 1] ?? '')) continue
    conditions.push([`^(?:${source.slice(restAt + 3, at)})`, opening === '(?='])
    restAt = at + 1
  }
  return [...conditions, [`^${source.slice(restAt)}`, true]]
}
