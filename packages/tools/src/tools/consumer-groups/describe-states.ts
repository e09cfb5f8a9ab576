/** `--describe --state`: prints the group's state and coordinator. */
import { describeConsumerGroup } from '@kavka/client'
import { column } from '../../text/columns.ts'
import type { Context } from './context.ts'
import { announceState, inNameOrder } from './group-state.ts'
import { groupIdsOf } from './list-groups.ts'

export async function describeStates(context: Context): Promise<void> {
  const { client, options, terminal, timeoutMs } = context
  const groups = []
  for (const groupId of inNameOrder(await groupIdsOf(context)))
    groups.push(await describeConsumerGroup(client, groupId, { timeoutMs }))
  for (const { groupId, state, assignor, coordinator, members, groupEpoch, targetAssignmentEpoch } of groups) {
    if (!announceState(groupId, state, 1, terminal)) continue
    const place = `${coordinator.host}:${coordinator.port}  (${coordinator.nodeId})`
    const print = (
      group: string,
      at: string,
      strategy: string,
      now: string,
      epochs: readonly string[],
      count: string,
    ): void => {
      terminal.out(
        `\n${[
          column(group, Math.max(15, groupId.length)),
          column(at, Math.max(25, place.length)),
          column(strategy, 20),
          column(now, 20),
          ...(options.has('verbose') ? [column(epochs[0]!, 15), column(epochs[1]!, 25)] : []),
          count,
        ].join(' ')}`,
      )
    }
    print(
      'GROUP',
      'COORDINATOR (ID)',
      'ASSIGNMENT-STRATEGY',
      'STATE',
      ['GROUP-EPOCH', 'TARGET-ASSIGNMENT-EPOCH'],
      '#MEMBERS',
    )
    print(
      groupId,
      place,
      assignor === '' ? '-' : assignor,
      state,
      [String(groupEpoch ?? '-'), String(targetAssignmentEpoch ?? '-')],
      String(members.length),
    )
    terminal.out('\n')
  }
}
