import { addPartitionsChange } from '@kavka/operations'
import type { Command } from 'commander'
import { wholeNumber } from '../../session/client-options.ts'
import { throwIfAnyFailed } from '../../session/failures.ts'
import { changeAndPrint, changeCommand } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { tableResult } from '../../session/session.ts'

export function addAddPartitionsCommand(topic: Command): void {
  changeCommand(
    topic,
    'add-partitions <topics...>',
    'add partitions to topics; existing keys may then map to different partitions',
  )
    .requiredOption('-n, --num <count>', 'number of partitions to add', wholeNumber('--num', 1))
    .action((names: readonly string[], options: ChangeOptions & { readonly num: number }) => {
      const input = { topics: names.map((name) => ({ name, add: options.num })), continueOnError: true }
      return changeAndPrint(options, addPartitionsChange, input, (outcomes, { steps }) => {
        throwIfAnyFailed(outcomes, 'expanded')
        const rows = steps.map(({ name, count }) => ({ topic: name, partitions: count }))
        return tableResult(['TOPIC', 'PARTITIONS'], rows)
      })
    })
}
