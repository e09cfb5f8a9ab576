import { assert, readTextFile, TextEncodingError } from '@kavka/kernel'
import { Exit } from '../tool.ts'
import { argumentTypes, flatten, helpArgument, valueNameOf } from './command-table.ts'
import type { Argument, ArgumentGroup, CommandTable } from './command-table.ts'

type Value = string | number | boolean

/** An invalid command line. */
export class CommandError extends Error {
  /** The subcommand whose usage is printed with the error. */
  readonly subcommand: string | undefined
  /** A possibly misspelled word and the valid alternatives. */
  readonly misspelled: { readonly word: string; readonly known: readonly string[] } | undefined

  constructor(
    message: string,
    subcommand: string | undefined,
    misspelled?: { word: string; known: readonly string[] },
  ) {
    super(message)
    this.subcommand = subcommand
    this.misspelled = misspelled
  }
}

/** Thrown when `--help` is reached without an earlier error. */
export class HelpRequested extends Error {
  readonly subcommand: string | undefined
  constructor(subcommand: string | undefined) {
    super('help')
    this.subcommand = subcommand
  }
}

/** The parsed values of a command line, by name. */
export class ParsedCommand {
  /** Empty for tools without subcommands. */
  readonly subcommand: string
  readonly #values: ReadonlyMap<string, readonly Value[]>

  constructor(subcommand: string, values: ReadonlyMap<string, readonly Value[]>) {
    this.subcommand = subcommand
    this.#values = values
  }

  text(name: string): string | undefined {
    const value = this.#values.get(name)?.at(-1)
    return value === undefined ? undefined : String(value)
  }

