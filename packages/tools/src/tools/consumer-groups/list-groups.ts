/** `--list`: prints group names, or a table with types and states. */
import { listGroups } from '@kavka/client'
import type { ListedGroup } from '@kavka/client'
import { javaStringHash } from '@kavka/protocol'
import { chosenStates, chosenWords, printGroups } from '../../groups/group-lists.ts'
import { groupTypeText } from '../../groups/group-names.ts'
import { column, widthOf } from '../../text/columns.ts'
import { inHashOrder } from '../../text/java-hash-order.ts'
import type { Context } from './context.ts'

const STATES = ['PreparingRebalance', 'CompletingRebalance', 'Stable', 'Dead', 'Empty', 'Assigning', 'Reconciling']
const TYPES = ['classic', 'consumer']

export async function listConsumerGroups(context: Context): Promise<void> {
  const { options, terminal } = context
  const states = chosenStates(options, STATES)
  const types = chosenWords(options.value('type'), TYPES, (input) =>
    options.refuse(`Invalid types list '${input}'. Valid types are: Consumer, Classic`),
  )
  const groups = await consumerGroupsOf(context, { states, types })
  if (!options.has('state') && !options.has('type')) return printGroups(groups, terminal, false)
  const width =
    widthOf(
      groups.map(({ groupId }) => groupId),
      15,
    ) + 10
  const print = (group: string, type: string, state: string): void => {
    const details = [...(options.has('type') ? [type] : []), ...(options.has('state') ? [state] : [])]
    terminal.out(`${[column(group, width), ...details.map((value) => column(value, 20))].join(' ')}\n`)
  }
  print('GROUP', 'TYPE', 'STATE')
  for (const { groupId, type, state } of groups) print(groupId, groupTypeText(type), state === '' ? 'Unknown' : state)
}

/** Returns consumer groups, including those that only store offsets. */
async function consumerGroupsOf(
  { client, timeoutMs }: Context,
  filter: { readonly states?: readonly string[]; readonly types?: readonly string[] } = {},
): Promise<readonly ListedGroup[]> {
  const { types = [], states = [] } = filter
  const groups = await listGroups(client, { timeoutMs, states, types: types.length > 0 ? types : [] })
  const isOfConsumers = ({ type, protocolType }: ListedGroup): boolean =>
    type === 'consumer' || ((type === 'classic' || type === '') && (protocolType === 'consumer' || protocolType === ''))
  return inHashOrder(groups.filter(isOfConsumers), ({ groupId }) => javaStringHash(groupId))
}

/** Returns the groups given with `--group`, or all groups for `--all-groups`. */
export async function groupIdsOf(context: Context): Promise<readonly string[]> {
  return context.options.has('all-groups')
    ? (await consumerGroupsOf(context)).map(({ groupId }) => groupId)
    : [...new Set(context.options.values('group'))]
}
