import { listGroups } from '@kavka/client'
import { chosenStates, inJavaOrder, printGroups } from '../../groups/group-lists.ts'
import type { GroupContext } from '../../groups/group-tool.ts'
import type { Context } from './checks.ts'

const STATES = ['Empty', 'Dead', 'Stable']

/** `--list`: prints group names, or a table with states. */
export async function listShareGroups(context: Context): Promise<void> {
  printGroups(context, await shareGroupsOf(context, chosenStates(context, STATES)))
}

export async function shareGroupsOf({ client, timeoutMs }: GroupContext, states: readonly string[] = []) {
  return inJavaOrder(await listGroups(client, { timeoutMs, states, types: ['share'] }))
}
