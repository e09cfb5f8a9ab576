import { ErrorCode, TRANSACTION_STATE_TOPIC } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import type { RequestBody, ResponseOf } from '../connection/api.ts'
import { BrokerError } from '../errors.ts'
import type { AdminOptions } from './admin-options.ts'
import { requestFromCoordinators } from './coordinator-requests.ts'
import type { ListOptions } from './coordinator-requests.ts'

export interface ListedTransaction {
  readonly transactionalId: string
  readonly coordinatorId: number
  readonly producerId: number
  readonly state: string
}

export interface DescribedTransaction {
  readonly transactionalId: string
  readonly coordinatorId: number
  readonly producerId: number
  readonly producerEpoch: number
  readonly state: string
  readonly timeoutMs: number
  /** Negative when no transaction is open. */
  readonly startTimeMs: number
  readonly partitions: readonly TopicPartition[]
}

/** Lists the transactional IDs of the cluster. Each broker returns those that it coordinates. */
export async function listTransactions(
  client: KafkaClient,
  filters: RequestBody<'ListTransactions'>,
  options: ListOptions = {},
): Promise<ListedTransaction[]> {
  const answers = await requestFromCoordinators(client, TRANSACTION_STATE_TOPIC, 'ListTransactions', filters, {
    ...options,
    errorMessageOf: (nodeId) => `ListTransactions request sent to broker ${nodeId} failed with an unexpected exception`,
  })
  return answers.flatMap(({ nodeId, response }) =>
    response.transactionStates.map(({ transactionalId, producerId, transactionState }) => ({
      transactionalId,
      coordinatorId: nodeId,
      producerId,
      state: transactionState,
    })),
  )
}

/** Rejects with a BrokerError such as TRANSACTIONAL_ID_NOT_FOUND. */
export async function describeTransaction(client: KafkaClient, transactionalId: string): Promise<DescribedTransaction> {
  const coordinated = { type: 'transaction', key: transactionalId } as const
  const request = { transactionalIds: [transactionalId] }
  const found = (await client.toCoordinator(coordinated, 'DescribeTransactions', request)).transactionStates[0]!
  if (found.errorCode !== ErrorCode.NONE)
    throw new BrokerError(
      found.errorCode,
      `DescribeTransactions request for transactionalId \`${transactionalId}\` ${reasonOf(found.errorCode)}`,
    )
  return describedOf(found, await client.coordinatorOf(coordinated))
}

/** Describes all transactional IDs of one coordinator in two requests. */
export async function describeTransactionsOn(
  client: KafkaClient,
  coordinatorId: number,
  options: AdminOptions = {},
): Promise<DescribedTransaction[]> {
  const listed = await client.toBroker(coordinatorId, 'ListTransactions', {}, options)
  const request = { transactionalIds: listed.transactionStates.map(({ transactionalId }) => transactionalId) }
  const { transactionStates } = await client.toBroker(coordinatorId, 'DescribeTransactions', request, options)
  return transactionStates
    .filter(({ errorCode }) => errorCode === ErrorCode.NONE)
    .map((one) => describedOf(one, coordinatorId))
}

function describedOf(
  one: ResponseOf<'DescribeTransactions'>['transactionStates'][number],
  coordinatorId: number,
): DescribedTransaction {
  return {
    transactionalId: one.transactionalId,
    coordinatorId,
    producerId: one.producerId,
    producerEpoch: one.producerEpoch,
    state: one.transactionState,
    timeoutMs: one.transactionTimeoutMs,
    startTimeMs: one.transactionStartTimeMs,
    partitions: one.topics.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition }))),
  }
}

/** Null if the coordinator does not know the transactional ID. */
export async function findTransaction(
  client: KafkaClient,
  transactionalId: string,
): Promise<DescribedTransaction | null> {
  try {
    return await describeTransaction(client, transactionalId)
  } catch (error) {
    if (error instanceof BrokerError && error.code === ErrorCode.TRANSACTIONAL_ID_NOT_FOUND) return null
    throw error
  }
}

/** InitProducerId fences the current producer and aborts its open transaction. */
export async function terminateTransaction(client: KafkaClient, transactionalId: string): Promise<void> {
  await client.toCoordinator({ type: 'transaction', key: transactionalId }, 'InitProducerId', {
    transactionalId,
    transactionTimeoutMs: client.config.requestTimeoutMs,
  })
}

function reasonOf(errorCode: number): string {
  if (errorCode === ErrorCode.TRANSACTIONAL_ID_NOT_FOUND) return 'failed because the ID could not be found'
  return errorCode === ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
    ? 'failed due to authorization failure'
    : 'failed due to unexpected error'
}
