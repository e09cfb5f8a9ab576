import { exceptionText } from '../../errors/java-exception.ts'
import { printError, runAction } from '../../groups/group-tool.ts'
import type { Terminal } from '../../tool.ts'
import { readStreamsGroupsOptions } from './checks.ts'
import { deleteGroups, deleteOffsets } from './deletions.ts'
import { describeTopologies } from './describe-topology.ts'
import { describeMembers, describeOffsets, describeStates } from './describe.ts'
import { listStreamsGroups } from './list-groups.ts'
import { resetOffsets } from './reset-offsets.ts'

const actions = {
  list: listStreamsGroups,
  delete: deleteGroups,
  'delete-offsets': deleteOffsets,
  'reset-offsets': resetOffsets,
  topology: describeTopologies,
  members: describeMembers,
  state: describeStates,
  describe: describeOffsets,
}

/** `kafka-streams-groups`: lists, describes, resets and deletes Kafka Streams groups. */
export async function streamsGroups(args: readonly string[], terminal: Terminal): Promise<number> {
  const options = readStreamsGroupsOptions(args)
  return runAction<typeof options.table>(options, terminal, actions, (error) => {
    printError(terminal, `Executing streams group command failed due to ${exceptionText(error)}`)
    return 1
  })
}
