/** Parses the filter language of record searches; docs/reference/http-api.md describes it. */
import { failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { timeIn } from './filter-time.ts'

export type Operator = '=' | '!=' | '<' | '<=' | '>' | '>=' | 'contains'

export type Field =
  | { readonly kind: 'key' | 'value'; readonly path: readonly string[] }
  | { readonly kind: 'header'; readonly name: string }
  | { readonly kind: 'partition' | 'offset' | 'timestamp' }

export interface Comparison {
  readonly kind: 'comparison'
  readonly field: Field
  readonly operator: Operator
  /** Null for the unquoted word `null`. */
  readonly operand: string | null
  readonly isQuoted: boolean
}

export type Filter =
  | { readonly kind: 'and' | 'or'; readonly parts: readonly Filter[] }
  | { readonly kind: 'not'; readonly part: Filter }
  | { readonly kind: 'text'; readonly text: string }
  | Comparison

interface Token {
  readonly kind: 'symbol' | 'word' | 'quoted' | 'end'
  readonly text: string
  readonly column: number
}

/** Limits both the recursion depth and the number of passes over each record. */
const TOKENS_MAX = 100
const TOKEN = /\s*(?:(!=|<=|>=|==|[=<>()])|"((?:[^"\\]|\\.)*)"|((?:[^\s=<>()"!]|!(?!=))+))/suy
const DATE = /^\d{4}-\d\d-\d\d$/
const TIME_OF_DAY = /^\d\d?:\d/
const OPERATORS: readonly Operator[] = ['=', '!=', '<', '<=', '>', '>=', 'contains']

class FilterError extends Error {
  constructor(problem: string, column: number) {
    super(`Invalid filter at column ${column}: ${problem}`)
  }
}

/** `timeZone` applies to times without an offset. The default is the zone of the process. */
export function parseFilter(text: string, timeZone?: string): Result<Filter, string> {
  try {
    return success(new Parser(tokensOf(text.trimEnd()), timeZone).parse())
  } catch (error) {
    if (error instanceof FilterError) return failure(error.message)
    throw error
  }
}

function tokensOf(text: string): Token[] {
  const tokens: Token[] = []
  for (let at = 0; at < text.length; at = TOKEN.lastIndex) {
    TOKEN.lastIndex = at
    const match = TOKEN.exec(text)
    if (match === null) throw new FilterError('the closing quote is missing', text.indexOf('"', at) + 1)
    const [all, symbol, quoted, word] = match
    const column = at + all.length - all.trimStart().length + 1
    if (tokens.length === TOKENS_MAX) throw new FilterError(`more than ${TOKENS_MAX} words and operators`, column)
    if (symbol !== undefined) tokens.push({ kind: 'symbol', text: symbol === '==' ? '=' : symbol, column })
    else if (quoted !== undefined) tokens.push({ kind: 'quoted', text: quoted.replaceAll(/\\(["\\])/g, '$1'), column })
    else tokens.push({ kind: 'word', text: word!, column })
  }
  return [...tokens, { kind: 'end', text: '', column: text.length + 1 }]
}

class Parser {
  readonly #tokens: readonly Token[]
  readonly #timeZone: string | undefined
  #index = 0

  constructor(tokens: readonly Token[], timeZone: string | undefined) {
    this.#timeZone = timeZone
    this.#tokens = tokens
  }

  parse(): Filter {
    if (this.#next.kind === 'end') return { kind: 'and', parts: [] }
    const filter = this.#or()
    if (this.#index < this.#tokens.length - 1) throw new FilterError(`unexpected ${this.#next.text}`, this.#next.column)
    return filter
  }

  get #next(): Token {
    return this.#tokens[this.#index]!
  }

  #sees(text: string): boolean {
    return this.#next.kind !== 'quoted' && this.#next.text.toLowerCase() === text
  }

  #accept(text: string): boolean {
    if (!this.#sees(text)) return false
    this.#index++
    return true
  }

  #or(): Filter {
    const parts = [this.#and()]
    while (this.#accept('or')) parts.push(this.#and())
    return { kind: 'or', parts }
  }

  #and(): Filter {
    const parts = [this.#term()]
    while (this.#accept('and') || !['', 'or', ')'].some((text) => this.#sees(text))) parts.push(this.#term())
    return { kind: 'and', parts }
  }

  #term(): Filter {
    if (this.#accept('not')) return { kind: 'not', part: this.#term() }
    if (this.#accept('(')) {
      const inner = this.#or()
      if (!this.#accept(')')) throw new FilterError('expected )', this.#next.column)
      return inner
    }
    const subject = this.#literal('a search text or a field')
    const operator = OPERATORS.find((one) => this.#accept(one))
    if (operator === undefined) return { kind: 'text', text: subject.text }
    const field = fieldOf(subject)
    const { kind, text, column } = this.#operand()
    const isQuoted = kind === 'quoted'
    if (!isQuoted && text.startsWith("'")) throw new FilterError('use double quotes, not single quotes', column)
    if (!isQuoted && text === 'null') {
      if (operator !== '=' && operator !== '!=') throw new FilterError('null requires = or !=', column)
      return { kind: 'comparison', field, operator, operand: null, isQuoted }
    }
    if ('path' in field || 'name' in field) {
      const iso = isQuoted || operator === 'contains' ? null : timeIn(text, this.#timeZone)?.iso
      return { kind: 'comparison', field, operator, operand: iso ?? text, isQuoted }
    }
    if (!Number.isNaN(Number(text))) return numeric(field, operator, Number(text))
    if (field.kind !== 'timestamp') throw new FilterError(`${field.kind} requires a number`, column)
    const time = timeIn(text, this.#timeZone)
    if (time === null || operator === 'contains')
      throw new FilterError('compare timestamp with a valid time, such as timestamp >= 2026-12-31 12:00', column)
    if (operator !== '=' && operator !== '!=') return numeric(field, operator, time.startMs)
    // Hardly any record has the first millisecond of a minute, so `=` means the whole minute.
    const part: Filter = { kind: 'and', parts: [numeric(field, '>=', time.startMs), numeric(field, '<', time.endMs)] }
    return operator === '=' ? part : { kind: 'not', part }
  }

  /** A date and the time of day after it are one value, as the console shows them. */
  #operand(): Token {
    const token = this.#literal('a value')
    const { kind, text } = this.#next
    if (token.kind !== 'word' || kind !== 'word' || !DATE.test(token.text) || !TIME_OF_DAY.test(text)) return token
    this.#index++
    return { ...token, text: `${token.text} ${text}` }
  }

  #literal(expected: string): Token {
    const token = this.#next
    if (token.kind === 'symbol' || token.kind === 'end') throw new FilterError(`expected ${expected}`, token.column)
    this.#index++
    return token
  }
}

function numeric(field: Field, operator: Operator, number: number): Comparison {
  return { kind: 'comparison', field, operator, operand: String(number), isQuoted: false }
}

function fieldOf({ text, column }: Token): Field {
  if (text === 'partition' || text === 'offset' || text === 'timestamp') return { kind: text }
  if (text.startsWith('header.')) return { kind: 'header', name: text.slice('header.'.length) }
  const [kind, ...path] = text.replaceAll(/\[(\d+)\]/g, '.$1').split('.')
  if (kind === 'key' || kind === 'value') return { kind, path }
  const fields = 'key, value, value.PATH, header.NAME, partition, offset or timestamp'
  throw new FilterError(`unknown field ${text}; use ${fields}, or put a search text in double quotes`, column)
}
