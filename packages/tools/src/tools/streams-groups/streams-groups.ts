import { clientProperties, useClient } from '../../connection/use-client.ts'
import { exceptionText } from '../../errors/java-exception.ts'
import { Exit } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import { IllegalArgument } from '../consumer-groups/illegal-argument.ts'
import { readStreamsGroupsOptions } from './checks.ts'
import { deleteOffsets } from './delete-offsets.ts'
import { deleteStreamsGroups } from './delete-groups.ts'
import { describeMembers } from './describe-members.ts'
import { describeOffsets } from './describe-offsets.ts'
import { describeStates } from './describe-states.ts'
import { describeTopologies } from './describe-topology.ts'
import { listStreamsGroups } from './list-groups.ts'
import { printError } from './print-error.ts'
import { resetOffsets } from './reset-offsets.ts'
import type { Context } from './context.ts'

/** `kafka-streams-groups`: lists, describes, resets and deletes Kafka Streams groups. */
export async function streamsGroups(args: readonly string[], terminal: Terminal): Promise<number> {
  const options = readStreamsGroupsOptions(args)
  try {
    const properties = clientProperties(options.value('command-config'), {
      'bootstrap.servers': options.value('bootstrap-server')!,
    })
    return await useClient(properties, terminal, async (client) => {
      const context = { client, options, terminal, timeoutMs: options.value('timeout') }
      if (options.has('topology')) return describeTopologies(context)
      await act(context)
      return 0
    })
  } catch (error) {
    if (error instanceof Exit) throw error
    if (error instanceof IllegalArgument) options.refuse(error.message)
    printError(terminal, `Executing streams group command failed due to ${exceptionText(error)}`)
    return 1
  }
}

async function act(context: Context): Promise<void> {
  const { options } = context
  if (options.has('list')) return listStreamsGroups(context)
  if (options.has('delete')) return deleteStreamsGroups(context)
  if (options.has('delete-offsets')) return deleteOffsets(context)
  if (options.has('reset-offsets')) return resetOffsets(context)
  if (options.has('members')) return describeMembers(context)
  return options.has('state') ? describeStates(context) : describeOffsets(context)
}
