/** The course and the option checks that the tools for consumer, share and streams groups have in common. */
import type { KafkaClient } from '@kavka/client'
import { clientProperties, connectionOf, useClient } from '../connection/with-client.ts'
import type { ConnectionOptions } from '../connection/with-client.ts'
import { inBrackets } from '../options/option-checks.ts'
import type { OptionSpec, OptionTable } from '../options/option-table.ts'
import type { ParsedOptions } from '../options/parse-options.ts'
import { Exit } from '../tool.ts'
import type { Terminal } from '../tool.ts'

export type GroupOptions = ConnectionOptions &
  Record<'group' | 'state', OptionSpec<string>> &
  Record<'all-groups' | 'dry-run' | 'execute' | 'export', OptionSpec<never>> & {
    readonly timeout: OptionSpec<number, never>
  }

export interface GroupContext<Table extends OptionTable = GroupOptions> {
  readonly client: KafkaClient
  readonly options: ParsedOptions<Table>
  readonly terminal: Terminal
  readonly timeoutMs: number
}

/** An argument that turns out to be invalid when it is used. The tool prints its help. */
export class IllegalArgument extends Error {}

/** Runs the first action whose option is given. `report` prints its error and returns the exit code. */
export async function runAction<Table extends OptionTable>(
  options: ParsedOptions<Table> & ParsedOptions<GroupOptions>,
  terminal: Terminal,
  actions: { readonly [Name in keyof Table]?: (context: GroupContext<Table>) => Promise<void> },
  report: (error: unknown) => number,
): Promise<number> {
  const shared: ParsedOptions<GroupOptions> = options
  const action = actions[Object.keys(actions).find((name) => options.has(name as never))!]!
  try {
    await useClient(clientProperties(connectionOf(shared)), terminal, (client) =>
      action({ client, options, terminal, timeoutMs: shared.value('timeout') }),
    )
    return 0
  } catch (error) {
    if (error instanceof Exit) throw error
    if (error instanceof IllegalArgument) options.refuse(error.message)
    return report(error)
  }
}

/** Prints to standard output, as Kafka's tools do. */
export function printError(terminal: Terminal, message: string): void {
  terminal.out(`\nError: ${message}\n`)
}

/** `names` are in the order of the tool's message. */
export function requireGroups(options: ParsedOptions<GroupOptions>, action: string, names = ['all-groups', 'group']) {
  if (options.countOf('group', 'all-groups') === 0)
    options.refuse(`Option [${action}] takes one of these options: ${inBrackets(names)}`)
}

export function checkViews(options: ParsedOptions<GroupOptions>, views = ['members', 'offsets', 'state']): void {
  if (options.countOf(...(views as never[])) > 1)
    options.refuse(`Option [describe] takes at most one of these options: ${inBrackets(views)}`)
  if (options.value('state') !== undefined) options.refuse('Option [describe] does not take a value for [state]')
}

/** Without `warn`, one of `--dry-run` and `--execute` is required. */
export function checkResetMode(options: ParsedOptions<GroupOptions>, warn?: () => void): void {
  const modes = options.countOf('dry-run', 'execute')
  if (modes === 2) options.refuse('Option [reset-offsets] only accepts one of [execute] and [dry-run]')
  if (modes > 0) return
  if (warn === undefined) options.refuse('Option [reset-offsets] takes the option: [execute] or [dry-run]')
  warn()
}
