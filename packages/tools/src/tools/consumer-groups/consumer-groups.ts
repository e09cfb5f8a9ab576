import { BrokerError } from '@kavka/client'
import { exceptionText, messageOf } from '../../errors/java-exception.ts'
import { printError, runAction } from '../../groups/group-tool.ts'
import type { Terminal } from '../../tool.ts'
import { readConsumerGroupsOptions } from './checks.ts'
import { deleteGroups, deleteOffsets } from './deletions.ts'
import { describeMembers, describeOffsets, describeStates } from './describe.ts'
import { listConsumerGroups } from './list-groups.ts'
import { resetOffsets } from './reset/reset-offsets.ts'

/** Maps JavaScript's regular expression errors to Kafka's messages. */
const REASONS: Readonly<Record<string, string>> = {
  'Unterminated group': 'missing closing )',
  "Unmatched ')'": 'unexpected )',
  'Unterminated character class': 'missing closing ]',
  'Nothing to repeat': 'missing argument to repetition operator',
  '\\ at end of pattern': 'trailing backslash at end of expression',
}

const actions = {
  list: listConsumerGroups,
  delete: deleteGroups,
  'delete-offsets': deleteOffsets,
  'reset-offsets': resetOffsets,
  members: describeMembers,
  state: describeStates,
  describe: describeOffsets,
}

/** `kafka-consumer-groups`: lists, describes, resets and deletes groups and their offsets. */
export async function consumerGroups(args: readonly string[], terminal: Terminal): Promise<number> {
  const options = readConsumerGroupsOptions(args, terminal)
  const pattern = options.value('validate-regex')
  if (pattern !== undefined) return validatePattern(pattern, terminal)
  return runAction<typeof options.table>(options, terminal, actions, (error) => {
    // Kafka prints the bare message for a reset, and the wrapped exception for other actions.
    const isBare = options.has('reset-offsets')
    const cause = isBare ? messageOf(error) : exceptionText(error)
    printError(terminal, `Executing consumer group command failed due to ${cause}`)
    if (isBare && error instanceof BrokerError) terminal.err(`${exceptionText(error)}\n`)
    // Kafka's tool exits with 0 even after an error, and scripts rely on that.
    return 0
  })
}

function validatePattern(pattern: string, terminal: Terminal): number {
  try {
    RegExp(pattern, 'v')
    terminal.out(`The regular expression \`${pattern}\` is valid.\n`)
  } catch (error) {
    const reason = (error as Error).message.replace(/^.*: /, '')
    terminal.out(`The regular expression \`${pattern}\` is invalid: ${REASONS[reason] ?? reason}.\n`)
  }
  return 0
}
