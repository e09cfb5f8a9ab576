import { Exit, KAFKA_VERSION } from '../tool.ts'
import type { Terminal } from '../tool.ts'
import type { OptionTable } from './option-table.ts'
import { OptionError, ParsedOptions, parseOptions } from './parse-options.ts'

type Names<Table> = readonly Extract<keyof Table, string>[]

/**
 * Parses options and handles the common cases. As in Kafka, if there are no arguments or `--help` is given, the tool
 * prints the help to standard error and exits with code 1. `--version` prints the version. `complaint` selects whether
 * the help is printed after an option error.
 */
export function readOptions<const Table extends OptionTable>(
  table: Table,
  args: readonly string[],
  purpose: string,
  complaint: 'with help' | 'alone' = 'with help',
): ParsedOptions<Table> {
  const options = complaint === 'alone' ? parseOptions(table, args) : parseOrRefuse(table, args)
  if (args.length === 0 || options.has('help' as never)) options.refuse(purpose)
  if (options.has('version' as never)) throw new Exit(0, `${KAFKA_VERSION}\n`, 'out')
  return options
}

function parseOrRefuse<const Table extends OptionTable>(table: Table, args: readonly string[]): ParsedOptions<Table> {
  try {
    return parseOptions(table, args)
  } catch (error) {
    if (error instanceof OptionError) new ParsedOptions(table, new Map(), []).refuse(error.message)
    throw error
  }
}

export function requireOptions<Table extends OptionTable>(options: ParsedOptions<Table>, ...names: Names<Table>): void {
  const missing = names.find((name) => !options.has(name))
  if (missing !== undefined) options.refuse(`Missing required argument "[${missing}]"`)
}

export function requireOneOf<Table extends OptionTable>(options: ParsedOptions<Table>, ...names: Names<Table>): void {
  if (options.countOf(...names) === 1) return
  options.refuse(`Exactly one of the following arguments is required: ${inBrackets(names)}`)
}

export function inBrackets(names: readonly string[]): string {
  return names.map((name) => `[${name}]`).join(', ')
}

/** Rejects any of `others` if the option `used` is given. */
export function forbidWith<Table extends OptionTable>(
  options: ParsedOptions<Table>,
  used: Names<Table>[number],
  ...others: Names<Table>
): void {
  const other = options.has(used) ? others.find((name) => options.has(name)) : undefined
  if (other !== undefined) options.refuse(`Option "[${used}]" can't be used with option "[${other}]"`)
}

export function forbidEachOther<Table extends OptionTable>(options: ParsedOptions<Table>, names: Names<Table>): void {
  for (const name of names) forbidWith(options, name, ...names.filter((other) => other !== name))
}

export function refuseBoth<Table extends OptionTable>(
  options: ParsedOptions<Table>,
  one: Names<Table>[number],
  other: Names<Table>[number],
): void {
  if (options.has(one) && options.has(other))
    options.refuse(`Options --${one} and --${other} cannot be specified together.`)
}

/** Prints a deprecation warning for each option that was given by its old name. */
export function warnOfDeprecatedNames<Table extends OptionTable>(
  options: ParsedOptions<Table>,
  terminal: Terminal,
  names: { readonly [FormerName in Names<Table>[number]]?: string },
): void {
  for (const formerName of Object.keys(names) as Names<Table>[number][]) {
    if (!options.has(formerName)) continue
    terminal.out(
      `Option --${formerName} is deprecated and will be removed in a future version. Use --${names[formerName]} instead.\n`,
    )
  }
}

/** The wording of some other tools. */
export function warnOfDeprecatedName(terminal: Terminal, formerName: string, name: string): void {
  terminal.out(
    `Option --${formerName} has been deprecated and will be removed in a future version. Use --${name} instead.\n`,
  )
}
