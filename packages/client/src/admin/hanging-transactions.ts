/** A hanging transaction is open in a partition but unknown to every coordinator. */
import { ErrorCode, topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { BrokerError } from '../errors.ts'
import { writeAbortMarker } from './abort-marker.ts'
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

/** Rejects with INVALID_TXN_STATE unless a hanging transaction starts at the offset. */
export async function abortHangingTransaction(
  client: KafkaClient,
  { topic, partition }: TopicPartition,
  startOffset: number,
): Promise<PartitionTransaction> {
  const where = `offset ${startOffset} of ${topic}-${partition}`
  const found = (await openTransactions(client, [{ topic, partition }])).find((one) => one.startOffset === startOffset)
  // A marker in one partition would break the atomicity of a transaction that can still commit.
  const owner = found === undefined ? null : await ownerOf(client, found)
  if (owner !== null)
    throw new BrokerError(
      ErrorCode.INVALID_TXN_STATE,
      `the transaction at ${where} is not hanging; abort it with \`kavka txn terminate ${owner}\``,
    )
  if (found === undefined || !(await isStillOpen(client, found)))
    throw new BrokerError(ErrorCode.INVALID_TXN_STATE, `no open transaction starts at ${where}`)
  const code = await writeAbortMarker(client, found)
  if (code !== ErrorCode.NONE) throw new BrokerError(code, `${where}: ${new BrokerError(code).message}`)
  return found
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
  return null
}
