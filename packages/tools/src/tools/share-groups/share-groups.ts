import { BrokerError } from '@kavka/client'
import { clientProperties, useClient } from '../../connection/use-client.ts'
import { exceptionText, messageOf } from '../../errors/java-exception.ts'
import { Exit } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import { IllegalArgument } from '../consumer-groups/illegal-argument.ts'
import { readShareGroupsOptions } from './checks.ts'
import { deleteGroups } from './delete-groups.ts'
import { deleteOffsets } from './delete-offsets.ts'
import { describeMembers } from './describe-members.ts'
import { describeOffsets } from './describe-offsets.ts'
import { describeStates } from './describe-states.ts'
import { listShareGroups } from './list-groups.ts'
import { resetOffsets } from './reset-offsets.ts'
import type { Context } from './context.ts'

/** `kafka-share-groups`: lists, describes, resets and deletes share groups. */
export async function shareGroups(args: readonly string[], terminal: Terminal): Promise<number> {
  const options = readShareGroupsOptions(args)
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
    const [cause, trace] = errorTextsOf(error, options.has('reset-offsets'))
    terminal.out(`\nError: Executing share group command failed due to ${cause}\n`)
    terminal.err(`${trace}\n`)
  }
  // Kafka's tool exits with 0 even after an error, and scripts rely on that.
  return 0
}

/** Kafka prints the bare message for a reset, and the wrapped exception for other actions. */
function errorTextsOf(error: unknown, isReset: boolean): readonly [cause: string, trace: string] {
  if (!isReset) return [exceptionText(error), messageOf(error)]
  return error instanceof BrokerError
    ? [messageOf(error), exceptionText(error)]
    : [messageOf(error), messageOf(error).replace(/^[\w.]+Exception: /, '')]
}

async function act(context: Context): Promise<void> {
  const { options } = context
  if (options.has('list')) return listShareGroups(context)
  if (options.has('delete')) return deleteGroups(context)
  if (options.has('delete-offsets')) return deleteOffsets(context)
  if (options.has('reset-offsets')) return resetOffsets(context)
  if (options.has('members')) return describeMembers(context)
  return options.has('state') ? describeStates(context) : describeOffsets(context)
}
