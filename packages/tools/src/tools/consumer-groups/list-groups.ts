/** `--list`: prints group names, or a table with types and states. */
import { listGroups } from '@kavka/client'
import type { ListedGroup } from '@kavka/client'
import { chosenGroups, chosenStates, chosenWords, inJavaOrder, printGroups } from '../../groups/group-lists.ts'
import { groupTypeText } from '../../groups/group-names.ts'
import type { GroupContext } from '../../groups/group-tool.ts'
import { FITTED, tableText, widthOf } from '../../text/columns.ts'
import type { Context } from './checks.ts'

const STATES = ['PreparingRebalance', 'CompletingRebalance', 'Stable', 'Dead', 'Empty', 'Assigning', 'Reconciling']
const TYPES = ['classic', 'consumer']

export async function listConsumerGroups(context: Context): Promise<void> {
  const { options, terminal } = context
  const states = chosenStates(context, STATES)
  const types = chosenWords(options.value('type'), TYPES, (input) =>
    options.refuse(`Invalid types list '${input}'. Valid types are: Consumer, Classic`),
  )
  const groups = await consumerGroupsOf(context, states, types)
  if (options.countOf('state', 'type') === 0) return printGroups(context, groups)
  const groupIds = groups.map(({ groupId }) => groupId)
  terminal.out(
    tableText(groups, [
      ['GROUP', widthOf(groupIds, FITTED.min) + 10, ({ groupId }) => groupId],
      options.has('type') && ['TYPE', 20, ({ type }) => groupTypeText(type)],
      options.has('state') && ['STATE', 20, ({ state }) => state || 'Unknown'],
    ]),
  )
}

/** Returns consumer groups, including those that only store offsets. */
async function consumerGroupsOf(
  { client, timeoutMs }: GroupContext,
  states: readonly string[] = [],
  types: readonly string[] = [],
): Promise<readonly ListedGroup[]> {
  const groups = await listGroups(client, { timeoutMs, states, types })
  const isOfConsumers = ({ type, protocolType }: ListedGroup): boolean =>
    type === 'consumer' || ((type === 'classic' || type === '') && (protocolType === 'consumer' || protocolType === ''))
  return inJavaOrder(groups.filter(isOfConsumers))
}

/** Returns the groups given with `--group`, or all groups for `--all-groups`. */
export function groupIdsOf(context: Context): Promise<readonly string[]> {
  return chosenGroups(context, consumerGroupsOf)
}
