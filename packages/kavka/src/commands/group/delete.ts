import type { Command } from 'commander'
import { deleteGroup } from '@kavka/client'
import { confirm } from '../../output/confirm.ts'
import type { ConfirmOptions } from '../../output/confirm.ts'
import { table } from '../../output/table.ts'
import { clientCommand } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { outcomeOf, throwIfAnyFailed } from '../../session/failures.ts'
import type { NamedOutcome } from '../../session/failures.ts'
import { runAndPrint } from '../../session/session.ts'

export function addDeleteGroupCommand(group: Command): void {
  clientCommand(group, 'delete <groups...>', 'delete empty groups and their committed offsets')
    .option('-y, --yes', 'skip the confirmation prompt')
    .action((names: readonly string[], options: ClientOptions & ConfirmOptions) =>
      runAndPrint(options, async (client) => {
        await confirm(`Delete ${names.join(', ')} with all committed offsets?`, options)
        const outcomes: NamedOutcome[] = []
        for (const about of names) outcomes.push({ about, ...(await outcomeOf(deleteGroup(client, about))) })
        throwIfAnyFailed(outcomes, 'deleted')
        const rows = names.map((name) => ({ group: name, status: 'deleted' }))
        return {
          json: rows,
          text: table(
            ['GROUP', 'STATUS'],
            rows.map((row) => Object.values(row)),
          ),
        }
      }),
    )
}
