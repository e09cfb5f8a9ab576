import type { Command } from 'commander'
import { deleteGroupsChange } from '@kavka/operations'
import { ErrorCode } from '@kavka/protocol'
import { objectTable } from '../../output/table.ts'
import { throwIfAnyFailed } from '../../session/failures.ts'
import { changeCommand, runChange } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { runAndPrint } from '../../session/session.ts'

export function addDeleteGroupCommand(parent: Command): void {
  changeCommand(parent, 'delete <groups...>', 'delete empty groups and their committed offsets').action(
    (groups: readonly string[], options: ChangeOptions) =>
      runAndPrint(options, (client) =>
        runChange(client, options, deleteGroupsChange, { groups }, (results) => {
          const outcomes = results.map(({ group, error }) => {
            return {
              about: group,
              errorCode: error?.code ?? ErrorCode.NONE,
              errorMessage: error?.brokerMessage ?? null,
            }
          })
          throwIfAnyFailed(outcomes, 'deleted')
          const rows = results.map(({ group }) => ({ group, status: 'deleted' }))
          return { json: rows, text: objectTable(['GROUP', 'STATUS'], rows) }
        }),
      ),
  )
}
