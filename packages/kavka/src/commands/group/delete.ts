import { deleteGroupsChange } from '@kavka/operations'
import { ErrorCode } from '@kavka/protocol'
import type { Command } from 'commander'
import { throwIfAnyFailed } from '../../session/failures.ts'
import { changeAndPrint, changeCommand } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { tableResult } from '../../session/session.ts'

export function addDeleteGroupCommand(parent: Command): void {
  changeCommand(parent, 'delete <groups...>', 'delete empty groups and their committed offsets').action(
    (groups: readonly string[], options: ChangeOptions) =>
      changeAndPrint(options, deleteGroupsChange, { groups }, (results) => {
        const outcomes = results.map(({ group: name, error }) => ({
          name,
          errorCode: error?.code ?? ErrorCode.NONE,
          errorMessage: error?.brokerMessage ?? null,
        }))
        throwIfAnyFailed(outcomes, 'deleted')
        const rows = results.map(({ group }) => ({ group, status: 'deleted' }))
        return tableResult(['GROUP', 'STATUS'], rows)
      }),
  )
}
