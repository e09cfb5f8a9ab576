import { wholeNumber } from '../options/option-table.ts'

/**
 * The declaration of a tool with subcommands, modelled on argparse4j, which Kafka uses for these tools. The texts are
 * part of Kafka's interface.
 */
export interface CommandTable {
  /** The program name in messages. */
  readonly program: string
  readonly about?: string
  readonly arguments: readonly (Argument | ArgumentGroup)[]
  readonly subcommands?: Readonly<Record<string, Subcommand>>
  /** A custom heading for the subcommand list, and a custom placeholder in the usage line. */
  readonly subcommandsTitle?: string
  readonly subcommandsCalled?: string
  /** An argument with this prefix is replaced by the lines of the named file. */
  readonly filePrefix?: string
  /** Omits default values from the help. */
  readonly hidesDefaults?: true
}

export interface Subcommand {
  /** The summary in the tool's help. */
  readonly help: string
  /** The description at the top of the subcommand's own help. */
  readonly about?: string
  readonly arguments: readonly (Argument | ArgumentGroup)[]
}

export interface Argument {
  /** Flags including dashes. The first long flag names the value, with `-` replaced by `_`. */
  readonly flags: readonly string[]
  readonly help?: string
  readonly called?: string
  /**
   * `flag` takes no argument. `each` takes one argument and may be repeated. `many` takes all words up to the next
   * flag.
   */
  readonly takes?: 'one' | 'flag' | 'each' | 'many'
  readonly type?: keyof typeof argumentTypes
  readonly choices?: readonly (string | number)[]
  readonly defaultsTo?: string | number | boolean
  readonly required?: true
  /** If set, the tool prints this text and exits as soon as it parses the argument. */
  readonly answer?: string
}

export interface ArgumentGroup {
  readonly arguments: readonly Argument[]
  /** A group with a title or description gets its own section in the help. */
  readonly title?: string
  readonly about?: string
  /** The arguments are mutually exclusive. */
  readonly isExclusive?: true
  readonly required?: true
}

/** Parsers by Java type name. Each returns undefined for invalid text. */
export const argumentTypes = {
  String: (value: string) => value,
  Integer: (value: string) => wholeNumber(value, 2 ** 31),
  Short: (value: string) => wholeNumber(value, 2 ** 15),
  Long: (value: string) => wholeNumber(value),
  Double: (value: string) => (/^[-+]?(\d+\.?\d*|\.\d+)([eE][-+]?\d+)?$/.test(value.trim()) ? Number(value) : undefined),
  Boolean: (value: string) => value.toLowerCase() === 'true',
} as const

export const helpArgument: Argument = {
  flags: ['-h', '--help'],
  help: 'show this help message and exit',
  takes: 'flag',
}

export interface GroupedArgument {
  readonly argument: Argument
  readonly group: ArgumentGroup | undefined
}

/** Returns all arguments with their groups, in declaration order. */
export function flatten(entries: readonly (Argument | ArgumentGroup)[]): GroupedArgument[] {
  return entries.flatMap((entry): GroupedArgument[] =>
    'flags' in entry
      ? [{ argument: entry, group: undefined }]
      : entry.arguments.map((argument) => ({ argument, group: entry })),
  )
}

export function valueNameOf({ flags }: Argument): string {
  return (flags.find((flag) => flag.startsWith('--')) ?? flags[0]!).replace(/^-+/, '').replaceAll('-', '_')
}
