import { BrokerError } from '@kavka/client'
import { clientProperties, useClient } from '../../connection/use-client.ts'
import { exceptionText, messageOf } from '../../errors/java-exception.ts'
import { Exit } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import { readConsumerGroupsOptions } from './checks.ts'
import { deleteGroups } from './delete-groups.ts'
import { deleteOffsets } from './delete-offsets.ts'
import { describeMembers } from './describe-members.ts'
import { describeOffsets } from './describe-offsets.ts'
import { describeStates } from './describe-states.ts'
import { IllegalArgument } from './illegal-argument.ts'
import { listConsumerGroups } from './list-groups.ts'
import { resetOffsets } from './reset/reset-offsets.ts'
import type { Context } from './context.ts'

/** Maps JavaScript's regular expression errors to Kafka's messages. */
const REASONS: Readonly<Record<string, string>> = {
  'Unterminated group': 'missing closing )',
  "Unmatched ')'": 'unexpected )',
  'Unterminated character class': 'missing closing ]',
  'Nothing to repeat': 'missing argument to repetition operator',
  '\\ at end of pattern': 'trailing backslash at end of expression',
}

/** `kafka-consumer-groups`: lists, describes, resets and deletes groups and their offsets. */
export async function consumerGroups(args: readonly string[], terminal: Terminal): Promise<number> {
  const options = readConsumerGroupsOptions(args, terminal)
  const pattern = options.value('validate-regex')
  if (pattern !== undefined) return validatePattern(pattern, terminal)
  try {
    const properties = clientProperties(options.value('command-config'), {
      'bootstrap.servers': options.value('bootstrap-server')!,
    })
    await useClient(properties, terminal, (client) =>
      act({ client, options, terminal, timeoutMs: options.value('timeout') }),
    )
  } catch (error) {
    if (error instanceof Exit) throw error
    if (error instanceof IllegalArgument) options.refuse(error.message)
    // Kafka prints the bare message for a reset, and the wrapped exception for other actions.
    const isBare = options.has('reset-offsets')
    terminal.out(
      `\nError: Executing consumer group command failed due to ${isBare ? messageOf(error) : exceptionText(error)}\n`,
    )
    if (isBare && error instanceof BrokerError) terminal.err(`${exceptionText(error)}\n`)
  }
  // Kafka's tool exits with 0 even after an error, and scripts rely on that.
  return 0
}

async function act(context: Context): Promise<void> {
  const { options } = context
  if (options.has('list')) return listConsumerGroups(context)
  if (options.has('delete')) return deleteGroups(context)
  if (options.has('delete-offsets')) return deleteOffsets(context)
  if (options.has('reset-offsets')) return resetOffsets(context)
  if (options.has('members')) return describeMembers(context)
  if (options.has('state')) return describeStates(context)
  return describeOffsets(context)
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
