import { flag, helpOptions, long, text } from '../../options/option-table.ts'
import { resetScenarios } from '../consumer-groups/reset/scenarios.ts'

/** The options of `kafka-share-groups`. */
export const shareGroupsOptions = {
  ...helpOptions,
  'bootstrap-server': text('REQUIRED: The server(s) to connect to.', { called: 'server to connect to' }),
  group: text('The share group id.', { called: 'group id' }),
  topic: text(
    'The topic whose offset information should be deleted or reset. When resetting offsets, partitions can be specified using this format: `topic:0,1,2`, where 0,1,2 are the partitions to be included.',
    { called: 'topic' },
  ),
  'all-topics': flag('Apply to all topics. Supported operation: reset-offsets.'),
  list: flag('List all share groups.'),
  describe: flag('Describe share group, members and offset information.'),
  'all-groups': flag('Apply to all share groups.'),
  delete: flag('Delete share group.'),
  'delete-offsets': flag('Delete offsets of share group. Supports one share group at a time, and multiple topics.'),
  timeout: long(
    'The timeout that can be set for some use cases. For example, it can be used when describing the group to specify the maximum amount of time in milliseconds to wait before the group stabilizes.',
    { called: 'timeout (ms)', defaultsTo: 30000 },
  ),
  'command-config': text('Property file containing configs to be passed to Admin Client.', {
    called: 'command config property file',
  }),
  'reset-offsets': flag(
    'Reset offsets of share group. Supports one share group at a time, and instances must be inactive.\nHas 2 execution options: --dry-run to plan which offsets to reset, and --execute to reset the offsets.\nAdditionally, the --export option can be used to generate the offsets in CSV format for export to a file.\nYou must choose one of the following reset specifications: --to-datetime, --to-earliest, --to-latest, --from-file, --to-current, --to-offset.\nTo define the scope, use --all-topics or --topic. The scope must be specified unless you use --from-file.\nFails if neither --dry-run nor --execute is specified.',
  ),
  'from-file': resetScenarios['from-file'],
  'to-current': resetScenarios['to-current'],
  'to-offset': resetScenarios['to-offset'],
  'to-datetime': resetScenarios['to-datetime'],
  'to-earliest': resetScenarios['to-earliest'],
  'to-latest': resetScenarios['to-latest'],
  'dry-run': flag(
    'Output offset reset information without executing the operation. Supported operation: reset-offsets.',
  ),
  execute: flag('Execute the offset reset operation. Supported operation: reset-offsets.'),
  export: flag(
    'Generate offset reset information in CSV format for export to a file. Supported operation: reset-offsets.',
  ),
  members: flag('Describe members of the group. This option may be used with the --describe option only.', {
    onlyWith: ['describe'],
  }),
  offsets: flag(
    'Describe the group and list all topic partitions in the group along with their offset information. This is the default sub-action and may be used with the --describe option only.',
    { onlyWith: ['describe'] },
  ),
  state: text(
    'When specified with --describe, it displays the state of the group.\nWhen specified with --list, it displays the state of all groups. It can also be used to list groups with specific states. Valid values are Empty, Stable and Dead.',
    { optional: true, onlyWith: ['describe', 'list'] },
  ),
  verbose: flag(
    'Provide additional information, if any, when describing the group. This option may be used with the --describe option only.',
    { onlyWith: ['describe'] },
  ),
}
