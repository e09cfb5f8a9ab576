/** A hanging transaction is open in a partition but unknown to every coordinator. */
import { ErrorCode, topicPartitionName, TRANSACTION_STATE_TOPIC } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { BrokerError } from '../errors.ts'
import type { OpenTransaction } from './abort-marker.ts'
import { describeProducers } from './describe-producers.ts'
import { findTransaction, listTransactions } from './transactions.ts'

export interface PartitionTransaction extends OpenTransaction {
  readonly startOffset: number
  readonly lastTimestamp: number
}

/** Considers only transactions whose last record is at least `idleMs` old. */
export async function findHangingTransactions(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  idleMs: number,
): Promise<PartitionTransaction[]> {
  const newestMs = client.scheduler.wallMs() - idleMs
  const hanging: PartitionTransaction[] = []
  for (const one of await openTransactions(client, partitions))
    if (one.lastTimestamp <= newestMs && (await ownerOf(client, one)) === null && (await isStillOpen(client, one)))
      hanging.push(one)
  return hanging
}

/** Returns the open transaction that starts at the offset. It is hanging if no transactional ID is its `owner`. */
export async function transactionAt(
  client: KafkaClient,
  { topic, partition }: TopicPartition,
  startOffset: number,
): Promise<{ readonly transaction: PartitionTransaction; readonly owner: string | null } | null> {
  const transaction = (await openTransactions(client, [{ topic, partition }])).find(
    (one) => one.startOffset === startOffset,
  )
  if (transaction === undefined) return null
  const owner = await ownerOf(client, transaction)
  return owner !== null || (await isStillOpen(client, transaction)) ? { transaction, owner } : null
}

/** A transaction that ends while its coordinator is queried has no owner either. */
async function isStillOpen(client: KafkaClient, open: PartitionTransaction): Promise<boolean> {
  return (await openTransactions(client, [open])).some(({ startOffset }) => startOffset === open.startOffset)
}

async function openTransactions(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
): Promise<readonly PartitionTransaction[]> {
  return (await describeProducers(client, partitions)).flatMap(({ topic, partition, producers }) =>
    producers
      .filter(({ currentTxnStartOffset }) => currentTxnStartOffset >= 0)
      .map(({ currentTxnStartOffset, producerId, producerEpoch, coordinatorEpoch, lastTimestamp }) => ({
        topic,
        partition,
        startOffset: currentTxnStartOffset,
        producerId,
        producerEpoch,
        coordinatorEpoch: Math.max(0, coordinatorEpoch),
        lastTimestamp,
      })),
  )
}

/** Returns the transactional ID whose current transaction includes the partition, or null if there is none. */
async function ownerOf(client: KafkaClient, open: OpenTransaction): Promise<string | null> {
  for (const { transactionalId } of await listTransactions(client, { producerIdFilters: [open.producerId] })) {
    const found = await findTransaction(client, transactionalId)
    if (found?.partitions.some((one) => topicPartitionName(one) === topicPartitionName(open)) === true)
      return transactionalId
  }
  const offline = client.cluster.topic(TRANSACTION_STATE_TOPIC)?.partitions.find(({ leaderId }) => leaderId < 0)
  if (offline === undefined) return null
  throw new BrokerError(
    ErrorCode.COORDINATOR_NOT_AVAILABLE,
    `Cannot tell whether the transaction in ${topicPartitionName(open)} is hanging: ${TRANSACTION_STATE_TOPIC}-${offline.partition} is offline. Run kavka cluster health for the cause`,
  )
}
