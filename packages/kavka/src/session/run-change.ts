/** Runs a change of `@kavka/operations` as a command. */
import { applyChange, isDestructive, outdatedText, planChange } from '@kavka/operations'
import type { Change, ShownPlan } from '@kavka/operations'
import type { Command } from 'commander'
import { confirm, willPrompt } from '../output/confirm.ts'
import type { ConfirmOptions } from '../output/confirm.ts'
import { commandRefusalText, planText } from '../output/plan-text.ts'
import { UsageError } from '../usage-error.ts'
import { clientCommand } from './client-options.ts'
import type { ClientOptions } from './client-options.ts'
import { runAndPrint } from './session.ts'
import type { CommandResult } from './session.ts'

export interface ChangeOptions extends ClientOptions, ConfirmOptions {
  readonly dryRun?: true
}

/** Adds a command that changes the cluster. */
export function changeCommand(parent: Command, nameAndArguments: string, description: string): Command {
  return clientCommand(parent, nameAndArguments, description)
    .option('--dry-run', 'print the plan and change nothing')
    .option('-y, --yes', 'skip the confirmation prompt')
}

/** At a terminal, it shows a destructive plan and asks first. A dry run of a refused plan sets the exit code 1. */
export async function runChange<Input extends object, Evidence, Steps, Result, Client>(
  client: Client,
  options: ChangeOptions,
  change: Change<Input, Evidence, Steps, Result, Client>,
  input: Input,
  resultOf: (result: Result, plan: ShownPlan<Input, Steps>) => CommandResult | Promise<CommandResult>,
): Promise<CommandResult> {
  const isShown = options.dryRun === true || (options.embedding === undefined && willPrompt(options))
  const shown = isShown ? await planChange(client, change, input) : null
  if (shown !== null && options.dryRun === true) {
    if (shown.refusals.length > 0 && options.embedding === undefined) process.exitCode = 1
    return { json: shown, text: `${planText(shown)}Dry run: nothing was changed.\n` }
  }
  if (shown !== null && shown.refusals.length > 0) throw refusalOf(shown)
  if (shown !== null && isDestructive(shown)) await confirm(`${planText(shown)}Continue?`, options)
  const applied = await applyChange(client, change, { ...input, ...shown?.pinned }, shown?.id)
  if (applied.kind === 'applied') return resultOf(applied.result, applied.plan)
  throw applied.kind === 'refused' ? refusalOf(applied.plan) : new UsageError(`kavka: ${outdatedText(applied.plan)}`)
}

/** Connects, runs the change and prints its result. */
export function changeAndPrint<Input extends object, Evidence, Steps, Result>(
  options: ChangeOptions,
  change: Change<Input, Evidence, Steps, Result>,
  input: Input,
  resultOf: (result: Result, plan: ShownPlan<Input, Steps>) => CommandResult,
): Promise<void> {
  return runAndPrint(options, (client) => runChange(client, options, change, input, resultOf))
}

function refusalOf({ refusals }: Pick<ShownPlan, 'refusals'>): UsageError {
  return new UsageError(`kavka: ${refusals.map(commandRefusalText).join('\n')}`)
}
