import { BrokerError, deleteShareGroupOffsets } from '@kavka/client'
import { ErrorCode, javaStringHash } from '@kavka/protocol'
import { exceptionText, messageOf } from '../../errors/java-exception.ts'
import { deleteAndReport } from '../../groups/deletions.ts'
import { printTable } from '../../groups/group-tables.ts'
import { printError } from '../../groups/group-tool.ts'
import { FITTED, widthOf } from '../../text/columns.ts'
import { inHashOrder } from '../../text/java-hash-order.ts'
import type { Context } from './checks.ts'
import { shareGroupsOf } from './list-groups.ts'

/** `--delete`: deletes empty groups. */
export async function deleteGroups(context: Context): Promise<void> {
  const { options } = context
  const states = new Map((await shareGroupsOf(context)).map(({ groupId, state }) => [groupId, state]))
  const wanted = options.has('all-groups') ? [...states.keys()] : [...new Set(options.values('group'))]
  await deleteAndReport(context, 'share', inHashOrder(wanted, javaStringHash), (groupId) => {
    const state = states.get(groupId)
    if (state === undefined) return `java.lang.IllegalArgumentException: Group '${groupId}' is not a share group.`
    if (state === 'Dead') return `java.lang.IllegalStateException: Share group '${groupId}' group state is DEAD.`
    if (state === 'Empty') return null
    return exceptionText(new BrokerError(ErrorCode.NON_EMPTY_GROUP, `Share group '${groupId}' is not EMPTY.`))
  })
}

/** `--delete-offsets`: deletes a group's offsets for the given topics. */
export async function deleteOffsets({ client, options, terminal, timeoutMs }: Context): Promise<void> {
  const [groupId, topics] = [options.value('group')!, [...new Set(options.values('topic'))]]
  const outcomes = await deleteShareGroupOffsets(client, groupId, topics, { timeoutMs }).catch((error: unknown) => {
    // A group-level error applies to every topic.
    if (!(error instanceof BrokerError)) throw error
    printError(terminal, messageOf(error))
    return new Map(topics.map((topic) => [topic, error]))
  })
  const rows = [...outcomes].toSorted(([one], [other]) => (one < other ? -1 : 1))
  printTable(terminal, rows, [
    ['TOPIC', widthOf(topics, FITTED.min), ([topic]) => topic],
    ['STATUS', 0, ([, error]) => (error === null ? 'Successful' : `Error: ${messageOf(error)}`)],
  ])
}
