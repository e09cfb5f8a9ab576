import { BrokerError } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { exceptionText, messageOf } from '../../errors/java-exception.ts'
import { deleteAndReport, deleteCommittedOffsets, printDeletedOffsets } from '../../groups/deletions.ts'
import { printError } from '../../groups/group-tool.ts'
import type { Context } from './checks.ts'
import { describeGroup } from './described-group.ts'
import { inputPartitions } from './input-partitions.ts'
import { deleteInternalTopics, internalTopicsOf } from './internal-topics.ts'
import { groupIdsOf, streamsGroupsOf } from './list-groups.ts'

/** `--delete`: deletes empty groups, and their internal topics with `--delete-all-internal-topics`. */
export async function deleteGroups(context: Context): Promise<void> {
  const states = new Map((await streamsGroupsOf(context)).map(({ groupId, state }) => [groupId, state]))
  const groupIds = await groupIdsOf(context)
  const topics = new Map<string, readonly string[]>()
  for (const groupId of context.options.has('delete-all-internal-topics') ? groupIds : [])
    if (states.get(groupId) === 'Empty')
      topics.set(groupId, internalTopicsOf(context, await describeGroup(context, groupId)))
  const deleted = await deleteAndReport(context, 'streams', groupIds, (groupId) => {
    if (!states.has(groupId))
      return `java.lang.IllegalArgumentException: Group '${groupId}' does not exist or is not a streams group.`
    if (states.get(groupId) === 'Empty') return null
    return exceptionText(new BrokerError(ErrorCode.NON_EMPTY_GROUP, `Streams group '${groupId}' is not EMPTY.`))
  })
  const owners = deleted.filter((groupId) => topics.get(groupId)?.length)
  if (owners.length === 0) return
  const { terminal } = context
  const failures = await Promise.all(owners.map((groupId) => deleteInternalTopics(context, topics.get(groupId)!)))
  const names = owners.join("', '")
  if (failures.some((failure) => failure !== null))
    printError(terminal, 'Deletion of some associated internal topics failed:')
  else terminal.out(`Deletion of associated internal topics of the streams groups ('${names}') was successful.\n`)
  for (const [index, failure] of failures.entries())
    if (failure !== null)
      terminal.out(
        `* Internal topics of the streams group '${owners[index]}' could not be deleted due to: ${failure}\n`,
      )
}

/** `--delete-offsets`: deletes the application's committed offsets for the given topics. */
export async function deleteOffsets(context: Context): Promise<void> {
  const { options, terminal } = context
  const group = options.value('group')!
  const rows = await deleteCommittedOffsets(context, group, await inputPartitions(context, group))
  if (rows.every(({ error }) => error === null))
    terminal.out(`Request succeeded for deleting offsets from group ${group}.\n`)
  else printError(terminal, 'Encountered some partition-level error, see the follow-up details.')
  printDeletedOffsets(terminal, rows, messageOf)
}
