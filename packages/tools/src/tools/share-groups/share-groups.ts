import { BrokerError } from '@kavka/client'
import { exceptionText, messageOf } from '../../errors/java-exception.ts'
import { printError, runAction } from '../../groups/group-tool.ts'
import type { Terminal } from '../../tool.ts'
import { readShareGroupsOptions } from './checks.ts'
import { deleteGroups, deleteOffsets } from './deletions.ts'
import { describeMembers, describeOffsets, describeStates } from './describe.ts'
import { listShareGroups } from './list-groups.ts'
import { resetOffsets } from './reset-offsets.ts'

const actions = {
  list: listShareGroups,
  delete: deleteGroups,
  'delete-offsets': deleteOffsets,
  'reset-offsets': resetOffsets,
  members: describeMembers,
  state: describeStates,
  describe: describeOffsets,
}

/** `kafka-share-groups`: lists, describes, resets and deletes share groups. */
export async function shareGroups(args: readonly string[], terminal: Terminal): Promise<number> {
  const options = readShareGroupsOptions(args)
  return runAction<typeof options.table>(options, terminal, actions, (error) => {
    const [cause, trace] = errorTextsOf(error, options.has('reset-offsets'))
    printError(terminal, `Executing share group command failed due to ${cause}`)
    terminal.err(`${trace}\n`)
    // Kafka's tool exits with 0 even after an error, and scripts rely on that.
    return 0
  })
}

/** Kafka prints the bare message for a reset, and the wrapped exception for other actions. */
function errorTextsOf(error: unknown, isReset: boolean): readonly [cause: string, trace: string] {
  if (!isReset) return [exceptionText(error), messageOf(error)]
  return error instanceof BrokerError
    ? [messageOf(error), exceptionText(error)]
    : [messageOf(error), messageOf(error).replace(/^[\w.]+Exception: /, '')]
}
