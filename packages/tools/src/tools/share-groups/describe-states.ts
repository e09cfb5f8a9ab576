/** `--describe --state`: prints the group's state and coordinator. */
import { describeShareGroup } from '@kavka/client'
import { column } from '../../text/columns.ts'
import { announceState } from './group-state.ts'
import { groupIdsOf } from './list-groups.ts'
import type { Context } from './context.ts'

export async function describeStates(context: Context): Promise<void> {
  const { client, options, terminal, timeoutMs } = context
  const groups = []
  for (const groupId of await groupIdsOf(context)) {
    const group = await describeShareGroup(client, groupId, { timeoutMs })
    groups.push({
      group,
      coordinator: client.cluster.broker(await client.coordinatorOf({ type: 'group', key: groupId }))!,
    })
  }
  for (const {
    group: { groupId, groupState, groupEpoch, assignmentEpoch, members },
    coordinator,
  } of groups) {
    if (!announceState(groupId, groupState, 1, terminal)) continue
    const place = `${coordinator.host}:${coordinator.port}  (${coordinator.nodeId})`
    const widths = [Math.max(15, groupId.length), Math.max(25, place.length), 15, 12, 17]
    const line = (values: readonly string[], epochs: readonly string[], count: string): void =>
      terminal.out(
        `\n${[...[...values, ...(options.has('verbose') ? epochs : [])].map((value, index) => column(value, widths[index]!)), count].join(' ')}`,
      )
    line(['GROUP', 'COORDINATOR (ID)', 'STATE'], ['GROUP-EPOCH', 'ASSIGNMENT-EPOCH'], '#MEMBERS')
    line([groupId, place, groupState], [String(groupEpoch), String(assignmentEpoch)], String(members.length))
    terminal.out('\n')
  }
}
