/** A Kafka producer: batches records, sends them to the partition leaders and reports the outcome of each record. */
import type { ClientDeps } from '../cluster/kafka-client.ts'
import { KafkaClient } from '../cluster/kafka-client.ts'
import { loadKeys } from '../config/load-config.ts'
import type { ClientProperties } from '../config/load-config.ts'
import { systemRandom } from '@kavka/kernel'
import type { RecordToWrite } from '@kavka/protocol'
import { ClientClosedError, ClientConfigError, ClientError } from '../errors.ts'
import { BufferMemory } from './buffer-memory.ts'
import { LeaderGate } from './leader-gate.ts'
import { Partitioner } from './partitioner.ts'
import { PendingMemory } from './pending-memory.ts'
import { producerKeys } from './producer-keys.ts'
import type { ProducerConfig } from './producer-keys.ts'
import type { ProducerOptions, SendOptions } from './producer-options.ts'
import { recordError, toWrite } from './producer-record.ts'
import type { ProducerRecord } from './producer-record.ts'
import { recordBytes, totalBytes } from './record-batch.ts'
import { keepRecords, RecordSets, UnknownPartitionError } from './record-sets.ts'
import type { CallDone, PartitionResult, TopicRecords } from './record-sets.ts'
import { RecordStream } from './record-stream.ts'
import type { StreamBatch, StreamDeps } from './record-stream.ts'
import { Sender } from './sender.ts'
import type { Delivered, RecordMetadata } from './single-record.ts'
import { TopicFinder } from './topic-finder.ts'
import { Transactions } from './transactions.ts'
import type { GroupMetadata } from './transactions.ts'
import { Undelivered } from './undelivered.ts'
import type { FlushGroup } from './undelivered.ts'
import type { OffsetToCommit } from '../group/committed-offsets.ts'

export class Producer {
  readonly client: KafkaClient
  readonly config: ProducerConfig
  readonly #partitioner: Partitioner
  readonly #topics: TopicFinder
  readonly #sender: Sender
  readonly #recordSets: RecordSets
  readonly #transactions: Transactions | null
  readonly #memory: BufferMemory
  /** The default `buffer.memory` does not limit the size of a record, so raising `max.request.size` is enough. */
  readonly #bufferedRecordBytesMax: number
  readonly #undelivered = new Undelivered()
  readonly #pending: PendingMemory
  #isEnding = false
  #closed = false

