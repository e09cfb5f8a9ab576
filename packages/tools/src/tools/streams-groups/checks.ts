/** Validates the option combinations of `kafka-streams-groups`. */
import { checkResetMode, checkViews, requireGroups } from '../../groups/group-tool.ts'
import type { GroupContext } from '../../groups/group-tool.ts'
import { forbidEachOther, forbidWith, readOptions, requireOptions } from '../../options/option-checks.ts'
import type { ParsedOptions } from '../../options/parse-options.ts'
import { resetScenarios } from '../consumer-groups/reset/scenarios.ts'
import { streamsGroupsOptions } from './options.ts'

type StreamsGroupsOptions = ParsedOptions<typeof streamsGroupsOptions>
export type Context = GroupContext<typeof streamsGroupsOptions>
type Name = Extract<keyof typeof streamsGroupsOptions, string>

const ACTIONS: readonly Name[] = ['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets']
const SCENARIOS = Object.keys(resetScenarios) as readonly (keyof typeof resetScenarios)[]

export function readStreamsGroupsOptions(args: readonly string[]): StreamsGroupsOptions {
  const options = readOptions(
    streamsGroupsOptions,
    args,
    'This tool helps to list, describe, delete and manage the offsets of streams groups.',
    'alone',
  )
  requireOptions(options, 'bootstrap-server')
  if (options.has('describe')) {
    requireGroups(options, 'describe')
    checkViews(options, ['members', 'offsets', 'state', 'topology'])
  }
  if (options.has('delete')) {
    requireGroups(options, 'delete')
    if (options.has('input-topic') || options.has('all-input-topics')) {
      options.refuse('Kafka Streams does not support topic-specific offset deletion from a streams group.')
    }
  }
  if (options.has('delete-offsets')) checkDeleteOffsets(options)
  if (options.has('reset-offsets')) checkReset(options)
  else if (options.has('dry-run') || options.has('execute'))
    options.refuse('Only Option [reset-offsets] accepts [execute] or [dry-run]')
  forbidWith(options, 'list', 'members', 'offsets')
  forbidWith(options, 'group', 'all-groups', 'list')
  if (options.countOf(...ACTIONS) !== 1) {
    options.refuse(
      'Command must include exactly one action: --list, --describe, --delete, --reset-offsets, or --delete-offsets.',
    )
  }
  return options
}

function checkDeleteOffsets(options: StreamsGroupsOptions): void {
  if (!options.has('group') || !(options.has('input-topic') || options.has('all-input-topics'))) {
    options.refuse(
      'Option [delete-offsets] takes the [group] and one of these options: [all-input-topics], [input-topic]',
    )
  }
  const groups = options.values('group')
  if (groups.length > 1)
    options.refuse(`Option [delete-offsets] supports only one [group] at a time, but found: [${groups.join(', ')}]`)
}

function checkReset(options: StreamsGroupsOptions): void {
  checkResetMode(options)
  requireGroups(options, 'reset-offsets')
  forbidEachOther(options, SCENARIOS)
  for (const topics of ['delete-all-internal-topics', 'delete-internal-topic'] as const) {
    if (options.has(topics) && !options.has('execute'))
      options.refuse(`Option [${topics}] takes [execute] when [reset-offsets] is used.`)
  }
}
