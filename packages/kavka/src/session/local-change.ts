/** Runs a command that changes files on this host. Its plan has the same form as that of a change to a cluster. */
import { existsSync } from 'node:fs'
import { visibleText } from '@kavka/kernel'
import { planId } from '@kavka/operations'
import type { Effect, Refusal, ShownPlan } from '@kavka/operations'
import type { Command } from 'commander'
import { commandRefusalText, planText } from '../output/plan-text.ts'
import { jsonText, print } from '../output/print.ts'
import { UsageError } from '../usage-error.ts'

export interface LocalOptions {
  readonly dryRun?: true
  readonly json?: true
}

export interface FileStep {
  readonly action: 'create' | 'replace' | 'remove'
  readonly path: string
  /** Names the settings or credentials, and never their values. */
  readonly content: string
}

/** Preparing a change reads and checks everything, and writes nothing. */
export interface LocalChange<Result> {
  readonly files: readonly FileStep[]
  /** The effects other than those on files. */
  readonly effects?: readonly Effect[]
  readonly unknown?: readonly string[]
  readonly refusals?: readonly Refusal[]
  apply(): Result | Promise<Result>
}

const FILE_EFFECTS = {
  create: ['creates', 'Creates'],
  replace: ['changes', 'Rewrites'],
  remove: ['deletes', 'Removes'],
} as const

export function withPlanOptions(command: Command): Command {
  return command.option('--dry-run', 'print the plan and change nothing').option('--json', 'print the plan as JSON')
}

export function written(path: string, content: string): FileStep {
  return { action: existsSync(path) ? 'replace' : 'create', path, content }
}

export function removed(path: string, content: string): FileStep {
  return { action: 'remove', path, content }
}

/** A dry run reports a UsageError of `prepare` as a refusal. With `--json`, the text goes to standard error. */
export async function runLocalChange<Result>(
  options: LocalOptions,
  summary: string,
  prepare: () => LocalChange<Result> | Promise<LocalChange<Result>>,
  textOf: string | ((result: Result) => string) = String,
): Promise<void> {
  const printPlan = (plan: ShownPlan): Promise<boolean> =>
    print(options.json === true ? jsonText(plan) : `${planText(plan)}Dry run: nothing was changed.\n`)
  if (options.dryRun === true) {
    const plan = planOf(summary, await Promise.try(prepare).catch(refused))
    if (plan.refusals.length > 0) process.exitCode = 1
    await printPlan(plan)
    return
  }
  const change = await prepare()
  const plan = planOf(summary, change)
  if (plan.refusals.length > 0) throw new UsageError(`kavka: ${plan.refusals.map(commandRefusalText).join('\n')}`)
  const result = await change.apply()
  const text = typeof textOf === 'string' ? textOf : textOf(result)
  if (options.json === true) process.stderr.write(visibleText(text))
  await (options.json === true ? printPlan(plan) : print(text))
}

function refused(error: unknown): Omit<LocalChange<never>, 'apply'> {
  if (!(error instanceof UsageError)) throw error
  return { files: [], refusals: [{ code: 'INVALID_REQUEST', text: error.message.replace(/^kavka: /, '') }] }
}

function planOf(summary: string, change: Omit<LocalChange<unknown>, 'apply'>): ShownPlan {
  const { files: steps, effects = [], unknown = [], refusals = [] } = change
  const targets = steps.map(({ path, action }) => ({ type: 'file', name: path, id: action === 'create' ? '' : path }))
  const fileEffects = steps.map(({ action, path, content }): Effect => {
    const [kind, verb] = FILE_EFFECTS[action]
    return { kind, text: `${verb} ${path}: ${content}.` }
  })
  const plan = { summary, targets, effects: [...fileEffects, ...effects], unknown, refusals, steps }
  return { id: planId(plan), ...plan }
}
