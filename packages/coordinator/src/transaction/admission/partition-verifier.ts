/**
 * Before a leader appends the first batch of a transaction, it contacts the transaction coordinator (KIP-890). For
 * older clients, the leader verifies that the partition is in the transaction. For newer clients, the leader adds the
 * partition to the transaction.
 */
import { wholeClusterRestore } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import type { Scheduler } from '@kavka/kernel'
import { ErrorCode, TRANSACTION_STATE_TOPIC, ZERO_UUID } from '@kavka/protocol'
import type { AddPartitionsToTxnRequest, NodeId } from '@kavka/protocol'
import { BatchedRequests } from '../../runtime/batched-requests.ts'
import type { BrokerChannel } from '../../runtime/broker-channel.ts'
import type { TransactionalProducer, TransactionCoordinator } from '../transaction-coordinator-api.ts'
import { EPOCH_BUMP_VERSION } from '../core/transaction.ts'
import { topicIdsOf, verifyTopicPartition } from './verify-topic.ts'

const TRANSACTIONS_PER_REQUEST_MAX = 1_000
const PARTITIONS_PER_ADDITION_MAX = 10_000

type Question = AddPartitionsToTxnRequest['transactions'][number]

export interface PartitionVerification {
  readonly producer: TransactionalProducer
  readonly topic: string
  readonly partition: number
  readonly intent: 'add' | 'verify'
}

export interface PartitionVerifierDependencies {
  readonly nodeId: NodeId
  readonly brokers: BrokerChannel
  readonly coordinator: TransactionCoordinator
  readonly image: () => MetadataImage
  readonly scheduler: Pick<Scheduler, 'monotonicMs'>
  readonly onAnswered?: AnswerListener
  readonly createTransactionLog?: () => void
}

/** Called with the result and latency of each verification. */
export type AnswerListener = (errorCode: number, elapsedMs: number) => void

export class PartitionVerifier {
  readonly #deps: PartitionVerifierDependencies
  readonly #batches: BatchedRequests<Question, number>
  /**
   * The coordinator writes one change of a transaction at a time and rejects the others. Separate additions would each
   * wait for a backoff, so those of one producer epoch share a change.
   */
  readonly #additions: BatchedRequests<PartitionVerification, number, string>

  constructor(deps: PartitionVerifierDependencies) {
    this.#deps = deps
    this.#batches = new BatchedRequests({
      itemsMax: TRANSACTIONS_PER_REQUEST_MAX,
      keyOf: ({ transactionalId }) => transactionalId,
      send: (nodeId, transactions) => this.#send(nodeId, transactions),
    })
    this.#additions = new BatchedRequests({
      itemsMax: PARTITIONS_PER_ADDITION_MAX,
      keyOf: ({ topic, partition }) => `${topic}-${partition}`,
      send: async (_producer, additions) => {
        const errorCode = await this.#ask(additions)
        return additions.map(() => errorCode)
      },
    })
  }

  /** Returns an AddPartitionsToTxn error code, or NETWORK_EXCEPTION if the coordinator did not respond. */
  async ask(question: PartitionVerification): Promise<number> {
    const { scheduler } = this.#deps
    const startedMs = scheduler.monotonicMs()
    const { transactionalId, producerId, producerEpoch } = question.producer
    const asking =
      question.intent === 'add'
        ? this.#additions.ask(`${producerId} ${producerEpoch} ${transactionalId}`, question)
        : this.#ask([question])
    const errorCode = (await asking) ?? ErrorCode.NETWORK_EXCEPTION
    this.#deps.onAnswered?.(errorCode, scheduler.monotonicMs() - startedMs)
    return errorCode
  }

  /** Takes one verification, or additions of one producer epoch. The coordinator adds all partitions or none. */
  async #ask(questions: readonly PartitionVerification[]): Promise<number> {
    const { producer, partition, intent } = questions[0]!
    const { nodeId, coordinator, image } = this.#deps
    if (!image().topics.byName.has(TRANSACTION_STATE_TOPIC) && mayHaveForeignProducers(image()))
      this.#deps.createTransactionLog?.()
    const leader =
      image().topics.byName.get(TRANSACTION_STATE_TOPIC)?.partitions[coordinator.partitionOf(producer.transactionalId)]
        ?.leader ?? null
    if (leader === null) return ErrorCode.COORDINATOR_NOT_AVAILABLE
    const topics = Array.from(
      Map.groupBy(questions, ({ topic }) => topic),
      ([name, ofTopic]) => ({
        name,
        topicId: image().topics.byName.get(name)?.id ?? ZERO_UUID,
        partitions: ofTopic.map((one) => one.partition),
      }),
    )
    if (leader === nodeId) {
      if (intent === 'verify') {
        const refusal = await coordinator.confirm(producer.transactionalId)
        return refusal === ErrorCode.NONE ? verifyTopicPartition(coordinator, producer, topics[0]!, partition) : refusal
      }
      return coordinator.addPartitions({
        ...producer,
        partitions: new Map(topics.map(({ name, partitions }) => [name, new Set(partitions)])),
        topicIds: topicIdsOf(topics),
        clientVersion: EPOCH_BUMP_VERSION,
      })
    }
    const question = { ...producer, verifyOnly: intent === 'verify', topics }
    return (await this.#batches.ask(leader, question)) ?? ErrorCode.NETWORK_EXCEPTION
  }

  async #send(nodeId: NodeId, transactions: readonly Question[]): Promise<readonly number[] | null> {
    const response = await this.#deps.brokers.request(nodeId, 'AddPartitionsToTxn', { transactions })
    if (response === null) return null
    const results = new Map(
      response.resultsByTransaction.map(({ transactionalId, topicResults }) => [transactionalId, topicResults]),
    )
    return transactions.map(({ transactionalId }) => {
      if (response.errorCode !== ErrorCode.NONE) return response.errorCode
      return results.get(transactionalId)?.[0]?.resultsByPartition[0]?.partitionErrorCode ?? ErrorCode.NETWORK_EXCEPTION
    })
  }
}

/** A producer that keeps running across a restore or the cutover of a link may never look for its coordinator. */
function mayHaveForeignProducers(image: MetadataImage): boolean {
  return wholeClusterRestore(image) !== null || image.links.topics.size > 0
}

/**
 * Whether the coordinator was temporarily unavailable. The client does not know that the coordinator was contacted, so
 * the client must get a retriable error.
 */
export function isCoordinatorAway(errorCode: number): boolean {
  const away = [
    ErrorCode.NETWORK_EXCEPTION,
    ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
    ErrorCode.COORDINATOR_NOT_AVAILABLE,
    ErrorCode.NOT_COORDINATOR,
  ]
  return away.some((code) => code === errorCode)
}
