/** Validates the option combinations of `kafka-share-groups`. */
import { checkResetMode, checkViews, requireGroups } from '../../groups/group-tool.ts'
import type { GroupContext } from '../../groups/group-tool.ts'
import { forbidEachOther, forbidWith, inBrackets, readOptions, requireOptions } from '../../options/option-checks.ts'
import type { ParsedOptions } from '../../options/parse-options.ts'
import { shareGroupsOptions } from './options.ts'

type ShareGroupsOptions = ParsedOptions<typeof shareGroupsOptions>
export type Context = GroupContext<typeof shareGroupsOptions>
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
  if (options.has('describe')) {
    requireGroups(options, 'describe')
    checkViews(options)
  }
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
  forbidWith(options, 'group', 'all-groups', 'list')
  forbidWith(options, 'topic', 'list', 'describe')
  if (options.countOf(...ACTIONS) !== 1) {
    options.refuse(`Command must include exactly one action: ${ACTIONS.map((action) => `--${action}`).join(', ')}.`)
  }
  return options
}

function checkReset(options: ShareGroupsOptions): void {
  checkResetMode(options)
  if (!options.has('group')) options.refuse('Option [reset-offsets] takes the option: [group]')
  if (!options.has('topic') && !options.has('all-topics') && !options.has('from-file'))
    options.refuse('Option [reset-offsets] takes one of these options: [all-topics], [from-file], [topic]')
  forbidWith(options, 'topic', 'from-file')
  forbidWith(options, 'all-topics', 'from-file')
  if (options.countOf(...SCENARIOS) === 0)
    options.refuse(`Option [reset-offsets] takes one of these options: ${inBrackets(SCENARIOS.toSorted())}`)
  forbidEachOther(options, SCENARIOS)
}
