import { findTransaction, listTransactions } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { isOpenState, listFromCoordinators, terminateTransactionChange } from '@kavka/operations'
import { topicPartitionName, TRANSACTION_STATE_TOPIC } from '@kavka/protocol'
import type { Command } from 'commander'
import { emptyListMessage } from '../../output/empty-list.ts'
import { objectTable, table } from '../../output/table.ts'
import { watchableCommand } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { changeAndPrint, changeCommand } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { runAndPrint } from '../../session/session.ts'
import { parseDuration } from '../../units.ts'
import { UsageError } from '../../usage-error.ts'
import { warnIfPartial } from '../group/group-messages.ts'
import { addHangingCommands } from './hanging.ts'

export function addTxnCommands(program: Command): void {
  const txn = program.command('txn').description('inspect and abort transactions')
  watchableCommand(txn, 'list', 'list transactional IDs and their states')
    .option('--open', 'list only open transactions')
    .option(
      '--older-than <duration>',
      'list only transactions that have been open longer than this, such as 5m',
      (text) => parseDuration(text, '--older-than'),
    )
    .action((options: ClientOptions & { readonly open?: true; readonly olderThan?: number }) =>
      runAndPrint(options, async (client) => {
        const { olderThan } = options
        const isOpenOnly = options.open === true || olderThan !== undefined
        const filters = olderThan === undefined ? {} : { durationFilter: olderThan }
        const list = await listFromCoordinators(client, TRANSACTION_STATE_TOPIC, (one) =>
          listTransactions(client, filters, one),
        )
        const isPartial = warnIfPartial(list, 'transactions', options)
        const rows = list.items
          .filter(({ state }) => !isOpenOnly || isOpenState(state))
          .map(({ transactionalId, state, producerId, coordinatorId }) => ({
            transactionalId,
            state,
            producerId,
            coordinator: coordinatorId,
          }))
          .toSorted((a, b) => (a.transactionalId < b.transactionalId ? -1 : 1))
        const empty = isOpenOnly
          ? 'No matching open transactions.\n'
          : emptyListMessage(client, 'transactions', 'a producer with a transactional.id starts one')
        return {
          json: rows,
          text:
            rows.length === 0 && !isPartial
              ? empty
              : objectTable(['TRANSACTIONAL-ID', 'STATE', 'PRODUCER-ID', 'COORDINATOR'], rows),
        }
      }),
    )
  watchableCommand(
    txn,
    'describe <transactional-ids...>',
    'show the state, producer, age and partitions of transactions',
  ).action((ids: readonly string[], options: ClientOptions) =>
    runAndPrint(options, async (client) => {
      const described = await Promise.all(ids.map((id) => describe(client, id)))
      return { json: described, text: described.map(textOf).join('\n') }
    }),
  )
  changeCommand(
    txn,
    'terminate <transactional-id>',
    'abort the open transaction of a transactional ID and fence its producer',
  ).action((transactionalId: string, options: ChangeOptions) =>
    changeAndPrint(options, terminateTransactionChange, { transactionalId }, () => {
      const row = { transactionalId, status: 'terminated' }
      return { json: row, text: objectTable(['TRANSACTIONAL-ID', 'STATUS'], [row]) }
    }),
  )
  addHangingCommands(txn)
}

async function describe(client: KafkaClient, transactionalId: string) {
  const found = await findTransaction(client, transactionalId)
  if (found === null)
    throw new UsageError(`kavka: transactional ID ${transactionalId} does not exist; \`kavka txn list\` shows the IDs`)
  const { state, producerId, producerEpoch, coordinatorId, timeoutMs, startTimeMs, partitions } = found
  const isOpen = isOpenState(state) && startTimeMs >= 0
  return {
    transactionalId,
    state,
    producerId,
    producerEpoch,
    coordinator: coordinatorId,
    timeoutMs,
    openMs: isOpen ? Math.max(0, Math.round(client.scheduler.wallMs() - startTimeMs)) : null,
    partitions,
  }
}

function textOf(one: Awaited<ReturnType<typeof describe>>): string {
  return table(
    [one.transactionalId, ''],
    [
      ['state', one.state],
      ['producer ID', one.producerId],
      ['producer epoch', one.producerEpoch],
      ['coordinator', one.coordinator],
      ['timeout', `${one.timeoutMs / 1_000}s`],
      ['open for', one.openMs === null ? null : `${Math.round(one.openMs / 1_000)}s`],
      ['partitions', one.partitions.map(topicPartitionName).toSorted().join(',')],
    ],
  )
}
