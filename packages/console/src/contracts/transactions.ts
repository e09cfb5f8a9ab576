import * as z from 'zod'
import { completeness } from './completeness.ts'
import { count, done, offset, topicPartition } from './fields.ts'

const transactionList = z.object({
  transactions: z.array(
    z.object({
      transactionalId: z.string(),
      state: z.string(),
      producerId: z.string(),
      producerEpoch: z.number(),
      coordinator: z.number(),
      timeoutMs: count,
      startedAtMs: count,
      mayTerminate: z.boolean().describe('Whether the principal has Write on the transactional ID'),
      partitions: z.array(topicPartition),
    }),
  ),
  ...completeness.shape,
})

/** With these fields, the request is refused if the transaction is another one. */
const chosenProducer = { producerId: z.string().max(20).optional(), producerEpoch: z.int().optional() }

const transactionStart = topicPartition.extend({ startOffset: offset })
const hangingTransactions = z.object({
  transactions: z.array(
    transactionStart.extend({ producerId: z.string(), producerEpoch: z.number(), lastTimestampMs: count }),
  ),
  uncheckedPartitions: z.number().describe('Partitions without a leader'),
})

export const listTransactions = {
  method: 'GET',
  path: '/transactions',
  summary: 'List transactions',
  response: transactionList,
} as const
export const terminateTransaction = {
  method: 'POST',
  path: '/transactions/terminate',
  summary: 'Abort the open transaction of a transactional ID and fence its producer',
  body: z.object({
    transactionalId: z.string().min(1).max(8_000),
    ...chosenProducer,
    startedAtMs: z.number().optional(),
  }),
  response: done,
} as const
export const listHangingTransactions = {
  method: 'GET',
  path: '/transactions/hanging',
  summary: 'Find hanging transactions in the topics that the principal may read',
  query: z.object({
    idleMs: z.coerce.number().int().min(0).default(10_000).describe('The minimum time since the last record'),
  }),
  response: hangingTransactions,
} as const
export const abortHangingTransaction = {
  method: 'POST',
  path: '/transactions/hanging/abort',
  summary: 'Abort a hanging transaction by writing an abort marker to its partition',
  body: transactionStart.extend(chosenProducer),
  response: done,
} as const

export type TransactionList = z.infer<typeof transactionList>
export type TransactionStart = z.infer<typeof transactionStart>
export type HangingTransactions = z.infer<typeof hangingTransactions>
