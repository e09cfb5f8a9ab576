/**
 * Writes the outputs, changelogs and offsets of all tasks with one producer. With exactly-once, outputs wait in memory
 * until the commit, so that a slow operator or an idle application keeps no transaction open.
 */
import { BrokerError, commitOffsets, partitionOfKey, Producer, recordBytes } from '@kavka/client'
import type { GroupMetadata, OffsetToCommit, PartitionResult, SendOptions, TopicRecords } from '@kavka/client'
import { BATCH_HEADER_BYTES, ErrorCode } from '@kavka/protocol'
import type { ChangelogRecord } from '../../state/changelog.ts'
import type { OutputRecord } from '../../task/task-ports.ts'
import { StreamsError } from '../../types/errors.ts'
import type { Environment } from '../base/environment.ts'
import { asError } from '../base/recoverable.ts'
import { UNLIMITED_MS } from '../base/settings.ts'

const BATCH_BYTES = 262_144
/** Records without a key stay in one partition for this many records, which keeps batches large. */
const STICKY_RECORDS = 256
/** What a buffered record needs beside its bytes. */
const RECORD_OVERHEAD_BYTES = 256
/** A new transaction is rejected for the few milliseconds in which the previous one completes. */
const RETRY_BACKOFF_MS = 10
const SHOWN_KEY_BYTES = 100
const NO_HEADERS: OutputRecord['headers'] = []

export interface ChangelogWrite {
  readonly topic: string
  readonly partition: number
  readonly records: readonly ChangelogRecord[]
  /** Receives an offset up to which the changelog has nothing that the store lacks. */
  readonly written: (offset: number) => void
}

export class Writer {
  /** The size of the outputs since the last commit. */
  uncommittedBytes = 0
  readonly #environment: Environment
  readonly #producer: Producer
  readonly #options: SendOptions
  #buffered = new Map<string, OutputRecord[]>()
  /** The value of `uncommittedBytes` at the last dispatch. */
  #dispatchedBytes = 0
  #inFlight: Promise<void>[] = []
  #isInTransaction = false
  #failure: Error | null = null

  constructor(environment: Environment, processId: string) {
    const { settings, properties, deps, admin } = environment
    this.#environment = environment
    this.#options = { acks: -1, timeoutMs: admin.config.requestTimeoutMs, compression: settings.compression }
    // The processing loop bounds the memory by committing, and limits the time of a commit.
    const producerProperties = {
      ...properties,
      'batch.size': BATCH_BYTES,
      'linger.ms': 0,
      'max.request.size': settings.recordBytesMax,
      'buffer.memory': Number.MAX_SAFE_INTEGER,
      'max.block.ms': UNLIMITED_MS,
      'delivery.timeout.ms': UNLIMITED_MS,
      'retry.backoff.ms': RETRY_BACKOFF_MS,
      ...(settings.isExactlyOnce && {
        'transactional.id': `${settings.applicationId}-${processId}`,
        'transaction.timeout.ms': settings.transactionTimeoutMs,
      }),
    }
    this.#producer = new Producer(producerProperties, { ...deps, createsTopics: false })
  }

