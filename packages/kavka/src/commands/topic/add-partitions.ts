import type { Command } from 'commander'
import { createPartitions } from '@kavka/client'
import { table } from '../../output/table.ts'
import { clientCommand, wholeNumber } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { throwIfAnyFailed } from '../../session/failures.ts'
import { runAndPrint } from '../../session/session.ts'
import { existingTopics } from './existing-topics.ts'

export function addAddPartitionsCommand(topic: Command): void {
  clientCommand(
    topic,
    'add-partitions <topics...>',
    'add partitions to topics; existing keys may then map to different partitions',
  )
    .requiredOption('-n, --num <count>', 'number of partitions to add', wholeNumber('--num', 1))
    .action((names: readonly string[], options: ClientOptions & { readonly num: number }) =>
      runAndPrint(options, async (client) => {
        const rows = (await existingTopics(client, names)).map(({ name, partitions }) => ({
          topic: name,
          partitions: partitions.length + options.num,
        }))
        const results = await createPartitions(
          client,
          rows.map(({ topic, partitions }) => ({ name: topic, count: partitions })),
        )
        throwIfAnyFailed(
          results.map((one) => ({ ...one, about: one.name })),
          'expanded',
        )
        return {
          json: rows,
          text: table(
            ['TOPIC', 'PARTITIONS'],
            rows.map((row) => Object.values(row)),
          ),
        }
      }),
    )
}
