/** `--list`: prints group names, or a table with states. */
import { listGroups } from '@kavka/client'
import type { ListedGroup } from '@kavka/client'
import { javaStringHash } from '@kavka/protocol'
import { chosenStates, printGroups } from '../../groups/group-lists.ts'
import { inHashOrder } from '../../text/java-hash-order.ts'
import type { Context } from './context.ts'

const STATES = ['Empty', 'Dead', 'Stable']

export async function listShareGroups(context: Context): Promise<void> {
  const { options, terminal } = context
  printGroups(await shareGroupsOf(context, chosenStates(options, STATES)), terminal, options.has('state'))
}

export async function shareGroupsOf(
  { client, timeoutMs }: Context,
  states: readonly string[] = [],
): Promise<readonly ListedGroup[]> {
  return inHashOrder(await listGroups(client, { timeoutMs, states, types: ['share'] }), ({ groupId }) =>
    javaStringHash(groupId),
  )
}

/** Returns the groups given with `--group`, or all groups for `--all-groups`, sorted by name. */
export async function groupIdsOf(context: Context): Promise<readonly string[]> {
  const groupIds = context.options.has('all-groups')
    ? (await shareGroupsOf(context)).map(({ groupId }) => groupId)
    : context.options.values('group')
  return [...new Set(groupIds)].toSorted()
}
