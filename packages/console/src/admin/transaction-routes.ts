/** Lists transactions and aborts them, through their coordinator or, if they are hanging, in their partition. */
import {
  abortHangingTransaction,
  describeTransaction,
  describeTransactionsOn,
  findHangingTransactions,
  terminateTransaction,
} from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { HttpError, route } from '@kavka/http'
import type { Route } from '@kavka/http'
import type { Access, ConsoleNode } from '../console-node.ts'
import * as contract from '../contracts/transactions.ts'
import { BROKER_TIMEOUT, fromEveryBroker } from './every-broker.ts'
import { partitionsOf } from './partitions.ts'

async function transactionsOn(
  kafka: KafkaClient,
  access: Access,
  coordinator: number,
): Promise<contract.TransactionList['transactions']> {
  return (await describeTransactionsOn(kafka, coordinator, BROKER_TIMEOUT)).map((one) => ({
    transactionalId: one.transactionalId,
    state: one.state,
    producerId: String(one.producerId),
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
        const transactions = (await fromEveryBroker(kafka, (id) => transactionsOn(kafka, access, id))).flatMap(
          ({ value }) => value ?? [],
        )
        return { transactions: transactions.toSorted((a, b) => (a.transactionalId < b.transactionalId ? -1 : 1)) }
      },
    }),
    route({
      ...contract.terminateTransaction,
      handle: async ({ kafka, body: { transactionalId } }) => {
        // InitProducerId would create a mistyped ID instead of failing.
        await describeTransaction(kafka, transactionalId)
        await terminateTransaction(kafka, transactionalId)
        return { ok: true } as const
      },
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
        const transactions = found.map(({ topic, partition, startOffset, producerId, lastTimestamp }) => ({
          topic,
          partition,
          startOffset,
          producerId: String(producerId),
          lastTimestampMs: lastTimestamp < 0 ? null : lastTimestamp,
        }))
        return { transactions, uncheckedPartitions: partitions.length - online.length }
      },
    }),
    route({
      ...contract.abortHangingTransaction,
      handle: async (context) => {
        const { topic, partition, startOffset } = context.body
        requireAllTransactionalIds(node.accessOf(context))
        await partitionsOf(context.kafka, topic, [partition])
        await abortHangingTransaction(context.kafka, { topic, partition }, startOffset)
        return { ok: true } as const
      },
    }),
  ]
}
