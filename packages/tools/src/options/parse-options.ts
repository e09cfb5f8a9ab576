import { UserInputError } from '../errors/user-input-error.ts'
import { Exit } from '../tool.ts'
import type { ArgumentSpec, OptionSpec, OptionTable } from './option-table.ts'
import { formatOptions } from './option-help.ts'

/** An invalid command line. The message matches joptsimple. */
export class OptionError extends UserInputError {}

type NameOf<Table> = Extract<keyof Table, string>
type ValueOf<Spec> = Spec extends OptionSpec<infer Value, infer _> ? Value : never
type MissingOf<Spec> = Spec extends OptionSpec<infer _, infer Missing> ? Missing : never

/**
 * The parsed options. As in Kafka, values are converted on access, so an invalid value that is never used causes no
 * error.
 */
export class ParsedOptions<Table extends OptionTable> {
  readonly table: Table
  /** The non-option arguments. */
  readonly rest: readonly string[]
  /** The option names in command-line order, including repetitions. */
  readonly order: readonly string[]
  readonly #given: ReadonlyMap<string, readonly string[]>

  constructor(
    table: Table,
    given: ReadonlyMap<string, readonly string[]>,
    rest: readonly string[],
    order: readonly string[] = [],
  ) {
    this.table = table
    this.rest = rest
    this.order = order
    this.#given = given
  }

  has(name: NameOf<Table>): boolean {
    return this.#given.has(name)
  }

  /** Returns how many of these options were given. */
  countOf(...names: readonly NameOf<Table>[]): number {
    return names.filter((name) => this.has(name)).length
  }

  /** Returns all values of a repeatable option, or its defaults. */
  values<Name extends NameOf<Table>>(name: Name): ValueOf<Table[Name]>[] {
    const { parse, notes } = this.table[name]!.argument!
    const given = this.#given.get(name) ?? []
    if (given.length === 0) return [notes.defaultsTo ?? []].flat() as ValueOf<Table[Name]>[]
    return given.map((text) => {
      const value = parse(text)
      if (value === undefined) throw new OptionError(`Cannot parse argument '${text}' of option ${name}`)
      return value as ValueOf<Table[Name]>
    })
  }

  /** Returns the value of an option that may be given only once. */
  value<Name extends NameOf<Table>>(name: Name): ValueOf<Table[Name]> | MissingOf<Table[Name]> {
    const values = this.values(name)
    if (values.length > 1)
      throw new OptionError(`Found multiple arguments for option ${name}, but you asked for only one`)
    return values[0] as ValueOf<Table[Name]> | MissingOf<Table[Name]>
  }

  /** Exits with the message and the full help, as Kafka does for invalid options. */
  refuse(message: string): never {
    throw new Exit(1, `${message}\n${formatOptions(this.table)}`)
  }
}

/**
 * Parses a command line as joptsimple does: `--name value`, `--name=value`, `-name value`, repeated options, and `--`
 * before non-option arguments. A unique prefix selects an option.
 */
export function parseOptions<const Table extends OptionTable>(
  table: Table,
  args: readonly string[],
): ParsedOptions<Table> {
  const given = new Map<string, string[]>()
  const rest: string[] = []
  const order: string[] = []
  for (let index = 0; index < args.length; index += 1) {
    const token = args[index]!
    if (token === '--') {
      rest.push(...args.slice(index + 1))
      break
    }
    if (!token.startsWith('-') || token === '-') {
      rest.push(token)
      continue
    }
    const [, dashes, written, embedded] = /^(--?)([^=]*)(?:=(.*))?$/s.exec(token)!
    const name = findOption(table, written!, dashes === '--')
    const values = given.getOrInsert(name, [])
    order.push(name)
    const { argument } = table[name]!
    if (argument === undefined) continue
    const value = embedded ?? argumentBehind(name, argument, args[index + 1])
    if (embedded === undefined && value !== undefined) index += 1
    if (value !== undefined) values.push(...splitValues(value, argument.notes.separatedBy))
  }
  checkTogether(table, given)
  return new ParsedOptions(table, given, rest, order)
}

function findOption(table: OptionTable, written: string, mayBeShortened: boolean): string {
  if (Object.hasOwn(table, written)) return written
  if (!mayBeShortened) throw new OptionError(`${written[0]} is not a recognized option`)
  const candidates = written === '' ? [] : Object.keys(table).filter((name) => name.startsWith(written))
  if (candidates.length !== 1) throw new OptionError(`${written} is not a recognized option`)
  return candidates[0]!
}

/** Returns the next word as the option's argument. An optional argument is taken only if the word is a valid value. */
function argumentBehind(
  name: string,
  { type, parse, notes }: ArgumentSpec<unknown>,
  next: string | undefined,
): string | undefined {
  if (notes.optional !== true) {
    if (next === undefined) throw new OptionError(`Option ${name} requires an argument`)
    return next
  }
  if (next === undefined || parse(next) === undefined) return undefined
  const looksLikeAnOption = next.startsWith('-') && next !== '-' && next !== '--'
  return looksLikeAnOption && type === 'String' ? undefined : next
}

function splitValues(value: string, separator: string | undefined): string[] {
  const parts = separator === undefined ? [] : value.split(separator).filter((part) => part !== '')
  return parts.length === 0 ? [value] : parts
}

function checkTogether(table: OptionTable, given: ReadonlyMap<string, unknown>): void {
  const names = Object.keys(table)
  if (names.some((name) => table[name]!.forHelp === true && given.has(name))) return
  const missing = names.filter((name) => table[name]!.argument?.notes.required === true && !given.has(name))
  if (missing.length > 0) throw new OptionError(`Missing required option(s) [${missing.join(', ')}]`)
  const alone = names.filter(
    (name) => given.has(name) && table[name]!.onlyWith?.some((other) => given.has(other)) === false,
  )
  if (alone.length > 0)
    throw new OptionError(`Option(s) [${alone.join(', ')}] are unavailable given other options on the command line`)
}
