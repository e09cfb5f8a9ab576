import type { Command } from 'commander'
import { deleteTopicsChange } from '@kavka/operations'
import { objectTable } from '../../output/table.ts'
import { throwIfAnyFailed } from '../../session/failures.ts'
import { changeCommand, runChange } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { runAndPrint } from '../../session/session.ts'

export function addDeleteTopicCommand(topic: Command): void {
  changeCommand(topic, 'delete <topics...>', 'delete topics; they stay in the trash if it is enabled')
    .option(
      '--purge',
      'erase the records immediately instead of keeping them in the trash; restore points keep them until they expire',
    )
    .action((topics: readonly string[], options: ChangeOptions & { readonly purge?: true }) =>
      runAndPrint(options, (client) => {
        const input = { topics, purge: options.purge, continueOnError: true }
        return runChange(client, options, deleteTopicsChange, input, (outcomes) => {
          const status = options.purge === true ? 'purged' : 'deleted'
          throwIfAnyFailed(
            outcomes.map((one) => ({ ...one, about: one.name })),
            status,
          )
          const rows = outcomes.map(({ name }) => ({ topic: name, status }))
          return { json: rows, text: objectTable(['TOPIC', 'STATUS'], rows) }
        })
      }),
    )
}
