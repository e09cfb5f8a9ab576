/** Obtains the partition leaders and the producer ID that waiting batches need. */
import { ErrorCode } from '@kavka/protocol'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { isRetriable } from '../cluster/retriable.ts'
import { BrokerError, UnsupportedVersionError } from '../errors.ts'
import type { PartitionQueue, ProducerIdentity } from './partition-queue.ts'
import type { ProducerConfig } from './producer-keys.ts'
import type { PlainFallback, ProducerOptions } from './producer-options.ts'
import { noteFailure, retriesEndedError, retryTimeMs } from './retries.ts'
import type { Transactions } from './transactions.ts'

interface LookupDeps {
  readonly client: KafkaClient
  readonly transactions: Transactions | null
  readonly queues: ReadonlyMap<string, PartitionQueue>
  /** Called after each lookup. */
  readonly done: () => void
}

export class Lookups {
  readonly #config: ProducerConfig
  readonly #deps: LookupDeps
  readonly #mayCreate: boolean
  readonly #fallback: PlainFallback | null
  /** With a retry policy, a failed lookup counts against `retries`. Otherwise only the timeout limits it. */
  readonly #isCounted: boolean
  #isLookingUp = false

  constructor(config: ProducerConfig, options: ProducerOptions, deps: LookupDeps) {
    this.#config = config
    this.#deps = deps
    this.#mayCreate = options.createsTopics ?? false
    this.#fallback = options.plainFallback ?? null
    this.#isCounted = deps.client.retryPolicy !== null
  }

  /** Obtains one producer ID for all partitions that need one. */
  async identify(): Promise<void> {
    const { transactions, client } = this.#deps
    const isBlocked = (queue: PartitionQueue): boolean => queue.needsIdentity && queue.isIdle
    await this.#once(isBlocked, async () => {
      const identity = transactions === null ? await this.#newIdentity() : transactions.identity!
      const failure = transactions?.sendError ?? null
      if (failure !== null) throw failure
      for (const queue of this.#queues.filter(isBlocked)) {
        if (identity === null) queue.suspendIdempotence(client.scheduler.monotonicMs())
        else queue.resetIdentity(identity)
      }
    })
  }

  async findLeaders(): Promise<void> {
    const { client } = this.#deps
    const isBlocked = (queue: PartitionQueue): boolean =>
      !queue.isEmpty && client.cluster.trustedLeader(queue.partition) === null
    await this.#once(isBlocked, async () => {
      const topics = new Set(this.#queues.filter(({ isEmpty }) => !isEmpty).map(({ partition }) => partition.topic))
      await client.refresh([...topics], { ...this.#callOptions, mayCreate: this.#mayCreate })
      const leaderless = this.#queues.filter(isBlocked)
      if (!this.#isCounted) return leaderless.length === 0 ? undefined : client.pause(client.config.retryBackoffMs)
      for (const queue of leaderless) {
        const { topic } = queue.partition
        const code =
          client.cluster.topic(topic) === null ? client.cluster.errorOf(topic) : ErrorCode.LEADER_NOT_AVAILABLE
        if (topics.has(topic)) this.#count(queue, new BrokerError(code))
      }
    })
  }

  get #queues(): readonly PartitionQueue[] {
    return [...this.#deps.queues.values()]
  }

  /** A counted lookup is one attempt. The partition's backoff then applies, which does not delay other partitions. */
  get #callOptions(): { readonly timeoutMs: number; readonly shouldGiveUp: () => boolean } {
    return { timeoutMs: this.#config.deliveryTimeoutMs, shouldGiveUp: () => this.#isCounted }
  }

  /** Null if the cluster rejects the request and the producer can do without an ID. */
  async #newIdentity(): Promise<ProducerIdentity | null> {
    try {
      const { producerId, producerEpoch } = await this.#deps.client.toAnyBroker(
        'InitProducerId',
        { transactionalId: null, transactionTimeoutMs: 2 ** 31 - 1, producerId: -1, producerEpoch: -1 },
        this.#callOptions,
      )
      return { producerId, producerEpoch }
    } catch (error) {
      const isRejected = error instanceof UnsupportedVersionError || (error instanceof BrokerError && !error.retriable)
      if (this.#fallback === null || !isRejected) throw error
      this.#fallback.onRejected(error)
      return null
    }
  }

  /**
   * Runs only one lookup at a time. If lookups keep failing with retriable errors, the waiting batches eventually
   * expire.
   */
  async #once(isBlocked: (queue: PartitionQueue) => boolean, lookup: () => Promise<void>): Promise<void> {
    if (this.#isLookingUp) return
    this.#isLookingUp = true
    try {
      await lookup()
    } catch (error) {
      if (!isRetriable(error)) this.#failAll(error as Error)
      else if (this.#isCounted) for (const queue of this.#queues.filter(isBlocked)) this.#count(queue, error as Error)
    } finally {
      this.#isLookingUp = false
      this.#deps.done()
    }
  }

  /** Counts a failure for each waiting batch, unless the partition is still in its backoff. */
  #count(queue: PartitionQueue, failure: Error): void {
    const { client } = this.#deps
    if ((queue.dueInMs(client.scheduler.monotonicMs(), 0) ?? Infinity) > 0) return
    for (const batch of queue.waiting) noteFailure(batch, failure)
    for (const batch of queue.takeExpired(({ failures }) => failures > this.#config.retries))
      batch.fail(retriesEndedError(client, batch) ?? failure)
    const [first] = queue.waiting
    if (first !== undefined) queue.pauseUntil(retryTimeMs(client, first))
  }

  #failAll(error: Error): void {
    for (const queue of this.#queues) {
      if (!queue.isIdle) continue
      for (const batch of queue.takeExpired(() => true)) batch.fail(error)
    }
  }
}
