import { Option } from 'commander'
import type { Command, CommandOptions } from 'commander'
import type { KafkaClient } from '@kavka/client'
import { parseDuration } from '../units.ts'
import { UsageError } from '../usage-error.ts'

/** The options of every command that connects to a cluster. */
export interface ClientOptions {
  readonly brokers?: string
  readonly profile?: string
  readonly commandConfig?: string
  readonly property?: readonly string[]
  readonly json?: true
  /** Set only on commands of `watchableCommand`, as is `interval`, in milliseconds. */
  readonly watch?: true
  readonly interval?: number
  /** Set by a program that runs the command with its own client and takes the result instead of printing it. */
  readonly embedding?: { readonly client: KafkaClient; done(json: unknown): void }
}

/** Adds a command that connects to a cluster, with the connection options. */
export function clientCommand(
  parent: Command,
  nameAndArguments: string,
  description: string,
  options: CommandOptions = {},
): Command {
  const command = parent.command(nameAndArguments, options).description(description)
  return addBootstrapServerAlias(command)
    .option(
      '-b, --brokers <addresses>',
      'bootstrap servers, as host[:port],… (default: KAVKA_BROKERS, the current profile, or 127.0.0.1:9092)',
    )
    .option('--profile <name>', 'use the addresses and properties of this profile')
    .option('--command-config <file>', 'Kafka client properties file, such as the one written by `kavka secure`')
    .option(
      '-X, --property <key=value>',
      'set a Kafka client property, such as request.timeout.ms; may be repeated',
      appended,
    )
    .option('--json', 'print JSON instead of a table')
}

/** Adds a read-only command that `runAndPrint` can repeat. */
export function watchableCommand(parent: Command, nameAndArguments: string, description: string): Command {
  return clientCommand(parent, nameAndArguments, description)
    .option('-w, --watch', 'refresh the output until Ctrl-C')
    .addOption(
      new Option('--interval <duration>', 'time between refreshes; implies --watch (default: 2s)')
        .argParser(parseInterval)
        .implies({ watch: true }),
    )
}

function parseInterval(text: string): number {
  const intervalMs = parseDuration(text, '--interval')
  if (intervalMs < 100 || intervalMs > 86_400_000)
    throw new UsageError(`kavka: --interval must be between 100ms and 1d, not '${text}'`)
  return intervalMs
}

/** Accepts Kafka's `--bootstrap-server` as a hidden alias of `--brokers`. */
function addBootstrapServerAlias(command: Command): Command {
  return command
    .addOption(command.createOption('--bootstrap-server <addresses>').hideHelp())
    .on('option:bootstrap-server', (addresses: string) => command.setOptionValue('brokers', addresses))
}

/** For options that may be repeated. */
export function appended(one: string, before: readonly string[] = []): readonly string[] {
  return [...before, one]
}

/** For `--partition`, which may be repeated. */
export function appendedPartition(one: string, before: readonly number[] = []): readonly number[] {
  return [...before, wholeNumber('--partition')(one)]
}

/** Parses `key=value` pairs into an object. `what` names the option in error messages. */
export function pairsOf(texts: readonly string[] | undefined, what: string): Record<string, string> {
  return Object.fromEntries(
    (texts ?? []).map((text) => {
      const at = text.indexOf('=')
      if (at < 1) throw new UsageError(`kavka: ${what} ${text} must have the form key=value`)
      return [text.slice(0, at).trim(), text.slice(at + 1).trim()]
    }),
  )
}

/** Returns a commander parser for an integer of at least `min`. */
export function wholeNumber(what: string, min = 0): (text: string) => number {
  return (text) => {
    const number = Number(text)
    if (!/^\d+$/.test(text) || !Number.isSafeInteger(number) || number < min) {
      throw new UsageError(
        `kavka: ${what} must be a whole number${min > 0 ? ` of at least ${min}` : ''}, not '${text}'`,
      )
    }
    return number
  }
}