  /**
   * Does not connect until the first record. Throws ClientConfigError for invalid properties.
   * `stickyBytes` is the size after which records without a key move to another partition (default: `batch.size`).
   */
  constructor(properties: ClientProperties, deps: ClientDeps & ProducerOptions = {}, stickyBytes?: number) {
    this.config = loadKeys(producerKeys, properties)
    const { transactionalId, transactionTimeoutMs: timeoutMs } = this.config
    const isIdempotent = this.config.enableIdempotence && (this.config.acks === 'all' || this.config.acks === '-1')
    if (transactionalId !== null && !isIdempotent)
      throw new ClientConfigError('Must set acks to all and enable.idempotence to true in order to use transactions')
    this.client = new KafkaClient(properties, { watchesFencing: this.config.retries > 0, ...deps })
    const commitTimeoutMs = this.client.retryPolicy === null ? undefined : this.config.deliveryTimeoutMs
    this.#transactions =
      transactionalId === null ? null : new Transactions(this.client, { transactionalId, timeoutMs, commitTimeoutMs })
    this.#partitioner = new Partitioner(
      { ignoresKeys: this.config.partitionerIgnoreKeys, stickyBytes: stickyBytes ?? this.config.batchSize },
      deps.random ?? systemRandom,
    )
    this.#memory = new BufferMemory(this.config, this.client.scheduler)
    this.#bufferedRecordBytesMax = properties['buffer.memory'] === undefined ? Infinity : this.config.bufferMemory
    this.#topics = new TopicFinder(this.client, this.config, deps.createsTopics ?? true)
    this.#sender = new Sender(
      { ...this.config, enableIdempotence: isIdempotent },
      { client: this.client, transactions: this.#transactions },
      deps,
    )
    const gate = deps.keepsCallsWhole === true ? new LeaderGate(this.client, this.config) : null
    this.#recordSets = new RecordSets(this.client.cluster, this.#topics, this.#sender, gate)
    this.#pending = new PendingMemory(this.client.scheduler, deps.pendingLimits)
  }

  /**
   * Copies the record before it returns, so the caller can reuse its buffers. While `buffer.memory` is exhausted, the
   * copy waits behind earlier records and fails after `max.block.ms`.
   */
  send(record: ProducerRecord<Uint8Array>): Promise<RecordMetadata> {
    return new Promise((resolve, reject) => {
      this.deliver(record, (error, metadata) => (error === null ? resolve(metadata!) : reject(error)))
    })
  }

  /**
   * A callback version of `send` for high throughput. `delivered` is called once, with the error or the record's
   * metadata.
   */
  deliver(record: ProducerRecord<Uint8Array>, delivered: Delivered): void {
    const sendError = this.#sendError
    if (sendError !== null) return delivered(sendError, null)
    const invalid = recordError(record)
    if (invalid !== null) return this.#reject(invalid, delivered)
    const bytes = recordBytes(record)
    const sizeError = this.#sizeError(bytes)
    if (sizeError !== null) return this.#reject(sizeError, delivered)
    const { topic, partition } = record
    // A record that does not wait is encoded at once, which copies it.
    const mustWait = !this.#memory.hasRoomFor(bytes) || !this.#topics.isKnown(topic)
    const kept = toWrite(record, this.client.scheduler.wallMs(), mustWait)
    const flushGroup = this.#undelivered.add()
    let reservedBytes = 0
    const settled: Delivered = (error, metadata) => {
      if (error !== null) this.#transactions?.fail(error)
      this.#release(reservedBytes, flushGroup)
      delivered(error, metadata)
    }
    this.#memory.reserve(bytes, (memoryError) => {
      if (memoryError !== null) return settled(memoryError, null)
      reservedBytes = bytes
      if (this.#topics.isKnown(topic)) return this.#place(topic, partition, kept, bytes, settled)
      this.#topics.find(topic).then(
        () => this.#place(topic, partition, kept, bytes, settled),
        (error: Error) => settled(error, null),
      )
    })
    if (this.#memory.isExhausted) this.#sender.hurry(true)
  }

  /**
   * Sends records as one unit, with one result for each partition. No record is sent unless all of them have buffer
   * space and a partition. A unit that is larger than `buffer.memory` waits until the buffer is empty. The records are
   * not validated, and only the broker limits their size. They are copied only when they are encoded: see
   * `TopicRecords.keep`.
   */
  sendAll(topics: readonly TopicRecords[], options: SendOptions): Promise<PartitionResult[]> {
    return new Promise((resolve, reject) => {
      this.deliverAll(topics, options, (outcome) => (Array.isArray(outcome) ? resolve(outcome) : reject(outcome)))
    })
  }

  /** A callback version of `sendAll`. */
  deliverAll(topics: readonly TopicRecords[], options: SendOptions, delivered: CallDone): void {
    const sendError = this.#sendError
    if (sendError !== null) return delivered(sendError)
    let bytes = 0
    let recordCount = 0
    for (let index = 0; index < topics.length; index++) {
      bytes += totalBytes(topics[index]!.records)
      recordCount += topics[index]!.records.length
    }
    const pendingBytes = this.#pending.reserve(recordCount, bytes)
    if (typeof pendingBytes !== 'number') return this.#reject(pendingBytes, (error) => delivered(error!))
    const flushGroup = this.#undelivered.add()
    let reservedBytes = 0
    const done: CallDone = (outcome) => {
      this.#pending.release(pendingBytes)
      if (!Array.isArray(outcome)) this.#transactions?.fail(outcome)
      this.#release(reservedBytes, flushGroup)
      delivered(outcome)
    }
    if (this.#memory.hasRoomFor(bytes)) {
      this.#memory.take((reservedBytes = bytes))
      return this.#recordSets.send({ topics, options, done })
    }
    keepRecords(topics)
    this.#memory.reserve(bytes, (memoryError) => {
      if (memoryError !== null) return done(memoryError)
      reservedBytes = bytes
      this.#recordSets.send({ topics, options, done })
    })
    this.#sender.hurry(true)
  }

  /** For large inputs. Waits for the topic's metadata. `onBatch` is called when a batch is written or has failed. */
  async openStream(
    topic: string,
    onBatch: (batch: StreamBatch) => void,
    { limitsSize = true } = {},
  ): Promise<RecordStream> {
    while (!this.#topics.isKnown(topic)) await this.#topics.find(topic)
    const deps: StreamDeps = {
      client: this.client,
      partitioner: this.#partitioner,
      sender: this.#sender,
      memory: this.#memory,
      // Without `limitsSize`, only the broker limits the size of a record.
      errorFor: (bytes) => this.#sendError ?? (limitsSize ? this.#sizeError(bytes) : null),
      onFailure: (error) => this.#transactions?.fail(error),
      track: () => {
        const flushGroup = this.#undelivered.add()
        return (bytes) => this.#release(bytes, flushGroup)
      },
    }
    return new RecordStream(topic, deps, onBatch)
  }

  #sizeError(bytes: number): Error | null {
    if (bytes > this.config.maxRequestSize) return tooLarge(bytes, this.config.maxRequestSize, 'max.request.size')
    return bytes > this.#bufferedRecordBytesMax ? tooLarge(bytes, this.#bufferedRecordBytesMax, 'buffer.memory') : null
  }

  get #sendError(): Error | null {
    if (this.#closed) return new ClientClosedError()
    return this.#isEnding ? transactionEndingError() : (this.#transactions?.sendError ?? null)
  }

  /**
   * False if the record would wait for `buffer.memory`. `send` cannot block its caller, so a caller with a large input
   * must then await `roomFor` to keep its memory bounded.
   */
  hasRoomFor(record: ProducerRecord<Uint8Array>): boolean {
    return this.#memory.hasRoomFor(recordBytes(record))
  }

  /** Resolves when the record fits, without a timeout. It does not reserve the room. */
  roomFor(record: ProducerRecord<Uint8Array>): Promise<void> {
    const room = this.#memory.roomFor(recordBytes(record))
    if (this.#memory.isExhausted) this.#sender.hurry(true)
    return room
  }

  /** Sends buffered records regardless of `linger.ms`. Resolves when every earlier record has succeeded or failed. */
  flush(): Promise<void> {
    const flushed = this.#undelivered.flushed()
    this.#sender.hurry(this.#undelivered.isFlushing)
    return flushed
  }

  /**
   * Fences earlier producers with this `transactional.id`. Call it before the first transaction. After a failed abort,
   * it ends the open transaction, or rejects if this producer is fenced.
   */
  async initTransactions(): Promise<void> {
    await this.#transactional.init()
    this.#sender.renewIdentity()
  }

  beginTransaction(): void {
    this.#transactional.begin()
  }

  /** Resolves when the transaction is committed. Rejects if any record failed; the transaction must then be aborted. */
  async commitTransaction(): Promise<void> {
    await this.#end(true)
  }

  /**
   * Commits a group's offsets atomically with the transaction's records. Pass the consumer's `groupMetadata` as
   * `group`, so that a fenced member cannot commit.
   */
  async sendOffsetsToTransaction(offsets: readonly OffsetToCommit[], group: GroupMetadata): Promise<void> {
    if (this.#isEnding) throw transactionEndingError()
    await this.#transactional.commitOffsets(offsets, group)
  }

  async abortTransaction(): Promise<void> {
    await this.#end(false)
  }

  async #end(isCommitted: boolean): Promise<void> {
    const { identity } = this.#transactional
    if (this.#isEnding) throw transactionEndingError()
    this.#isEnding = true
    try {
      await this.flush()
      await this.#transactional.end(isCommitted)
      if (this.#transactional.identity !== identity) this.#sender.renewIdentity()
    } finally {
      this.#isEnding = false
    }
  }

  get #transactional(): Transactions {
    if (this.#transactions === null) throw new ClientConfigError('Transactions require transactional.id')
    return this.#transactions
  }

  /** Flushes and closes the connections. */
  async close(): Promise<void> {
    while (!this.#undelivered.isEmpty) await this.flush()
    this.abort()
  }

  /** Closes immediately. Pending records fail with ClientClosedError. */
  abort(): void {
    this.#closed = true
    this.#memory.close()
    this.#sender.close()
    this.client.close()
  }

  /** A transaction must not commit without one of its records. */
  #reject(error: Error, delivered: Delivered): void {
    this.#transactions?.fail(error)
    delivered(error, null)
  }

  #place(topic: string, wanted: number | undefined, record: RecordToWrite, bytes: number, delivered: Delivered): void {
    const { partitions } = this.client.cluster.topic(topic)!
    if (wanted !== undefined && (wanted < 0 || wanted >= partitions.length))
      return delivered(new UnknownPartitionError(topic, wanted, partitions.length), null)
    const partition = wanted ?? this.#partitioner.pick(topic, record.key, bytes, partitions)
    this.#sender.add({ topic, partition }, record, bytes, delivered)
  }

  #release(bytes: number, flushGroup: FlushGroup): void {
    this.#memory.release(bytes)
    this.#undelivered.settle(flushGroup)
    if (!this.#undelivered.isFlushing && !this.#memory.isExhausted) this.#sender.hurry(false)
  }
}

function transactionEndingError(): ClientError {
  return new ClientError('The transaction is being committed or aborted')
}

function tooLarge(bytes: number, bytesMax: number, setting: string): ClientError {
  return new ClientError(
    `The message is ${bytes} bytes when serialized which is larger than ${bytesMax}, which is the value of the ${setting} configuration.`,
  )
}
