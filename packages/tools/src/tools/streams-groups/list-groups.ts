import { listGroups } from '@kavka/client'
import { chosenGroups, chosenStates, printGroups } from '../../groups/group-lists.ts'
import type { GroupContext } from '../../groups/group-tool.ts'
import type { Context } from './checks.ts'

const STATES = ['Stable', 'Dead', 'Empty', 'Assigning', 'Reconciling', 'NotReady']

/** `--list`: prints group names, or a table with states. */
export async function listStreamsGroups(context: Context): Promise<void> {
  printGroups(context, await streamsGroupsOf(context, chosenStates(context, STATES)))
}

export async function streamsGroupsOf({ client, timeoutMs }: GroupContext, states: readonly string[] = []) {
  const groups = await listGroups(client, { timeoutMs, states, types: ['streams'] })
  return groups.toSorted((one, other) => (one.groupId < other.groupId ? -1 : 1))
}

export function groupIdsOf(context: Context): Promise<readonly string[]> {
  return chosenGroups(context, streamsGroupsOf)
}
