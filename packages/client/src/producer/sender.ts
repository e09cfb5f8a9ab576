/**
 * Sends batches to their partition leaders as soon as they are ready. Each broker can have several requests in flight,
 * each with at most one batch per partition.
 */
import { ErrorCode } from '@kavka/protocol'
import type { RecordToWrite, TopicPartition } from '@kavka/protocol'
import type { TimerHandle } from '@kavka/kernel'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { isRetriable } from '../cluster/retriable.ts'
import type { BrokerConnection } from '../connection/broker-connection.ts'
import { BrokerError, ClientClosedError, ClientError } from '../errors.ts'
import { CallSplitter } from './call-splitter.ts'
import { rejectsIdempotence, verdictOf } from './delivery.ts'
import { Lookups } from './lookups.ts'
import { PartitionQueue } from './partition-queue.ts'
import { produce } from './produce-request.ts'
import type { Outcome, Sent } from './produce-request.ts'
import type { ProducerConfig } from './producer-keys.ts'
import { isSameOptions } from './producer-options.ts'
import type { PlainFallback, ProducerOptions, SendOptions } from './producer-options.ts'
import type { Receiver, RecordBatch, StreamSource } from './record-batch.ts'
import { partitionOverheadBytes, requestRoomBytes } from './request-size.ts'
import { noteFailure, retriesEndedError, retryTimeMs } from './retries.ts'
import { SingleRecord } from './single-record.ts'
import type { Delivered } from './single-record.ts'
import type { Transactions } from './transactions.ts'

/** The records of one call for one partition. */
export interface PartitionCall extends TopicPartition, Receiver {
  readonly records: readonly RecordToWrite[]
  /** The `totalBytes` of the records. */
  readonly bytes: number
}

export class Sender {
  readonly #config: ProducerConfig
  readonly #client: KafkaClient
  readonly #transactions: Transactions | null
  readonly #isSerial: boolean
  readonly #fallback: PlainFallback | null
  readonly #lookups: Lookups
  readonly #requestRoomBytes: number
  /** Null unless the producer keeps its calls whole. */
  readonly #splitter: CallSplitter | null
  readonly #queues = new Map<string, PartitionQueue>()
  /** The same queues by topic and partition, so that finding one for a record builds no string. */
  readonly #queuesByTopic = new Map<string, PartitionQueue[]>()
  /** The number of in-flight requests per broker. */
  readonly #inFlightCounts = new Map<number, number>()
  /**
   * For each broker, the promise that prepares the latest request. These promises are chained, so that requests are
   * sent in the order in which their batches were taken from the queues.
   */
  readonly #sendOrder = new Map<number, Promise<BrokerConnection>>()
  #isHurried = false
  #isDue = false
  #timer: TimerHandle | null = null
  #closed = false

  constructor(
    config: ProducerConfig,
    deps: { readonly client: KafkaClient; readonly transactions: Transactions | null },
    options: ProducerOptions = {},
  ) {
    this.#config = config
    this.#client = deps.client
    this.#transactions = deps.transactions
    this.#isSerial = options.keepsOrder === true && !config.enableIdempotence
    this.#fallback = options.plainFallback ?? null
    this.#requestRoomBytes = requestRoomBytes(config, deps.client)
    this.#splitter = options.keepsCallsWhole === true ? new CallSplitter(deps.client, this.#requestRoomBytes) : null
    this.#lookups = new Lookups(config, options, { ...deps, queues: this.#queues, done: () => this.#scheduleDrain() })
  }

