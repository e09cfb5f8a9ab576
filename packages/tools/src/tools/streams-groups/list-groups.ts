/** `--list`: prints group names, or a table with states. */
import { listGroups } from '@kavka/client'
import type { ListedGroup } from '@kavka/client'
import { chosenStates, printGroups } from '../../groups/group-lists.ts'
import type { Context } from './context.ts'

const STATES = ['Stable', 'Dead', 'Empty', 'Assigning', 'Reconciling', 'NotReady']

export async function listStreamsGroups(context: Context): Promise<void> {
  const { options, terminal } = context
  printGroups(await streamsGroupsOf(context, chosenStates(options, STATES)), terminal, options.has('state'))
}

export async function streamsGroupsOf(
  { client, timeoutMs }: Context,
  states: readonly string[] = [],
): Promise<readonly ListedGroup[]> {
  const groups = await listGroups(client, { timeoutMs, states, types: ['streams'] })
  return groups.toSorted((one, other) => (one.groupId < other.groupId ? -1 : 1))
}

/** Returns the groups given with `--group`, or all groups for `--all-groups`. */
export async function groupIdsOf(context: Context): Promise<readonly string[]> {
  return context.options.has('all-groups')
    ? (await streamsGroupsOf(context)).map(({ groupId }) => groupId)
    : [...new Set(context.options.values('group'))]
}
