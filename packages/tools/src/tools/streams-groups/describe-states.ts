/** `--describe --state`: prints the group's state and coordinator. */
import { column } from '../../text/columns.ts'
import { describeGroup } from './described-group.ts'
import { groupIdsOf } from './list-groups.ts'
import { printError } from './print-error.ts'
import type { Context } from './context.ts'

export async function describeStates(context: Context): Promise<void> {
  const { options, terminal } = context
  for (const groupId of await groupIdsOf(context)) {
    const { groupState, groupEpoch, assignmentEpoch, coordinator, members } = await describeGroup(context, groupId)
    if (groupState === 'Empty') printError(terminal, `Streams group '${groupId}' has no active members.`)
    const place = `${coordinator.host}:${coordinator.port} (${coordinator.nodeId})`
    const print = (group: string, at: string, state: string, epochs: readonly [string, string], count: string): void =>
      terminal.out(
        `${[
          column(group, Math.max(15, groupId.length)),
          column(at, Math.max(25, place.length)),
          column(state, 25),
          ...(options.has('verbose') ? [column(epochs[0], 15), column(epochs[1], 25)] : []),
          count,
        ].join(' ')}\n`,
      )
    print('GROUP', 'COORDINATOR (ID)', 'STATE', ['GROUP-EPOCH', 'TARGET-ASSIGNMENT-EPOCH'], '#MEMBERS')
    print(groupId, place, groupState, [String(groupEpoch), String(assignmentEpoch)], String(members.length))
  }
}
