/** Validates the option combinations of `kafka-consumer-groups`. */
import { checkResetMode, checkViews, requireGroups } from '../../groups/group-tool.ts'
import type { GroupContext } from '../../groups/group-tool.ts'
import { forbidEachOther, forbidWith, readOptions, requireOptions } from '../../options/option-checks.ts'
import type { ParsedOptions } from '../../options/parse-options.ts'
import type { Terminal } from '../../tool.ts'
import { consumerGroupsOptions } from './options.ts'

type ConsumerGroupsOptions = ParsedOptions<typeof consumerGroupsOptions>
export type Context = GroupContext<typeof consumerGroupsOptions>
type Name = Extract<keyof typeof consumerGroupsOptions, string>

const ACTIONS: readonly Name[] = ['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets', 'validate-regex']
const SCENARIOS: readonly Name[] = [
  'to-offset',
  'to-datetime',
  'by-duration',
  'to-earliest',
  'to-latest',
  'to-current',
  'shift-by',
  'from-file',
]
const GROUP_OPTIONS = ['group', 'all-groups']
const NO_ACTION_WARNING =
  'WARN: No action will be performed as the --execute option is missing. In version 5.0, this command will require either --dry-run or ' +
  '--execute to be specified. You should add the --dry-run option explicitly if you are scripting this command and want to keep the ' +
  'current default behavior without prompting.\n'
const PURPOSE =
  'This tool helps to list all consumer groups, describe a consumer group, delete consumer group info, or reset consumer group offsets.'

export function readConsumerGroupsOptions(args: readonly string[], terminal: Terminal): ConsumerGroupsOptions {
  const options = readOptions(consumerGroupsOptions, args, PURPOSE)
  if (!options.has('validate-regex')) requireOptions(options, 'bootstrap-server')
  if (options.has('describe')) {
    requireGroups(options, 'describe', GROUP_OPTIONS)
    checkViews(options)
  }
  if (options.has('delete')) {
    requireGroups(options, 'delete', GROUP_OPTIONS)
    if (options.has('topic'))
      options.refuse('The consumer does not support topic-specific offset deletion from a consumer group.')
  }
  if (options.has('delete-offsets') && !(options.has('group') && options.has('topic'))) {
    options.refuse('Option [delete-offsets] takes the following options: [group], [topic]')
  }
  if (options.has('reset-offsets')) {
    checkResetMode(options, () => terminal.err(NO_ACTION_WARNING))
    requireGroups(options, 'reset-offsets', GROUP_OPTIONS)
    forbidEachOther(options, SCENARIOS)
  }
  forbidWith(options, 'group', 'all-groups', 'list')
  forbidWith(options, 'topic', 'list', 'describe')
  if (options.countOf(...ACTIONS) !== 1) {
    options.refuse(`Command must include exactly one action: ${ACTIONS.map((action) => `--${action}`).join(', ')}`)
  }
  return options
}
