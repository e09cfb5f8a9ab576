import type { Logger, Scheduler, Signal } from '@kavka/kernel'
import { restorableTopic } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import { coordinatorPartitionFor, ErrorCode, TRANSACTION_STATE_TOPIC } from '@kavka/protocol'
import type { ReplicaManager } from '@kavka/replication'
import { boundProducers } from '@kavka/storage'
import type { Correlation, Now } from '../runtime/coordinator-core.ts'
import { isCurrentCoordinator } from '../runtime/current-coordinator.ts'
import { LogBackedCoordinator } from '../runtime/log-backed-coordinator.ts'
import type { ProducerIds } from './producer-ids.ts'
import type { Transaction } from './core/transaction.ts'
import { NEEDS_PRODUCER_ID, TransactionPartitionCore } from './core/transaction-partition-core.ts'
import type { MaybeAnswer } from './core/transaction-partition-core.ts'
import { idWeight } from './core/transaction-table.ts'
import type { MarkerOwner, MarkerSender } from './markers/marker-sender.ts'
import { refusedProducer } from './transaction-coordinator-api.ts'
import type {
  AddPartitionsInput,
  EndTransactionInput,
  InitProducerInput,
  ProducerIdResult,
  TransactionalProducer,
  TransactionCoordinator,
} from './transaction-coordinator-api.ts'

/** A request that waits longer than this for replication gets a retriable error. */
const WRITE_TIMEOUT_MS = 5_000
/** The transactional IDs are counted again after this many requests that may have added an ID. */
const COUNTED_EVERY = 1_000

export interface TransactionCoordinatorOptions {
  /** Used until `__transaction_state` exists. Its partition count never changes afterwards. */
  readonly transactionStateLogNumPartitions: number
  readonly transactionStateLogLoadBufferSize: number
  readonly transactionMaxTimeoutMs: number
  readonly transactionalIdExpirationMs: number
  /** The limit on transactional IDs across all partitions that this broker coordinates. */
  readonly transactionalIdsMax: number
}

export interface TransactionCoordinatorDependencies {
  readonly replicas: ReplicaManager
  readonly scheduler: Scheduler
  /** Clock for transaction timeouts and transactional id expiry. Default: `scheduler`. */
  readonly calendar?: Scheduler
  readonly logger: Logger
  readonly producerIds: ProducerIds
  readonly markers: MarkerSender
  image(): MetadataImage
  /** Returns false if the broker's lease has expired. The broker may then have been replaced without knowing it. */
  isCurrentBroker(): boolean
  /** Called with the load time of each partition of the internal topic. */
  readonly onLoaded?: (elapsedMs: number) => void
}

/**
 * A broker's transaction coordinator. It finds the partition that owns a transactional ID and passes the request to
 * that partition's core.
 */
export class LogBackedTransactionCoordinator implements TransactionCoordinator {
  readonly #options: TransactionCoordinatorOptions
  readonly #dependencies: TransactionCoordinatorDependencies
  readonly #coordinator: LogBackedCoordinator<TransactionPartitionCore>
  #uncounted = 0

