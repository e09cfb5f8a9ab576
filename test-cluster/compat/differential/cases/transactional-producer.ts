/** Shared setup for the transaction cases: an initialized producer, optionally with an open transaction. */
import {
  addPartitionsToTxnRequestCodec,
  addPartitionsToTxnResponseCodec,
  describeTransactionsRequestCodec,
  describeTransactionsResponseCodec,
  endTxnRequestCodec,
  endTxnResponseCodec,
  findCoordinatorRequestCodec,
  findCoordinatorResponseCodec,
  initProducerIdRequestCodec,
  initProducerIdResponseCodec,
} from '@kavka/protocol'
import { eventually } from '../../../support/process/eventually.ts'
import type { Setting } from '../case.ts'
import type { Side } from '../side.ts'

export interface TransactionalProducer {
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
}

export const TIMEOUT_MS = 60_000
export const ORDERS = { name: 'orders', partitions: [0] }

/** Creates a producer that has called InitProducerId. */
export async function producer({ side, fresh }: Setting): Promise<TransactionalProducer> {
  return initialized(side, fresh('id'))
}

/** Creates a producer whose open transaction includes partition 0 of `orders`. */
export async function begun(setting: Setting): Promise<TransactionalProducer> {
  const began = await producer(setting)
  await begin(setting.side, began)
  return began
}

/** Creates a producer whose transaction has ended and whose markers are all written. */
export const ended =
  (committed: boolean) =>
  async (setting: Setting): Promise<TransactionalProducer> => {
    const began = await begun(setting)
    const { errorCode } = await setting.side.ask(endTxnRequestCodec, endTxnResponseCodec, 3, { ...began, committed })
    if (errorCode !== 0) throw new Error(`EndTxn: error ${errorCode}`)
    await settledState(setting, began)
    return began
  }

/** The first FindCoordinator request creates the transaction state topic. */
export async function findTransactionCoordinator(side: Side): Promise<void> {
  await eventually(
    async () => {
      const { errorCode } = await side.ask(findCoordinatorRequestCodec, findCoordinatorResponseCodec, 2, {
        key: 'first',
        keyType: 1,
      })
      return errorCode === 0
    },
    { what: 'transactions have a coordinator' },
  )
  await initialized(side, 'first')
}

export async function initialized(
  side: Side,
  transactionalId: string,
  transactionTimeoutMs = TIMEOUT_MS,
): Promise<TransactionalProducer> {
  return eventually(
    async () => {
      const { errorCode, producerId, producerEpoch } = await side.ask(
        initProducerIdRequestCodec,
        initProducerIdResponseCodec,
        4,
        { transactionalId, transactionTimeoutMs, producerId: -1, producerEpoch: -1 },
      )
      return errorCode === 0 ? { transactionalId, producerId, producerEpoch } : null
    },
    { what: `${transactionalId} has a producer id` },
  )
}

export async function begin(
  side: Side,
  { transactionalId, producerId, producerEpoch }: TransactionalProducer,
): Promise<void> {
  const { resultsByTopicV3AndBelow: results } = await side.ask(
    addPartitionsToTxnRequestCodec,
    addPartitionsToTxnResponseCodec,
    3,
    {
      v3AndBelowTransactionalId: transactionalId,
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: producerEpoch,
      v3AndBelowTopics: [ORDERS],
    },
  )
  const errorCode = results[0]!.resultsByPartition[0]!.partitionErrorCode
  if (errorCode !== 0) throw new Error(`AddPartitionsToTxn: error ${errorCode}`)
}

/** Returns the coordinator's transaction state once no markers are pending. */
export async function settledState(
  { side }: Setting,
  { transactionalId }: Pick<TransactionalProducer, 'transactionalId'>,
): Promise<unknown> {
  return eventually(
    async () => {
      const { transactionStates } = await side.ask(
        describeTransactionsRequestCodec,
        describeTransactionsResponseCodec,
        0,
        { transactionalIds: [transactionalId] },
      )
      const state = transactionStates[0]!
      return state.transactionState.startsWith('Prepare') ? null : state
    },
    { what: `the transaction of ${transactionalId} has its markers`, everyMs: 5 },
  )
}
