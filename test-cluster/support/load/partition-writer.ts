import { setTimeout as sleep } from 'node:timers/promises'
import { ConnectionLostError, NotConnectedError } from '@kavka/client'
import type { BrokerConnection } from '@kavka/client'
import { buildBatch, errorName } from '@kavka/protocol'
import type { ClusterClient } from '../client/cluster-client.ts'

/** An acknowledged batch and its expected position. */
export interface AcknowledgedBatch {
  readonly firstIndex: number
  readonly count: number
  readonly baseOffset: number
  readonly invokedMs: number
  readonly acknowledgedMs: number
  /**
   * The number of attempts. If it is greater than one, an earlier attempt may also have been stored. That creates a
   * duplicate unless the producer is idempotent.
   */
  readonly attempts: number
}

export interface PartitionWriterOptions {
  readonly topic: string
  readonly partition: number
  /** The prefix of every value. Must be unique among the writers of a topic. */
  readonly name: string
  readonly recordsPerBatch: number
  readonly valueBytes: number
  /** Null for a non-idempotent producer. */
  readonly producer: { readonly producerId: number; readonly producerEpoch: number } | null
  readonly nowMs: () => number
  /** An optional pause after each batch. */
  readonly pauseMs?: number
}

/** Without a backoff, the retries would overload a recovering cluster and distort the measurement. */
const RETRY_BACKOFF_MS = 10

/** Errors after which the batch is retried. Any other error stops the writer. */
const RETRIABLE = new Set([
  'NOT_LEADER_OR_FOLLOWER',
  'LEADER_NOT_AVAILABLE',
  'REQUEST_TIMED_OUT',
  'NOT_ENOUGH_REPLICAS',
  'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
  'UNKNOWN_TOPIC_OR_PARTITION',
  'KAFKA_STORAGE_ERROR',
  'FENCED_LEADER_EPOCH',
  'UNKNOWN_LEADER_EPOCH',
])

/** Writes batches sequentially to one partition with acks=all, and records every acknowledgment. */
export class PartitionWriter {
  readonly options: PartitionWriterOptions
  readonly acknowledged: AcknowledgedBatch[] = []
  /** The errors encountered, with counts by name. */
  readonly errors = new Map<string, number>()
  #stopped = false
  #nextIndex = 0
  readonly #client: ClusterClient
  #connection: BrokerConnection | null = null

  constructor(client: ClusterClient, options: PartitionWriterOptions) {
    this.#client = client
    this.options = options
  }

  stop(): void {
    this.#stopped = true
  }

  /** Runs until it is stopped or has written `batchesMax` batches. The batch in flight is completed first. */
  async run(batchesMax = Infinity): Promise<void> {
    const { pauseMs = 0 } = this.options
    while (!this.#stopped && this.acknowledged.length < batchesMax) {
      await this.#writeBatch()
      if (pauseMs > 0) await sleep(pauseMs)
    }
  }

  async #writeBatch(): Promise<void> {
    const { recordsPerBatch, nowMs } = this.options
    const firstIndex = this.#nextIndex
    const records = this.#batch(firstIndex)
    const invokedMs = nowMs()
    for (let attempts = 1; ; attempts++) {
      const baseOffset = await this.#attempt(records)
      if (baseOffset === null) {
        await sleep(RETRY_BACKOFF_MS)
        continue
      }
      this.acknowledged.push({
        firstIndex,
        count: recordsPerBatch,
        baseOffset,
        invokedMs,
        acknowledgedMs: nowMs(),
        attempts,
      })
      this.#nextIndex += recordsPerBatch
      return
    }
  }

  #batch(firstIndex: number): Buffer {
    const { name, partition, recordsPerBatch, valueBytes, producer } = this.options
    const records = Array.from({ length: recordsPerBatch }, (_, index) => ({
      timestamp: Date.now(),
      key: null,
      value: Buffer.from(`${name}/${partition}/${firstIndex + index}/`.padEnd(valueBytes, '.')),
    }))
    return buildBatch(records, producer === null ? {} : { ...producer, baseSequence: firstIndex % 2 ** 31 })
  }

  /** Returns the base offset, or null if the batch must be retried. */
  async #attempt(records: Buffer): Promise<number | null> {
    const { topic, partition } = this.options
    try {
      this.#connection ??= (await this.#client.leader(topic, partition))?.connection ?? null
      if (this.#connection === null) return this.#failed('no leader')
      const { responses } = await this.#connection.requestInVersion('Produce', 9, {
        acks: -1,
        timeoutMs: 10_000,
        topicData: [{ name: topic, partitionData: [{ index: partition, records }] }],
      })
      const answer = responses[0]!.partitionResponses[0]!
      if (answer.errorCode === 0) return answer.baseOffset
      const error = errorName(answer.errorCode)
      if (!RETRIABLE.has(error)) throw new Error(`${topic}-${partition}: ${error} ${answer.errorMessage ?? ''}`)
      return this.#failed(error)
    } catch (error) {
      if (!(error instanceof NotConnectedError || error instanceof ConnectionLostError)) throw error
      return this.#failed('connection lost')
    }
  }

  #failed(error: string): null {
    this.#connection = null
    this.errors.set(error, (this.errors.get(error) ?? 0) + 1)
    return null
  }
}
