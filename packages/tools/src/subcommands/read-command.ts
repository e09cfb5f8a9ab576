import { similarNames } from '@kavka/kernel'
import { warnOfDeprecatedName } from '../options/option-checks.ts'
import { justify } from '../text/justify.ts'
import { Exit } from '../tool.ts'
import type { Terminal } from '../tool.ts'
import { formatCommandHelp, formatUsage } from './command-help.ts'
import type { CommandTable } from './command-table.ts'
import { CommandError, HelpRequested, parseCommand } from './parse-command.ts'
import type { ParsedCommand } from './parse-command.ts'

/** Parses the command line of a tool with subcommands. An error or `--help` exits with Kafka's output. */
export function readCommand(
  table: CommandTable,
  args: readonly string[],
  terminal: Terminal,
  helpExitCode = 0,
): ParsedCommand {
  const width = formatWidth(terminal)
  try {
    return parseCommand(table, args)
  } catch (error) {
    if (error instanceof HelpRequested)
      throw new Exit(helpExitCode, formatCommandHelp(table, error.subcommand, width), 'out')
    if (error instanceof CommandError) throw new Exit(1, formatUsageError(table, error, width))
    throw error
  }
}

/** Like `readCommand`, for the tools that print their help when called without arguments. */
export function readCommandOrHelp(table: CommandTable, args: readonly string[], terminal: Terminal): ParsedCommand {
  if (args.length === 0) throw new Exit(0, formatCommandHelp(table, undefined, formatWidth(terminal)), 'out')
  return readCommand(table, args, terminal, 1)
}

/** Exits with a usage error for an invalid combination of arguments. */
export function refuseCommand(table: CommandTable, message: string, terminal: Terminal): never {
  throw new Exit(1, formatUsageError(table, new CommandError(message, undefined), formatWidth(terminal)))
}

function formatUsageError(
  table: CommandTable,
  { message, subcommand, misspelled }: CommandError,
  width: number,
): string {
  const similar = misspelled === undefined ? [] : similarNames(misspelled.word, misspelled.known)
  const suggestion = similar.length === 0 ? '' : `\nDid you mean:\n${similar.map((name) => `\t${name}\n`).join('')}`
  return `${formatUsage(table, subcommand, width)}${justify(`${table.program}: error: ${message}\n`, width, 0, '')}${suggestion}`
}

function formatWidth({ environment, columns }: Terminal): number {
  const width = (environment['COLUMNS'] === undefined ? (columns ?? 0) : Number(environment['COLUMNS'])) - 5
  return width > 0 ? width : 75
}

/** Returns the file of `--command-config`, or of the deprecated option `formerName`. */
export function configFileOf(table: CommandTable, command: ParsedCommand, formerName: string, terminal: Terminal) {
  const [formerFile, file] = [command.text(formerName), command.text('command_config')]
  if (formerFile === undefined) return file
  if (file !== undefined)
    refuseCommand(table, `Options --${formerName} and --command-config are mutually exclusive.`, terminal)
  warnOfDeprecatedName(terminal, formerName, 'command-config')
  return formerFile
}
