import type { Command } from 'commander'
import { purgeTopicsChange } from '@kavka/operations'
import { objectTable } from '../../output/table.ts'
import { throwIfAnyFailed } from '../../session/failures.ts'
import { changeCommand, runChange } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { runAndPrint } from '../../session/session.ts'

export function addPurgeTopicCommand(topic: Command): void {
  changeCommand(
    topic,
    'purge <topics...>',
    'erase deleted topics from the trash; live topics and the restore points of a backup are not affected',
  )
    .option('--id <id>', 'only the deleted topic with this ID (see `kavka topic trash`)')
    .action((names: readonly string[], options: ChangeOptions & { readonly id?: string }) =>
      runAndPrint(options, (client) => {
        const input = { topics: names.map((name) => ({ name, id: options.id })), continueOnError: true }
        return runChange(client, options, purgeTopicsChange, input, (outcomes, { steps }) => {
          throwIfAnyFailed(
            outcomes.map((one) => ({ ...one, about: one.name })),
            'purged',
          )
          const rows = steps.map(({ name, topicId }) => ({ topic: name, id: topicId, status: 'purged' }))
          return { json: rows, text: objectTable(['TOPIC', 'ID', 'STATUS'], rows) }
        })
      }),
    )
}
