import { purgeTopicsChange } from '@kavka/operations'
import type { Command } from 'commander'
import { throwIfAnyFailed } from '../../session/failures.ts'
import { changeAndPrint, changeCommand } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { tableResult } from '../../session/session.ts'

export function addPurgeTopicCommand(topic: Command): void {
  changeCommand(
    topic,
    'purge <topics...>',
    'erase deleted topics from the trash; live topics and the restore points of a backup are not affected',
  )
    .option('--id <id>', 'only the deleted topic with this ID (see `kavka topic trash`)')
    .action((names: readonly string[], options: ChangeOptions & { readonly id?: string }) => {
      const input = { topics: names.map((name) => ({ name, id: options.id })), continueOnError: true }
      return changeAndPrint(options, purgeTopicsChange, input, (outcomes, { steps }) => {
        throwIfAnyFailed(outcomes, 'purged')
        const rows = steps.map(({ name, topicId }) => ({ topic: name, id: topicId, status: 'purged' }))
        return tableResult(['TOPIC', 'ID', 'STATUS'], rows)
      })
    })
}
