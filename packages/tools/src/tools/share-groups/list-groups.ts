/** `--list`: prints group names, or a table with states. */
import { listGroups } from '@kavka/client'
import type { ListedGroup } from '@kavka/client'
import { javaStringHash } from '@kavka/protocol'
import { column, widthOf } from '../../text/columns.ts'
import { inHashOrder } from '../../text/java-hash-order.ts'
import type { Context } from './context.ts'

const STATES = ['Empty', 'Dead', 'Stable']

export async function listShareGroups(context: Context): Promise<void> {
  const { options, terminal } = context
  const input = options.value('state')
  const states =
    input === undefined || input === ''
      ? []
      : input
          .split(',')
          .map(
            (part) =>
              STATES.find((state) => state.toLowerCase() === part.trim().toLowerCase()) ??
              options.refuse(`Invalid state list '${input}'. Valid states are: ${STATES.join(', ')}`),
          )
  const groups = await shareGroupsOf(context, states)
  if (!options.has('state')) {
    for (const { groupId } of groups) terminal.out(`${groupId}\n`)
    return
  }
  const width = widthOf(
    groups.map(({ groupId }) => groupId),
    15,
  )
  terminal.out(`${column('GROUP', width)} STATE\n`)
  for (const { groupId, state } of groups) terminal.out(`${column(groupId, width)} ${state}\n`)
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
