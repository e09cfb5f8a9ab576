/** A hanging transaction is open in a partition but unknown to every coordinator. */
import { findHangingTransactions } from '@kavka/client'
import { abortTransactionChange, chosenPartitions, existingTopics } from '@kavka/operations'
import type { Command } from 'commander'
import { table } from '../../output/table.ts'
import { clientCommand, wholeNumber } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { changeAndPrint, changeCommand } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { runAndPrint } from '../../session/session.ts'
import { parseDuration } from '../../units.ts'

interface AbortOptions extends ChangeOptions {
  readonly partition: number
  readonly startOffset: number
}

export function addHangingCommands(txn: Command): void {
  clientCommand(txn, 'find-hanging [topics...]', 'find hanging transactions in the given topics, or in all topics')
    .option('--older-than <duration>', 'minimum time since the last record', '15m')
    .action((topics: readonly string[], options: ClientOptions & { readonly olderThan: string }) =>
      runAndPrint(options, async (client) => {
        const idleMs = parseDuration(options.olderThan, '--older-than')
        const names =
          topics.length > 0 ? topics : (await client.refresh('all')).topics.flatMap(({ name }) => name ?? [])
        const partitions = chosenPartitions(await existingTopics(client, names))
        const hanging = await findHangingTransactions(client, partitions, idleMs)
        const rows = hanging.map((one) => [
          one.topic,
          one.partition,
          one.startOffset,
          one.producerId,
          one.producerEpoch,
        ])
        return {
          json: hanging,
          text:
            rows.length === 0
              ? 'No hanging transactions found.\n'
              : table(['TOPIC', 'PARTITION', 'START-OFFSET', 'PRODUCER-ID', 'EPOCH'], rows),
        }
      }),
    )
  changeCommand(txn, 'abort <topic>', 'abort a hanging transaction by writing an abort marker to its partition')
    .requiredOption('-p, --partition <number>', 'the partition', wholeNumber('--partition'))
    .requiredOption(
      '--start-offset <offset>',
      'the first offset of the transaction, as find-hanging prints it',
      wholeNumber('--start-offset'),
    )
    .action((topic: string, options: AbortOptions) => {
      const { partition, startOffset } = options
      return changeAndPrint(options, abortTransactionChange, { topic, partition, startOffset }, (found) => ({
        json: found,
        text: `Aborted the transaction at offset ${startOffset} of ${topic}-${partition}.\n`,
      }))
    })
}