  /** Fences the previous producer of this instance, and completes or aborts its transaction. */
  async open(): Promise<void> {
    this.#environment.routedTopics.restart()
    if (this.#environment.settings.isExactlyOnce) await this.#producer.initTransactions()
  }

  /** Copies the bytes, because a serde may reuse its buffer. Throws if the record is too large. */
  prepare(record: OutputRecord): OutputRecord {
    const { topic, timestamp, headers } = record
    const { recordBytesMax } = this.#environment.settings
    // The broker's size limit includes the header of the batch.
    const bytes = BATCH_HEADER_BYTES + recordBytes(record)
    if (bytes > recordBytesMax)
      throw new RangeError(`The record for topic ${topic} has ${bytes} bytes, but maxRequestSize is ${recordBytesMax}`)
    this.uncommittedBytes += bytes + RECORD_OVERHEAD_BYTES
    return {
      topic,
      key: copyOf(record.key),
      value: copyOf(record.value),
      timestamp,
      headers: headers.length === 0 ? NO_HEADERS : headers.map((one) => ({ key: one.key, value: copyOf(one.value) })),
      partitionKey: record.partitionKey && Buffer.from(record.partitionKey),
    }
  }

  send(prepared: OutputRecord): void {
    const ofTopic = this.#buffered.get(prepared.topic)
    if (ofTopic === undefined) this.#buffered.set(prepared.topic, [prepared])
    else ofTopic.push(prepared)
    // A timer that scans a store cannot be interrupted by a commit.
    const bufferedBytes = this.uncommittedBytes - this.#dispatchedBytes
    if (bufferedBytes > 2 * this.#environment.settings.uncommittedBytesMax) this.dispatch()
  }

  /** Hands the buffered outputs to the producer. */
  dispatch(): void {
    for (const [topic, records] of this.#buffered) {
      const first = this.#environment.random.below(2 ** 16)
      const partitionOf: TopicRecords['partitionOf'] = (index, { length }) => {
        const { key, partitionKey = key } = records[index]!
        if (partitionKey !== null) return partitionOfKey(partitionKey, length)
        return (first + Math.floor(index / STICKY_RECORDS)) % length
      }
      this.#produce({ topic, records, partitionOf }, () => {})
    }
    this.#buffered = new Map()
    this.#dispatchedBytes = this.uncommittedBytes
  }

  /** `committer` is called when the offsets are sent, so that they carry the latest member epoch. */
  async commit(
    changelogs: readonly ChangelogWrite[],
    offsets: readonly OffsetToCommit[],
    committer: () => GroupMetadata,
  ): Promise<void> {
    const { isExactlyOnce } = this.#environment.settings
    this.dispatch()
    await this.#environment.routedTopics.verify()
    // Without a transaction, a restored store must not know of a record whose output was lost.
    if (!isExactlyOnce) await this.#flush()
    for (const { topic, partition, records, written } of changelogs) {
      const done = ([result]: PartitionResult[]): void => written(result!.baseOffset + records.length)
      this.#produce({ topic, records, partitionOf: () => partition }, done)
    }
    // Once the offsets are accepted, the next owner of a task must find every record of the transaction.
    await this.#flush()
    const member = committer()
    if (isExactlyOnce) {
      this.#begin()
      await this.#producer.sendOffsetsToTransaction(offsets, member).catch(explainRejectedOffsets)
      await this.#producer.commitTransaction()
      this.#isInTransaction = false
    } else await commitOffsets(this.#producer.client, member.groupId, offsets, member).catch(explainRejectedOffsets)
    this.uncommittedBytes = 0
    this.#dispatchedBytes = 0
  }

  /** Spares the consumers of the output topics the wait for the transaction's timeout. */
  async abortTransaction(): Promise<void> {
    if (this.#isInTransaction) await this.#producer.abortTransaction()
  }

  close(): void {
    this.#producer.abort()
  }

  #begin(): void {
    if (this.#isInTransaction || !this.#environment.settings.isExactlyOnce) return
    this.#producer.beginTransaction()
    this.#isInTransaction = true
  }

  #produce(records: TopicRecords, done: (results: PartitionResult[]) => void): void {
    this.#begin()
    const failed = (cause: unknown): void => {
      const message = `Failed to write to topic ${records.topic}: ${asError(cause).message}${sizeAdvice(cause, records)}`
      this.#failure ??= new StreamsError(message, { cause })
    }
    this.#inFlight.push(this.#producer.sendAll([records], this.#options).then(done).catch(failed))
  }

  async #flush(): Promise<void> {
    const inFlight = this.#inFlight
    this.#inFlight = []
    await Promise.all(inFlight)
    if (this.#failure !== null) throw this.#failure
  }
}

/** A changelog record has no single input record, so only its key identifies an aggregate that has grown too large. */
function sizeAdvice(cause: unknown, { records }: TopicRecords): string {
  if (!(cause instanceof BrokerError) || cause.code !== ErrorCode.MESSAGE_TOO_LARGE) return ''
  const { key } = records.reduce((largest, one) => (recordBytes(one) > recordBytes(largest) ? one : largest))
  const shown = JSON.stringify(key && Buffer.from(key.subarray(0, SHOWN_KEY_BYTES)).toString())
  return ` The largest record has key ${shown}. Make its value smaller, or raise the topic's max.message.bytes`
}

function explainRejectedOffsets(cause: unknown): never {
  if (!(cause instanceof BrokerError) || cause.code !== ErrorCode.OFFSET_METADATA_TOO_LARGE) throw cause
  throw new StreamsError(
    `Failed to commit offsets: ${cause.message}. The metadata has entries for each store of a task. ` +
      'Raise the broker setting offset.metadata.max.bytes',
    { cause },
  )
}

function copyOf(bytes: Buffer | null): Buffer | null {
  return bytes === null ? null : Buffer.from(bytes)
}