  add({ topic, partition }: TopicPartition, record: RecordToWrite, bytes: number, delivered: Delivered): void {
    if (this.#closed) return delivered(new ClientClosedError(), null)
    const queue = this.#queueOf(topic, partition)
    queue.add([record], bytes, null, new SingleRecord(queue.partition, record.timestamp, delivered))
    this.#scheduleDrain()
  }

  addAll(call: PartitionCall, options: SendOptions): void {
    const { topic, partition, records, bytes } = call
    if (this.#closed)
      return call.failed({ receiver: call, position: 0, count: records.length }, new ClientClosedError())
    const queue = this.#queueOf(topic, partition)
    if (this.#splitter === null) queue.addInBatches(records, options, call)
    else queue.addWhole(records, bytes, options, call)
    this.#scheduleDrain()
  }

  /** See `PartitionQueue.batchOfStream`. The sender must be open. */
  batchOfStream(topic: string, partition: number, bytes: number, source: StreamSource): RecordBatch {
    this.#scheduleDrain()
    return this.#queueOf(topic, partition).batchOfStream(bytes, source)
  }

  #queueOf(topic: string, partition: number): PartitionQueue {
    return this.#queuesByTopic.get(topic)?.[partition] ?? this.#newQueue({ topic, partition })
  }

  #newQueue({ topic, partition }: TopicPartition): PartitionQueue {
    const options = {
      clock: this.#client.scheduler,
      batchBytesMax: Math.min(this.#config.batchSize, this.#requestRoomBytes - partitionOverheadBytes(topic)),
      isIdempotent: this.#config.enableIdempotence,
      isSerial: this.#isSerial,
    }
    const queue = new PartitionQueue({ topic, partition }, options)
    this.#queues.set(`${topic}-${partition}`, queue)
    this.#queuesByTopic.getOrInsert(topic, [])[partition] = queue
    return queue
  }

  /** While set, batches are sent without waiting for `linger.ms`. */
  hurry(isHurried: boolean): void {
    this.#isHurried = isHurried
    if (isHurried) this.#scheduleDrain()
  }

  /** Called when the producer ID or epoch has changed. New batches restart at sequence 0. */
  renewIdentity(): void {
    for (const queue of this.#queues.values()) queue.requireIdentity()
  }

  close(): void {
    this.#closed = true
    this.#timer?.cancel()
    for (const queue of this.#queues.values()) for (const batch of queue.takeAll()) batch.fail(new ClientClosedError())
  }

  /** Defers draining, so that the records of one event-loop tick are handled together. */
  #scheduleDrain(): void {
    if (this.#isDue || this.#closed) return
    this.#isDue = true
    this.#client.scheduler.soon(() => {
      this.#isDue = false
      if (!this.#closed) this.#drain()
    })
  }

  #drain(): void {
    const nowMs = this.#client.scheduler.monotonicMs()
    const byLeader = new Map<number, PartitionQueue[]>()
    const busy: PartitionQueue[] = []
    let wakeInMs = Infinity
    for (const queue of this.#queues.values()) {
      if (queue.isEmpty) continue
      this.#expire(queue, nowMs)
      if (this.#fallback !== null) queue.fallBackIfNeeded(nowMs)
      busy.push(queue)
      const dueInMs = queue.dueInMs(nowMs, this.#isHurried ? 0 : this.#config.lingerMs)
      if (dueInMs === null) continue
      if (dueInMs > 0) wakeInMs = Math.min(wakeInMs, dueInMs)
      else if (queue.waiting[0]!.size !== 'fits') void this.#splitter!.check(queue).then(() => this.#scheduleDrain())
      else if (this.#config.enableIdempotence && queue.needsIdentity && !this.#startsNextEpoch(queue))
        void this.#lookups.identify()
      else this.#assign(queue, byLeader)
    }
    for (const [leaderId, queues] of byLeader) this.#sendTo(leaderId, queues)
    // Only the batches that still wait can expire, so a producer that has sent everything needs no timer.
    for (const { oldestWaitingMs } of busy)
      wakeInMs = Math.min(wakeInMs, Math.max(1, oldestWaitingMs + this.#config.deliveryTimeoutMs - nowMs))
    this.#wakeIn(wakeInMs)
  }

  #assign(queue: PartitionQueue, byLeader: Map<number, PartitionQueue[]>): void {
    const leaderId = this.#client.cluster.trustedLeader(queue.partition)
    if (leaderId === null) return void this.#lookups.findLeaders()
    const queues = byLeader.get(leaderId)
    if (queues === undefined) byLeader.set(leaderId, [queue])
    else queues.push(queue)
  }

  #wakeIn(delayMs: number): void {
    this.#timer?.cancel()
    this.#timer = delayMs === Infinity ? null : this.#client.scheduler.after(delayMs, () => this.#scheduleDrain())
  }

  #expire(queue: PartitionQueue, nowMs: number): void {
    const { deliveryTimeoutMs } = this.#config
    for (const batch of queue.takeExpired(({ createdMs }) => createdMs <= nowMs - deliveryTimeoutMs)) {
      const { topic, partition } = queue.partition
      const cause = batch.lastFailure === undefined ? '' : `. Last error: ${batch.lastFailure.message}`
      batch.fail(
        retriesEndedError(this.#client, batch) ??
          new ClientError(
            `Expiring ${batch.count} record(s) for ${topic}-${partition}:${Math.round(nowMs - batch.createdMs)} ms has passed since batch creation${cause}`,
          ),
      )
    }
    if (this.#splitter === null) return
    for (const batch of queue.takeExpired(({ call }) => call !== null && call.failure !== null))
      batch.fail(batch.call!.failure!)
  }

  #sendTo(leaderId: number, queues: PartitionQueue[]): void {
    const requests = this.#inFlightCounts.get(leaderId) ?? 0
    if (requests >= this.#config.maxInFlightRequestsPerConnection) return
    const sent: Sent[] = []
    let bytes = 0
    // The oldest batches go first, so that no partition starves if one request cannot take them all.
    queues.sort((a, b) => a.oldestWaitingMs - b.oldestWaitingMs)
    const { options } = queues[0]!.waiting[0]!
    for (const queue of queues) {
      if (!isSameOptions(queue.waiting[0]!.options, options)) continue
      bytes += queue.waiting[0]!.bytes + partitionOverheadBytes(queue.partition.topic)
      if (bytes > this.#requestRoomBytes && sent.length > 0) break
      // The topic is known because the partition has a leader.
      const { topicId } = this.#client.cluster.topic(queue.partition.topic)!
      const batch = queue.take()
      sent.push({ topicId, queue, batch })
    }
    this.#inFlightCounts.set(leaderId, requests + 1)
    void this.#deliver(leaderId, sent)
    // More batches of the same partitions may already be ready.
    if (queues.some(({ waiting }) => waiting.length > 0)) this.#scheduleDrain()
  }

  async #deliver(leaderId: number, sent: readonly Sent[]): Promise<void> {
    try {
      const connection = await this.#connectInOrder(leaderId, sent)
      const outcomes = await produce(connection, sent, {
        config: this.#config,
        timeoutMs: this.#client.config.requestTimeoutMs,
        transactionalId: this.#transactions?.transactionalId ?? null,
        versionMax: this.#transactions?.produceVersionMax,
      })
      // `close` has already failed every batch.
      if (!this.#closed) for (const [index, one] of sent.entries()) this.#settle(one, outcomes[index]!)
    } catch (error) {
      if (this.#closed) return
      this.#client.invalidateMetadata()
      for (const { queue, batch } of sent) {
        if (isRetriable(error) && batch.failures < this.#retriesOf(batch)) this.#sendAgain(queue, batch, error as Error)
        else this.#giveUp(queue, batch, error as Error)
      }
    } finally {
      this.#inFlightCounts.set(leaderId, this.#inFlightCounts.get(leaderId)! - 1)
      this.#scheduleDrain()
    }
  }

  #connectInOrder(leaderId: number, sent: readonly Sent[]): Promise<BrokerConnection> {
    const prepare = async (): Promise<BrokerConnection> => {
      await this.#transactions?.join(sent.map(({ queue }) => queue.partition))
      return this.#client.connectTo(leaderId)
    }
    const prepared = this.#sendOrder.get(leaderId)?.then(prepare, prepare) ?? prepare()
    this.#sendOrder.set(leaderId, prepared)
    return prepared
  }

  #settle({ queue, batch }: Sent, outcome: Outcome): void {
    if (this.#fallback !== null && !batch.isPlain && rejectsIdempotence(outcome.errorCode)) {
      this.#fallback.onRejected(new BrokerError(outcome.errorCode, outcome.errorMessage))
      queue.suspendIdempotence(this.#client.scheduler.monotonicMs())
      return queue.putBack(batch, [batch], 0)
    }
    const verdict = verdictOf(outcome, batch, queue, this.#retriesOf(batch))
    switch (verdict.kind) {
      case 'written':
        queue.settle(batch)
        return batch.succeed(outcome)
      case 'failed':
        return this.#giveUp(queue, batch, verdict.error)
      case 'split':
        if (this.#splitter === null || batch.options === null || batch.hasSeveralCalls)
          return queue.putBack(batch, batch.halves(), 0)
        batch.size = 'rejected'
        return queue.putBack(batch, [batch], 0)
      case 'reset-sequence':
        // The producer ID and epoch cannot change within a transaction.
        if (this.#transactions !== null)
          return this.#giveUp(queue, batch, new BrokerError(outcome.errorCode, outcome.errorMessage))
        queue.rejected(outcome.errorCode === ErrorCode.INVALID_PRODUCER_EPOCH ? 'fenced' : 'gap')
        return this.#sendAgain(queue, batch, new BrokerError(outcome.errorCode, outcome.errorMessage))
      case 'retry':
        this.#client.invalidateMetadata(queue.partition)
        return this.#sendAgain(queue, batch, new BrokerError(outcome.errorCode, outcome.errorMessage))
    }
  }

  #retriesOf({ isPlain }: RecordBatch): number {
    return isPlain ? this.#fallback!.retries : this.#config.retries
  }

  #sendAgain(queue: PartitionQueue, batch: RecordBatch, failure: Error): void {
    noteFailure(batch, failure)
    const elapsedMs = this.#client.scheduler.monotonicMs() - batch.createdMs
    this.#client.noteRetry({ reason: failure, attempts: batch.failures, elapsedMs })
    queue.putBack(batch, [batch], retryTimeMs(this.#client, batch))
  }

  #giveUp(queue: PartitionQueue, batch: RecordBatch, error: Error): void {
    queue.giveUp(batch)
    noteFailure(batch, error)
    batch.fail(retriesEndedError(this.#client, batch) ?? error)
  }

  /**
   * An idempotent producer bumps its epoch locally. The epoch of a transactional producer is controlled by its
   * coordinator.
   */
  #startsNextEpoch(queue: PartitionQueue): boolean {
    return this.#transactions === null && queue.startNextEpoch()
  }
}
