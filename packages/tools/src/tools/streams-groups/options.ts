import { flag, helpOptions, long, text } from '../../options/option-table.ts'
import { resetScenarios } from '../consumer-groups/reset/scenarios.ts'

/** The options of `kafka-streams-groups`. */
export const streamsGroupsOptions = {
  ...helpOptions,
  'bootstrap-server': text('REQUIRED: The server(s) to connect to.', { called: 'server to connect to' }),
  group: text('The streams group id.', { called: 'group id' }),
  'input-topic': text(
    'The input topic whose committed offset should be deleted or reset. In --reset-offsets case, partitions can be specified using this format: `topic:0,1,2`, where 0,1,2 are the partitions to be included. Multiple input topics can be specified. Supported operations: delete-offsets, reset-offsets.',
    { called: 'topic' },
  ),
  'all-input-topics': flag(
    'Consider all input topics used in the topology of the group. Supported operations: delete-offsets, reset-offsets.',
  ),
  list: flag('List all streams groups.'),
  describe: flag('Describe streams group and list offset lag related to given group.'),
  'all-groups': flag('Apply to all streams groups.'),
  delete: flag('Delete topic partition offsets and ownership information for one or more streams groups.'),
  'delete-offsets': flag('Delete offsets of streams group. Supports one streams group at a time, and multiple topics.'),
  timeout: long(
    'The timeout that can be set for some use cases. For example, it can be used when describing the group to specify the maximum amount of time in milliseconds to wait before the group stabilizes.',
    { called: 'timeout (ms)', defaultsTo: 30000 },
  ),
  'command-config': text('Property file containing configs to be passed to Admin Client.', {
    called: 'command config property file',
  }),
  state: text(
    'When specified with --list, it displays the state of all groups. It can also be used to list groups with specific states. Valid values are Empty, NotReady, Stable, Assigning, Reconciling, and Dead.',
    { optional: true, onlyWith: ['list', 'describe'] },
  ),
  members: flag('Describe members of the group. This option may be used with the --describe option only.', {
    onlyWith: ['describe'],
  }),
  offsets: flag(
    'Describe the group and list all topic partitions in the group along with their offset information.This is the default sub-action and may be used with the --describe option only.',
    { onlyWith: ['describe'] },
  ),
  topology: flag(
    "Describe the topology of the streams group, as recorded by the broker's topology description plugin. This option may be used with the '--describe' option only.",
    { onlyWith: ['describe'] },
  ),
  'reset-offsets': flag(
    'Reset offsets of streams group. The instances should be inactive.\nHas 2 execution options: --dry-run to plan which offsets to reset, and --execute to update the offsets.\nIf you use --execute, all internal topics linked to the group will also be deleted.\nAdditionally, the --export option can be used to generate the offsets in CSV format for export to a file.\nYou must choose one of the following reset specifications: --to-datetime, --by-duration, --to-earliest, --to-latest, --shift-by, --from-file, --to-current, --to-offset.\nTo define the scope, use --all-input-topics or --input-topic. The scope must be specified unless you use --from-file.\nFails if neither --dry-run nor --execute is specified.',
  ),
  ...resetScenarios,
  'by-duration': text("Reset offsets by duration from current timestamp. Format: 'PnDTnHnMnS'", { called: 'duration' }),
  'delete-internal-topic': text(
    'Delete specified internal topic of the streams group. Supported operation: reset-offsets.This option is applicable only when --execute is used.',
  ),
  'delete-all-internal-topics': flag(
    'Delete all internal topics linked to the streams group. Supported operations: reset-offsets, delete.With reset-offsets, this option is applicable only when --execute is used.',
  ),
  verbose: flag(
    'Use with --describe --state to show group epoch and target assignment epoch.\nUse with --describe --members to show for each member the member epoch, target assignment epoch, current assignment, target assignment, and whether member is still using the classic rebalance protocol.\nUse with --describe --offsets and --describe to show leader epochs for each partition.',
    { onlyWith: ['describe'] },
  ),
  'dry-run': flag('Only show results without executing changes on streams group. Supported operation: reset-offsets.'),
  execute: flag('Execute the offset reset operation. Supported operation: reset-offsets.'),
  export: flag(
    'Generate offset reset information in CSV format for export to a file. Supported operation: reset-offsets.',
  ),
}
