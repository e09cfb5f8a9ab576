/** `--list`: prints group names, or a table with states. */
import { listGroups } from '@kavka/client'
import type { ListedGroup } from '@kavka/client'
import { column, widthOf } from '../../text/columns.ts'
import type { Context } from './context.ts'

const STATES = ['Stable', 'Dead', 'Empty', 'Assigning', 'Reconciling', 'NotReady']

export async function listStreamsGroups(context: Context): Promise<void> {
  const { options, terminal } = context
  const input = options.value('state')
  const states =
    input === undefined || input === ''
      ? []
      : input.split(',').map((part) => {
          return (
            STATES.find((state) => state.toLowerCase() === part.trim().toLowerCase()) ??
            options.refuse(`Invalid state list '${input}'. Valid states are: ${STATES.join(', ')}`)
          )
        })
  const groups = await streamsGroupsOf(context, states)
  if (!options.has('state')) {
    for (const { groupId } of groups) terminal.out(`${groupId}\n`)
    return
  }
  const width = widthOf(
    groups.map(({ groupId }) => groupId),
    15,
  )
  const rows = groups.map(({ groupId, state }) => [groupId, state] as const)
  for (const [group, state] of [['GROUP', 'STATE'] as const, ...rows])
    terminal.out(`${column(group, width)} ${state}\n`)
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
