import { deleteTopicsChange } from '@kavka/operations'
import type { Command } from 'commander'
import { throwIfAnyFailed } from '../../session/failures.ts'
import { changeAndPrint, changeCommand } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { tableResult } from '../../session/session.ts'

export function addDeleteTopicCommand(topic: Command): void {
  changeCommand(topic, 'delete <topics...>', 'delete topics; they stay in the trash if it is enabled')
    .option(
      '--purge',
      'erase the records immediately instead of keeping them in the trash; restore points keep them until they expire',
    )
    .action((topics: readonly string[], options: ChangeOptions & { readonly purge?: true }) => {
      const input = { topics, purge: options.purge, continueOnError: true }
      return changeAndPrint(options, deleteTopicsChange, input, (outcomes) => {
        const status = options.purge === true ? 'purged' : 'deleted'
        throwIfAnyFailed(outcomes, status)
        const rows = outcomes.map(({ name }) => ({ topic: name, status }))
        return tableResult(['TOPIC', 'STATUS'], rows)
      })
    })
}
