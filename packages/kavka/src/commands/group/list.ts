import type { Command } from 'commander'
import { listGroups } from '@kavka/client'
import { listFromCoordinators, totalLags } from '@kavka/operations'
import { GROUP_METADATA_TOPIC } from '@kavka/protocol'
import { emptyListMessage } from '../../output/empty-list.ts'
import { table } from '../../output/table.ts'
import { watchableCommand } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { runAndPrint } from '../../session/session.ts'
import { warnIfPartial } from './group-messages.ts'

export function addListGroupsCommand(group: Command): void {
  watchableCommand(group, 'list', 'list groups with their states and lag').action((options: ClientOptions) =>
    runAndPrint(options, async (client) => {
      const list = await listFromCoordinators(client, GROUP_METADATA_TOPIC, (one) => listGroups(client, one))
      const [groups, isPartial] = [list.items, warnIfPartial(list, 'groups', options)]
      const lags = await totalLags(client, groups)
      const rows = groups
        .map(({ groupId, state, protocolType }) => ({
          group: groupId,
          state,
          protocol: protocolType,
          lag: lags.get(groupId) ?? null,
        }))
        .toSorted((a, b) => (a.group < b.group ? -1 : 1))
      const text =
        rows.length === 0 && !isPartial
          ? emptyListMessage(client, 'groups', 'kavka consume TOPIC --group NAME creates one')
          : table(
              ['GROUP', 'STATE', 'PROTOCOL', 'LAG'],
              rows.map((row) => Object.values({ ...row, lag: row.lag ?? 'Unknown' })),
            )
      return { json: rows, text }
    }),
  )
}
