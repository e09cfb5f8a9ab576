/**
 * A tool's options, keyed by long name without dashes and declared with `flag`, `text`, `integer` and so on.
 * Descriptions are part of Kafka's interface and match it exactly.
 */
export type OptionTable = Readonly<Record<string, OptionSpec<unknown, unknown>>>

/** An option with an argument of type `Value`. `Missing` is the type of its value when it is absent. */
export interface OptionSpec<Value, Missing = undefined> {
  readonly about: string
  /** Absent for options without an argument. */
  readonly argument?: ArgumentSpec<Value>
  /** Help and version options work even if a required option is missing. */
  readonly forHelp?: true
  /** The option is allowed only together with one of these. */
  readonly onlyWith?: readonly string[]
  /** Exists only for type inference. */
  readonly missing?: Missing
}

export interface ArgumentSpec<Value> {
  /** The Java type name shown in the help. */
  readonly type: string
  /** Throws or returns undefined if the text is invalid. */
  readonly parse: (text: string) => Value | undefined
  readonly notes: ArgumentNotes<Value>
}

export interface ArgumentNotes<Value> {
  /** The argument's name in the help. */
  readonly called?: string
  readonly defaultsTo?: Value | readonly Value[]
  /** The argument may be omitted. */
  readonly optional?: true
  /** The option is required. The help marks it with an asterisk. */
  readonly required?: true
  /** The separator for several values in one argument. */
  readonly separatedBy?: string
  readonly onlyWith?: readonly string[]
}

type MissingOf<Notes> = Notes extends { readonly defaultsTo: unknown } ? never : undefined

/** An option without an argument. */
export function flag(about: string, notes: { readonly onlyWith?: readonly string[] } = {}): OptionSpec<never> {
  return { about, ...notes }
}

/** Returns a function that declares options of one type. */
export function argumentOf<Value>(type: string, parse: (text: string) => Value | undefined) {
  return <const Notes extends ArgumentNotes<Value>>(
    about: string,
    notes?: Notes,
  ): OptionSpec<Value, MissingOf<Notes>> => ({
    about,
    argument: { type, parse, notes: notes ?? {} },
    ...(notes?.onlyWith && { onlyWith: notes.onlyWith }),
  })
}

export const text = argumentOf('String', (value) => value)
export const integer = argumentOf('Integer', (value) => wholeNumber(value, 2 ** 31))
export const long = argumentOf('Long', wholeNumber)

/** Parses an integer as Java does: an optional sign and digits, within the type's range. */
export function wholeNumber(value: string, end = Infinity): number | undefined {
  const parsed = /^[-+]?\d+$/.test(value) ? Number(value) : Number.NaN
  return Number.isSafeInteger(parsed) && parsed >= -end && parsed < end ? parsed : undefined
}

/** The options that every Kafka tool has. */
export const helpOptions = {
  help: { about: 'Print usage information.', forHelp: true },
  version: { about: 'Display Kafka version.', forHelp: true },
} as const satisfies OptionTable