  constructor(options: TransactionCoordinatorOptions, dependencies: TransactionCoordinatorDependencies) {
    this.#options = options
    this.#dependencies = dependencies
    const { replicas, scheduler, calendar = scheduler, logger, markers } = dependencies
    const owner: MarkerOwner = {
      coordinatorEpochOf: (partition) => this.#coordinator.leaderEpochOf(partition),
      written: (partition, producer) =>
        this.#coordinator.ask(
          partition,
          (core, now) => core.markersWritten(producer, now),
          () => {},
        ),
    }
    this.#coordinator = new LogBackedCoordinator(
      {
        topic: TRANSACTION_STATE_TOPIC,
        writeTimeoutMs: WRITE_TIMEOUT_MS,
        loadBufferBytes: options.transactionStateLogLoadBufferSize,
      },
      {
        replicas,
        scheduler,
        calendar,
        logger,
        createCore: (partition) => {
          markers.forget(partition)
          return new TransactionPartitionCore(
            {
              idExpirationMs: options.transactionalIdExpirationMs,
              transactionVersion: () => this.transactionVersion,
              isCurrent: () => isCurrentCoordinator(TRANSACTION_STATE_TOPIC, partition, dependencies),
            },
            { markersNeeded: (ending) => markers.send({ ...ending, coordinatorPartition: partition }, owner) },
          )
        },
        onLoaded: (partition, core, elapsedMs) => this.#loaded(partition, core, elapsedMs),
      },
    )
  }

  /** The finalized level of the feature. */
  get transactionVersion(): number {
    return this.#dependencies.image().features.get('transaction.version') ?? 0
  }

  partitionOf(transactionalId: string): number {
    const topic = this.#dependencies.image().topics.byName.get(TRANSACTION_STATE_TOPIC)
    return coordinatorPartitionFor(
      transactionalId,
      topic?.partitions.length ?? this.#options.transactionStateLogNumPartitions,
    )
  }

  initProducer(input: InitProducerInput): Promise<ProducerIdResult> {
    const { transactionMaxTimeoutMs } = this.#options
    if (input.transactionalId === '') return Promise.resolve(refusedProducer(ErrorCode.INVALID_REQUEST))
    if (input.transactionTimeoutMs <= 0 || input.transactionTimeoutMs > transactionMaxTimeoutMs) {
      return Promise.resolve(refusedProducer(ErrorCode.INVALID_TRANSACTION_TIMEOUT))
    }
    if ((this.#uncounted += idWeight(input)) >= COUNTED_EVERY) this.#boundIds()
    return this.#withProducerId(input.transactionalId, (core, correlation, newProducerId, now) =>
      core.initProducer(correlation, input, newProducerId, now),
    )
  }

  addPartitions(input: AddPartitionsInput): Promise<number> {
    if (input.transactionalId === '') return Promise.resolve(ErrorCode.INVALID_REQUEST)
    if (this.#namesDeletedTopic(input)) return Promise.resolve(ErrorCode.COORDINATOR_NOT_AVAILABLE)
    return this.#coordinator.request<number>(
      this.partitionOf(input.transactionalId),
      (core, correlation, now) => core.addPartitions(correlation, input, now),
      (errorCode) => errorCode,
    )
  }

  confirm(transactionalId: string): Promise<number> {
    if (transactionalId === '') return Promise.resolve(ErrorCode.INVALID_REQUEST)
    return this.#coordinator.request<number>(
      this.partitionOf(transactionalId),
      (core, correlation) => core.confirm(correlation),
      (errorCode) => errorCode,
    )
  }

  verifyPartition(producer: TransactionalProducer, topic: string, partition: number): number {
    if (producer.transactionalId === '') return ErrorCode.INVALID_REQUEST
    return this.#coordinator.ask(
      this.partitionOf(producer.transactionalId),
      (core) => core.verifyPartition(producer, topic, partition),
      (errorCode) => errorCode,
    )
  }

  endTransaction(input: EndTransactionInput): Promise<ProducerIdResult> {
    if (input.transactionalId === '') return Promise.resolve(refusedProducer(ErrorCode.INVALID_REQUEST))
    return this.#withProducerId(input.transactionalId, (core, correlation, newProducerId, now) =>
      core.endTransaction(correlation, input, newProducerId, now),
    ).then((result) => this.#dependencies.markers.commits.afterHold(result))
  }

  describe(transactionalId: string): Transaction | { readonly errorCode: number } {
    if (transactionalId === '') return { errorCode: ErrorCode.INVALID_REQUEST }
    return this.#coordinator.ask<Transaction | { readonly errorCode: number }>(
      this.partitionOf(transactionalId),
      (core) => core.transaction(transactionalId) ?? { errorCode: ErrorCode.TRANSACTIONAL_ID_NOT_FOUND },
      (errorCode) => ({ errorCode }),
    )
  }

  /**
   * A leader with stale metadata still serves a deleted topic, but gets no more markers. Its records would join the
   * producer's previous transaction, and a restore from the trash would give both one outcome.
   */
  #namesDeletedTopic({ topicIds }: AddPartitionsInput): boolean {
    const image = this.#dependencies.image()
    if (image.trash.size === 0) return false
    return [...(topicIds?.values() ?? [])].some((ids) => [...ids].some((id) => restorableTopic(image, id) !== null))
  }

  #boundIds(): void {
    this.#uncounted = 0
    const kept = new Map<TransactionPartitionCore, number>()
    const partitions = Array.from(this.#coordinator.cores(), (core) => {
      return { producerCount: core.producerCount, keepProducers: (count: number) => void kept.set(core, count) }
    })
    boundProducers(partitions, this.#options.transactionalIdsMax)
    if (kept.size > 0) this.#coordinator.askAll((core) => core.keepProducers(kept.get(core) ?? Infinity))
  }

  changesOf(transactionalId: string): Signal {
    return this.#coordinator.changesOf(this.partitionOf(transactionalId))
  }

  isLoaded(partition: number): boolean {
    return this.#coordinator.isLoaded(partition)
  }

  get isLoading(): boolean {
    return this.#coordinator.isLoading
  }

  *transactions(): Iterable<Transaction> {
    for (const core of this.#coordinator.cores()) yield* core.transactions()
  }

  get completionsToWriteAgain(): number {
    let count = 0
    for (const core of this.#coordinator.cores()) count += core.completionsToWriteAgain
    return count
  }

  stop(): void {
    this.#coordinator.stop()
  }

  /** Most requests need no new producer ID. A request that needs one is run again with a new ID. */
  async #withProducerId(
    transactionalId: string,
    operation: (
      core: TransactionPartitionCore,
      correlation: Correlation<MaybeAnswer<ProducerIdResult>>,
      newProducerId: number | null,
      now: Now,
    ) => void,
  ): Promise<ProducerIdResult> {
    const partition = this.partitionOf(transactionalId)
    const ask = (newProducerId: number | null): Promise<MaybeAnswer<ProducerIdResult>> =>
      this.#coordinator.request<MaybeAnswer<ProducerIdResult>>(
        partition,
        (core, correlation, now) => operation(core, correlation, newProducerId, now),
        refusedProducer,
      )
    const first = await ask(null)
    if (first !== NEEDS_PRODUCER_ID) return first
    const next = await this.#dependencies.producerIds.next()
    if (!next.ok) return refusedProducer(next.error)
    const second = await ask(next.value)
    return second === NEEDS_PRODUCER_ID ? refusedProducer(ErrorCode.CONCURRENT_TRANSACTIONS) : second
  }

  #loaded(partition: number, core: TransactionPartitionCore, elapsedMs: number): void {
    this.#dependencies.onLoaded?.(elapsedMs)
    if (core.unreadableRecords === 0) return
    this.#dependencies.logger.warn(
      { topic: TRANSACTION_STATE_TOPIC, partition, records: core.unreadableRecords },
      'Skipped malformed records while loading transaction state',
    )
  }
}
