/** Lists transactions and aborts them, through their coordinator or, if they are hanging, in their partition. */
import { describeTransactionsOn, findHangingTransactions } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { HttpError, route } from '@kavka/http'
import type { Route } from '@kavka/http'
import { abortTransactionChange, terminateTransactionChange } from '@kavka/operations'
import { TRANSACTION_STATE_TOPIC } from '@kavka/protocol'
import type { Access, ConsoleNode } from '../console-node.ts'
import * as contract from '../contracts/transactions.ts'
import { changeRoutes } from './change-routes.ts'
import { completenessOf } from './completeness.ts'
import { BROKER_TIMEOUT, fromEveryBroker } from './every-broker.ts'

async function transactionsOn(
  kafka: KafkaClient,
  access: Access,
  coordinator: number,
): Promise<contract.TransactionList['transactions']> {
  return (await describeTransactionsOn(kafka, coordinator, BROKER_TIMEOUT)).map((one) => ({
    transactionalId: one.transactionalId,
    state: one.state,
    producerId: String(one.producerId),
    producerEpoch: one.producerEpoch,
    coordinator,
    timeoutMs: one.timeoutMs,
    startedAtMs: one.startTimeMs < 0 ? null : one.startTimeMs,
    mayTerminate: access.may('Write', { type: 'TransactionalId', name: one.transactionalId }),
    partitions: [...one.partitions],
  }))
}

/** Coordinators hide the IDs that the caller may not describe, so their transactions would look hanging. */
function requireAllTransactionalIds(access: Access): void {
  if (access.mayDescribeAllTransactionalIds()) return
  const message = 'Authorization failed: recognizing a hanging transaction needs Describe on all transactional IDs'
  throw new HttpError(403, 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED', message)
}

export function transactionRoutes(node: ConsoleNode): readonly Route[] {
  return [
    route({
      ...contract.listTransactions,
      handle: async (context) => {
        const [{ kafka }, access] = [context, node.accessOf(context)]
        const results = await fromEveryBroker(kafka, (id) => transactionsOn(kafka, access, id))
        const transactions = results.flatMap(({ value }) => value ?? [])
        return {
          transactions: transactions.toSorted((a, b) => (a.transactionalId < b.transactionalId ? -1 : 1)),
          ...completenessOf(node, TRANSACTION_STATE_TOPIC, results),
        }
      },
    }),
    ...changeRoutes({
      ...contract.terminateTransaction,
      change: terminateTransactionChange,
      inputOf: ({ body }) => body,
      responseOf: () => ({ ok: true }) as const,
    }),
    route({
      ...contract.listHangingTransactions,
      handle: async (context) => {
        const access = node.accessOf(context)
        requireAllTransactionalIds(access)
        const partitions = [...node.image().topics.byName.values()]
          .filter(({ name }) => access.may('Read', { type: 'Topic', name }))
          .flatMap((topic) =>
            topic.partitions.map(({ leader }, partition) => ({ topic: topic.name, partition, leader })),
          )
        const online = partitions.filter(({ leader }) => leader !== null)
        const found = await findHangingTransactions(context.kafka, online, context.query.idleMs)
        const transactions = found.map(
          ({ topic, partition, startOffset, producerId, producerEpoch, lastTimestamp }) => ({
            topic,
            partition,
            startOffset,
            producerId: String(producerId),
            producerEpoch,
            lastTimestampMs: lastTimestamp < 0 ? null : lastTimestamp,
          }),
        )
        return { transactions, uncheckedPartitions: partitions.length - online.length }
      },
    }),
    ...changeRoutes({
      ...contract.abortHangingTransaction,
      change: abortTransactionChange,
      inputOf: (context) => {
        requireAllTransactionalIds(node.accessOf(context))
        return context.body
      },
      responseOf: () => ({ ok: true }) as const,
    }),
  ]
}