  texts(name: string): string[] {
    return (this.#values.get(name) ?? []).map(String)
  }

  number(name: string): number | undefined {
    const value = this.#values.get(name)?.at(-1)
    assert(value === undefined || typeof value === 'number', `${name} is declared as a number`)
    return value
  }

  flag(name: string): boolean {
    return this.#values.get(name)?.at(-1) === true
  }
}

/**
 * Parses a command line as argparse4j does: the tool's options, the subcommand, then its options. A unique prefix
 * selects a name.
 */
export function parseCommand(table: CommandTable, args: readonly string[]): ParsedCommand {
  const words = table.filePrefix === undefined ? [...args] : expandFiles(args, table.filePrefix)
  const values = new Map<string, Value[]>()
  const top = parseLevel(table, undefined, words, values)
  if (table.subcommands === undefined) {
    top.checkRequired()
    return new ParsedCommand('', values)
  }
  if (top.word === undefined) throw new CommandError('too few arguments', undefined)
  const subcommand = resolveSubcommand(Object.keys(table.subcommands), top.word)
  const own = parseLevel(table, subcommand, top.rest, values)
  top.checkRequired()
  own.checkRequired()
  return new ParsedCommand(subcommand, values)
}

function expandFiles(args: readonly string[], prefix: string): string[] {
  return args.flatMap((word) => {
    if (!word.startsWith(prefix) || word === prefix) return [word]
    try {
      return expandFiles(
        readTextFile(word.slice(prefix.length))
          .replace(/\r?\n$/, '')
          .split(/\r?\n/),
        prefix,
      )
    } catch (error) {
      if (error instanceof TextEncodingError) throw new CommandError(error.message, undefined)
      throw new CommandError(`Could not read arguments from file '${word.slice(prefix.length)}'`, undefined)
    }
  })
}

function resolveSubcommand(names: readonly string[], word: string): string {
  if (names.includes(word)) return word
  const candidates = names.filter((name) => name.startsWith(word))
  if (candidates.length === 1) return candidates[0]!
  if (candidates.length > 1)
    throw new CommandError(`ambiguous command: ${word} could match ${candidates.toSorted().join(', ')}`, undefined)
  throw new CommandError(
    `invalid choice: '${word}' (choose from ${names.map((name) => `'${name}'`).join(', ')})`,
    undefined,
    { word, known: names },
  )
}

interface Level {
  /** The first non-option word. `rest` holds the words after it. */
  readonly word: string | undefined
  readonly rest: readonly string[]
  /** Deferred, because missing options are reported after all other errors. */
  readonly checkRequired: () => void
}

/** Parses the options of the tool or one subcommand, up to the first non-option word. */
function parseLevel(
  table: CommandTable,
  subcommand: string | undefined,
  words: readonly string[],
  values: Map<string, Value[]>,
): Level {
  const entries = subcommand === undefined ? table.arguments : table.subcommands![subcommand]!.arguments
  const known = [{ argument: helpArgument, group: undefined }, ...flatten(entries)]
  const used = new Map<Argument, ArgumentGroup | undefined>()
  for (const { argument } of known)
    if (argument.defaultsTo !== undefined) values.set(valueNameOf(argument), [argument.defaultsTo])
  const fail = (message: string, argument?: Argument): never => {
    throw new CommandError(
      argument === undefined ? message : `argument ${argument.flags.join('/')}: ${message}`,
      subcommand,
    )
  }
  let index = 0
  while (index < words.length && isFlag(words[index]!)) {
    const written = words[index]!
    const found = findFlag(
      known.map(({ argument }) => argument),
      written,
      subcommand,
    )
    index += 1
    const { argument } = found
    if (argument === helpArgument) throw new HelpRequested(subcommand)
    if (argument.answer !== undefined) throw new Exit(0, `${argument.answer}\n`, 'out')
    const { group } = known.find((entry) => entry.argument === argument)!
    const rival =
      group?.isExclusive === true
        ? [...used].find(([other, itsGroup]) => itsGroup === group && other !== argument)?.[0]
        : undefined
    if (rival !== undefined) fail(`not allowed with argument ${rival.flags.join('/')}`, argument)
    const texts = textsBehind(argument, found.embedded, words, index, fail)
    if (found.embedded === undefined) index += texts.length
    store(
      argument,
      texts.map((text) => convert(argument, text, fail)),
      values,
      used.has(argument),
    )
    used.set(argument, group)
  }
  const word = words[index]
  if (word !== undefined && (subcommand !== undefined || table.subcommands === undefined)) {
    fail(`unrecognized arguments: '${words.slice(index).join(' ')}'`)
  }
  return { word, rest: words.slice(index + 1), checkRequired: () => checkRequired(known, new Set(used.keys()), fail) }
}

function isFlag(word: string): boolean {
  return /^-+[^-]/.test(word) && !/^-\d+$/.test(word)
}

function findFlag(
  known: readonly Argument[],
  written: string,
  subcommand: string | undefined,
): { argument: Argument; embedded: string | undefined } {
  const equals = written.indexOf('=')
  const [flag, embedded] = equals < 0 ? [written, undefined] : [written.slice(0, equals), written.slice(equals + 1)]
  const exact = known.find(({ flags }) => flags.includes(flag))
  if (exact !== undefined) return { argument: exact, embedded }
  const flags = known.flatMap((argument) => argument.flags.map((name) => ({ name, argument })))
  const candidates = flags.filter(({ name }) => name.startsWith(flag))
  if (candidates.length === 1) return { argument: candidates[0]!.argument, embedded }
  if (candidates.length > 1)
    throw new CommandError(
      `ambiguous option: ${flag} could match ${candidates
        .map(({ name }) => name)
        .toSorted()
        .join(', ')}`,
      subcommand,
    )
  // A short option with an attached value, such as -tID.
  const short = /^-[^-]./.test(written)
    ? known.find((argument) => argument.flags.includes(written.slice(0, 2)))
    : undefined
  if (short !== undefined && short.takes !== 'flag') return { argument: short, embedded: written.slice(2) }
  throw new CommandError(`unrecognized arguments: '${written}'`, subcommand, {
    word: written,
    known: flags.map(({ name }) => name),
  })
}

function textsBehind(
  argument: Argument,
  embedded: string | undefined,
  words: readonly string[],
  index: number,
  fail: (message: string, argument: Argument) => never,
): string[] {
  if (argument.takes === 'flag')
    return embedded === undefined ? [] : fail(`ignore implicit argument '${embedded}'`, argument)
  if (embedded !== undefined) return [embedded]
  const free = words.slice(index)
  const end = free.findIndex((word) => isFlag(word) || word === '--')
  const available = end < 0 ? free : free.slice(0, end)
  if (argument.takes === 'many') return available.length > 0 ? available : fail('expected 1 argument(s)', argument)
  return available.length > 0 ? available.slice(0, 1) : fail('expected one argument', argument)
}

function convert(argument: Argument, text: string, fail: (message: string, argument: Argument) => never): Value {
  const type = argument.type ?? 'String'
  const value = argumentTypes[type](text)
  if (value === undefined) return fail(`could not convert '${text}' to ${type} (For input string: "${text}")`, argument)
  if (argument.choices?.includes(value as string | number) === false) {
    fail(`invalid choice: '${text}' (choose from {${argument.choices.join(',')}})`, argument)
  }
  return value
}

function store(argument: Argument, given: readonly Value[], values: Map<string, Value[]>, isRepeated: boolean): void {
  const name = valueNameOf(argument)
  if (argument.takes === 'flag') values.set(name, [true])
  else if (argument.takes === 'each' && isRepeated) values.get(name)!.push(...given)
  else values.set(name, [...given])
}

function checkRequired(
  known: readonly { argument: Argument; group: ArgumentGroup | undefined }[],
  used: ReadonlySet<Argument>,
  fail: (message: string) => never,
): void {
  const missing = known.findLast(({ argument }) => argument.required === true && !used.has(argument))
  if (missing !== undefined) fail(`argument ${missing.argument.flags.join('/')} is required`)
  const groups = new Set(
    known.map(({ group }) => group).filter((group) => group?.isExclusive === true && group.required === true),
  )
  const empty = [...groups].findLast((group) => !group!.arguments.some((argument) => used.has(argument)))
  if (empty !== undefined)
    fail(`one of the arguments ${empty.arguments.map(({ flags }) => `${flags.join('/')} `).join('')}is required`)
}
