import { ClientError } from '@kavka/client'
import { connectionOf, withClient } from '../../connection/with-client.ts'
import { exceptionText, messageOf } from '../../errors/java-exception.ts'
import { readOptions, requireOptions } from '../../options/option-checks.ts'
import { Exit } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import { cancelReassignment } from './cancel.ts'
import { executeReassignment } from './execute.ts'
import { generateReassignment } from './generate.ts'
import { listAllReassignments } from './list.ts'
import { reassignPartitionsOptions } from './options.ts'
import type { ReassignAction, ReassignOptions } from './reassign-action.ts'
import { verifyReassignment } from './verify.ts'

type OptionName = Extract<keyof typeof reassignPartitionsOptions, string>

interface ActionRow {
  readonly run: ReassignAction
  readonly requires: readonly OptionName[]
  readonly allows: readonly OptionName[]
}

/** The required and allowed options of each action. */
const actions = {
  generate: {
    run: generateReassignment,
    requires: ['topics-to-move-json-file', 'broker-list'],
    allows: ['bootstrap-server', 'command-config', 'disable-rack-aware'],
  },
  execute: {
    run: executeReassignment,
    requires: ['reassignment-json-file'],
    allows: [
      'additional',
      'bootstrap-server',
      'command-config',
      'throttle',
      'replica-alter-log-dirs-throttle',
      'timeout',
      'disallow-replication-factor-change',
    ],
  },
  verify: {
    run: verifyReassignment,
    requires: ['reassignment-json-file'],
    allows: ['bootstrap-server', 'command-config', 'preserve-throttles'],
  },
  cancel: {
    run: cancelReassignment,
    requires: ['reassignment-json-file'],
    allows: ['bootstrap-server', 'bootstrap-controller', 'command-config', 'preserve-throttles', 'timeout'],
  },
  list: {
    run: listAllReassignments,
    requires: [],
    allows: ['bootstrap-server', 'bootstrap-controller', 'command-config'],
  },
} as const satisfies Record<string, ActionRow>

/** `kafka-reassign-partitions`: moves replicas between brokers and log directories. */
export async function reassignPartitions(args: readonly string[], terminal: Terminal): Promise<number> {
  const options = readOptions(
    reassignPartitionsOptions,
    args,
    'This tool helps to move topic partitions between replicas.',
    'alone',
  )
  const run = actionOf(options)
  const connection = connectionOf(options, options.value('bootstrap-controller'))
  return withClient(connection, terminal, async (client) => {
    try {
      await run({ client, options, terminal })
      return 0
    } catch (error) {
      if (error instanceof Exit) throw error
      throw new Exit(1, `Error: ${error instanceof ClientError ? exceptionText(error) : messageOf(error)}\n`, 'out')
    }
  })
}

function actionOf(options: ReassignOptions): ReassignAction {
  const names = Object.keys(actions) as (keyof typeof actions)[]
  const given = names.filter((name) => options.has(name))
  if (given.length !== 1)
    options.refuse(`Command must include exactly one action: ${names.map((name) => `--${name}`).join(', ')}`)
  if (options.has('bootstrap-server') && options.has('bootstrap-controller')) {
    options.refuse("Please don't specify both --bootstrap-server and --bootstrap-controller")
  }
  if (!options.has('bootstrap-server') && !options.has('bootstrap-controller'))
    options.refuse('Please specify either --bootstrap-server or --bootstrap-controller')
  const [action] = given as [keyof typeof actions]
  const { run, requires, allows }: ActionRow = actions[action]
  requireOptions(options, ...requires)
  const stray = options.order.find((name) => name !== action && ![...requires, ...allows].includes(name as OptionName))
  if (stray !== undefined) options.refuse(`Option "[${stray}]" can't be used with action "[${action}]"`)
  return run
}
