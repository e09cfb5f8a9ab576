import { forbidWith, requireOptions } from '../../options/option-checks.ts'
import { Exit } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import type { TopicsOptions } from './topics-action.ts'

const actions = ['create', 'list', 'alter', 'describe', 'delete'] as const
export const reports = [
  'under-replicated-partitions',
  'under-min-isr-partitions',
  'at-min-isr-partitions',
  'unavailable-partitions',
] as const
const KAFKA_CONFIGS_HINT = ' (To alter topic configurations, the kafka-configs tool can be used.)'

/** Rejects invalid option combinations, with Kafka's messages and in Kafka's order. */
export function checkTopicsOptions(options: TopicsOptions, terminal: Terminal): void {
  if (actions.filter((name) => options.has(name)).length !== 1) {
    options.refuse('Command must include exactly one action: --list, --describe, --create, --alter or --delete')
  }
  if (options.has('delete-config')) {
    terminal.err(
      'delete-config option is no longer supported and deprecated since version 4.0. The config will be fully removed in future releases.\n',
    )
  }
  checkRequired(options, terminal)
  const onlyWith = (name: Parameters<TopicsOptions['has']>[0], ...allowed: (typeof actions)[number][]) =>
    forbidWith(options, name, ...actions.filter((action) => !allowed.includes(action)))
  onlyWith('config', 'alter', 'create')
  onlyWith('partitions', 'alter', 'create')
  onlyWith('replication-factor', 'create')
  onlyWith('replica-assignment', 'alter', 'create')
  if (options.has('create')) forbidWith(options, 'replica-assignment', 'partitions', 'replication-factor')
  for (const report of reports) {
    onlyWith(report, 'describe')
    forbidWith(options, report, 'topics-with-overrides')
  }
  onlyWith('topics-with-overrides', 'describe')
  forbidWith(options, 'topics-with-overrides', ...reports)
  onlyWith('if-exists', 'alter', 'delete', 'describe')
  onlyWith('if-not-exists', 'create')
  onlyWith('exclude-internal', 'list', 'describe')
}

function checkRequired(options: TopicsOptions, terminal: Terminal): void {
  if (!options.has('bootstrap-server')) throw new Exit(1, '--bootstrap-server must be specified\n')
  if (options.has('describe') && options.has('if-exists')) {
    if (!options.has('topic') && !options.has('topic-id'))
      options.refuse('--topic or --topic-id is required to describe a topic')
    if (options.has('topic') && options.has('topic-id')) {
      terminal.out(
        'Only topic id will be used when both --topic and --topic-id are specified and topicId is not Uuid.ZERO_UUID\n',
      )
    }
  }
  if (!options.has('list') && !options.has('describe')) requireOptions(options, 'topic')
  if (options.has('alter')) {
    if (options.has('config'))
      options.refuse(
        `Option combination "[[bootstrap-server], [config]]" can't be used with option "[alter]"${KAFKA_CONFIGS_HINT}`,
      )
    requireOptions(options, 'partitions')
  }
}
