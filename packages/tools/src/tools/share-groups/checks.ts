/** Validates the option combinations of `kafka-share-groups`. */
import { forbidWith, readOptions, requireOptions } from '../../options/option-checks.ts'
import type { ParsedOptions } from '../../options/parse-options.ts'
import { shareGroupsOptions } from './options.ts'

export type ShareGroupsOptions = ParsedOptions<typeof shareGroupsOptions>
type Name = Extract<keyof typeof shareGroupsOptions, string>

const ACTIONS: readonly Name[] = ['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets']
const SCENARIOS: readonly Name[] = ['to-offset', 'to-datetime', 'to-earliest', 'to-latest', 'to-current', 'from-file']

export function readShareGroupsOptions(args: readonly string[]): ShareGroupsOptions {
  const options = readOptions(
    shareGroupsOptions,
    args,
    'This tool helps to list, describe, delete and manage the offsets of share groups.',
    'alone',
  )
  requireOptions(options, 'bootstrap-server')
  if (options.has('describe')) checkDescribe(options)
  if (options.has('delete')) {
    if (!options.has('group') && !options.has('all-groups'))
      options.refuse('Option [delete] takes the options [group] or [all-groups].')
    if (options.has('group') && options.has('all-groups'))
      options.refuse('Option [delete] takes either [group] or [all-groups], not both.')
    if (options.has('topic')) options.refuse('Option [delete] does not take the options [topic] or [all-topics].')
  }
  if (options.has('delete-offsets') && !(options.has('group') && options.has('topic'))) {
    options.refuse('Option [delete-offsets] takes the following options: [group], [topic]')
  }
  if (options.has('reset-offsets')) checkReset(options)
  forbidWith(options, 'group', 'all-groups')
  forbidWith(options, 'group', 'list')
  forbidWith(options, 'topic', 'list', 'describe')
  if (ACTIONS.filter((action) => options.has(action)).length !== 1) {
    options.refuse(`Command must include exactly one action: ${ACTIONS.map((action) => `--${action}`).join(', ')}.`)
  }
  return options
}

function checkDescribe(options: ShareGroupsOptions): void {
  if (!options.has('group') && !options.has('all-groups'))
    options.refuse('Option [describe] takes one of these options: [all-groups], [group]')
  const views: readonly Name[] = ['members', 'offsets', 'state']
  if (views.filter((view) => options.has(view)).length > 1) {
    options.refuse(`Option [describe] takes at most one of these options: ${inBrackets(views)}`)
  }
  if (options.value('state') !== undefined) options.refuse('Option [describe] does not take a value for [state]')
}

function checkReset(options: ShareGroupsOptions): void {
  if (options.has('dry-run') && options.has('execute'))
    options.refuse('Option [reset-offsets] only accepts one of [execute] and [dry-run]')
  if (!options.has('dry-run') && !options.has('execute'))
    options.refuse('Option [reset-offsets] takes the option: [execute] or [dry-run]')
  if (!options.has('group')) options.refuse('Option [reset-offsets] takes the option: [group]')
  if (!options.has('topic') && !options.has('all-topics') && !options.has('from-file'))
    options.refuse('Option [reset-offsets] takes one of these options: [all-topics], [from-file], [topic]')
  forbidWith(options, 'topic', 'from-file')
  forbidWith(options, 'all-topics', 'from-file')
  if (SCENARIOS.every((scenario) => !options.has(scenario)))
    options.refuse(`Option [reset-offsets] takes one of these options: ${inBrackets(SCENARIOS.toSorted())}`)
  for (const scenario of SCENARIOS) forbidWith(options, scenario, ...SCENARIOS.filter((other) => other !== scenario))
}

function inBrackets(names: readonly Name[]): string {
  return names.map((name) => `[${name}]`).join(', ')
}
