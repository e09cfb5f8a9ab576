import type { Command } from 'commander'
import { addPartitionsChange } from '@kavka/operations'
import { objectTable } from '../../output/table.ts'
import { wholeNumber } from '../../session/client-options.ts'
import { throwIfAnyFailed } from '../../session/failures.ts'
import { changeCommand, runChange } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { runAndPrint } from '../../session/session.ts'

export function addAddPartitionsCommand(topic: Command): void {
  changeCommand(
    topic,
    'add-partitions <topics...>',
    'add partitions to topics; existing keys may then map to different partitions',
  )
    .requiredOption('-n, --num <count>', 'number of partitions to add', wholeNumber('--num', 1))
    .action((names: readonly string[], options: ChangeOptions & { readonly num: number }) =>
      runAndPrint(options, (client) => {
        const input = { topics: names.map((name) => ({ name, add: options.num })), continueOnError: true }
        return runChange(client, options, addPartitionsChange, input, (outcomes, { steps }) => {
          throwIfAnyFailed(
            outcomes.map((one) => ({ ...one, about: one.name })),
            'expanded',
          )
          const rows = steps.map(({ name, count }) => ({ topic: name, partitions: count }))
          return { json: rows, text: objectTable(['TOPIC', 'PARTITIONS'], rows) }
        })
      }),
    )
}
