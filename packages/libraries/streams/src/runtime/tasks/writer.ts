/**
 * Writes the outputs, changelogs and offsets of all tasks with one producer. With exactly-once, outputs wait in memory
 * until the commit, so that a slow operator or an idle application keeps no transaction open.
 */
import { BrokerError, commitOffsets, partitionOfKey, Producer, recordBytes } from '@kavka/client'
import type { GroupMetadata, OffsetToCommit, StreamBatch } from '@kavka/client'
import { BATCH_HEADER_BYTES, ErrorCode } from '@kavka/protocol'
import { bytesOf } from '../../state/binary-string.ts'
import type { ChangelogRecord } from '../../state/changelog.ts'
import type { OutputRecord } from '../../task/task-ports.ts'
import { StreamsError } from '../../types/errors.ts'
import type { Environment } from '../base/environment.ts'
import { asError } from '../base/recoverable.ts'
import { UNLIMITED_MS } from '../base/settings.ts'
import { RecordBuffer } from './record-buffer.ts'
import type { BufferedSlice } from './record-buffer.ts'

const BATCH_BYTES = 262_144
/** Records without a key stay in one partition for this many records, which keeps batches large. */
const STICKY_RECORDS = 256
/** What a buffered record needs beside its bytes. */
const RECORD_OVERHEAD_BYTES = 64
const HEADER_OVERHEAD_BYTES = 180
/** A new transaction is rejected for the few milliseconds in which the previous one completes. */
const RETRY_BACKOFF_MS = 10
const SHOWN_KEY_BYTES = 100
/** The broker's size limit includes the header of the batch. */
const EMPTY_RECORD_BYTES = BATCH_HEADER_BYTES + recordBytes({ value: null })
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
  #buffered = new Map<string, RecordBuffer>()
  /** By topic: resolves when the producer has all dispatched records. It keeps their order, and never rejects. */
  readonly #handedOver = new Map<string, Promise<unknown>>()
  /** The value of `uncommittedBytes` at the last dispatch. */
  #dispatchedBytes = 0
  #inFlight: Promise<void>[] = []
  #isInTransaction = false
  #failure: Error | null = null

  constructor(environment: Environment, processId: string) {
    const { settings, properties, deps } = environment
    this.#environment = environment
    // The processing loop bounds the memory by committing, and limits the time of a commit.
    const producerProperties = {
      ...properties,
      acks: 'all',
      'compression.type': settings.compression,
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

  /** Copies the headers, because a processor may change them later. Throws if the record is too large. */
  prepare(record: OutputRecord): OutputRecord {
    const { topic, key, value, headers } = record
    const { recordBytesMax } = this.#environment.settings
    const emptyBytes =
      headers.length === 0 ? EMPTY_RECORD_BYTES : BATCH_HEADER_BYTES + recordBytes({ value: null, headers })
    const bytes = emptyBytes + (key?.length ?? 0) + (value?.length ?? 0)
    if (bytes > recordBytesMax)
      throw new RangeError(`The record for topic ${topic} has ${bytes} bytes, but maxRequestSize is ${recordBytesMax}`)
    this.uncommittedBytes += bytes + RECORD_OVERHEAD_BYTES + headers.length * HEADER_OVERHEAD_BYTES
    const copies =
      headers.length === 0 ? NO_HEADERS : headers.map((one) => ({ key: one.key, value: copyOf(one.value) }))
    return { topic, key, value, timestamp: record.timestamp, headers: copies, partitionKey: record.partitionKey }
  }

  send(prepared: OutputRecord): void {
    this.#buffered.getOrInsertComputed(prepared.topic, newBuffer).add(prepared)
    // A timer that scans a store cannot be interrupted by a commit.
    const bufferedBytes = this.uncommittedBytes - this.#dispatchedBytes
    if (bufferedBytes > 2 * this.#environment.settings.uncommittedBytesMax) this.dispatch()
  }

  /** Hands the buffered outputs to the producer. */
  dispatch(): void {
    for (const [topic, records] of this.#buffered) this.#produce(topic, records)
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
      const buffer = new RecordBuffer()
      for (const record of records) buffer.add(record)
      this.#produce(topic, buffer, partition, (baseOffset) => written(baseOffset + records.length))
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

  /** Without `partition`, the keys choose. `written` receives the lowest offset of the records. */
  #produce(topic: string, records: RecordBuffer, partition?: number, written?: (baseOffset: number) => void): void {
    this.#begin()
    const { promise: settled, resolve, reject } = Promise.withResolvers<number>()
    const failed = (cause: unknown): void => {
      const message = `Failed to write to topic ${topic}: ${asError(cause).message}${sizeAdvice(cause, records)}`
      this.#failure ??= new StreamsError(message, { cause })
    }
    this.#inFlight.push(settled.then(written).catch(failed))
    let pending = records.count
    let baseOffset = Infinity
    const onBatch = ({ ids, outcome }: StreamBatch): void => {
      if (!('baseOffset' in outcome)) return reject(outcome)
      baseOffset = Math.min(baseOffset, outcome.baseOffset)
      if ((pending -= ids.length) === 0) resolve(baseOffset)
    }
    const handOver = async (previous: Promise<unknown> | undefined): Promise<void> => {
      await previous
      const stream = await this.#producer.openStream(topic, onBatch, { limitsSize: false })
      const count = await this.#partitionCount(topic, partition ?? 0)
      const first = this.#environment.random.below(2 ** 16)
      records.drain((record, index) => {
        record.partition = partition ?? partitionOf(record, first + Math.floor(index / STICKY_RECORDS), count)
        const error = stream.write(record, index)
        if (error !== null) throw error
      })
    }
    this.#handedOver.set(topic, handOver(this.#handedOver.get(topic)).catch(reject))
  }

  /** `partition` may be newer than the cached metadata. */
  async #partitionCount(topic: string, partition: number): Promise<number> {
    const { client } = this.#producer
    if (client.cluster.topic(topic)?.partitions[partition] === undefined) await client.refresh([topic])
    const partitions = client.cluster.topic(topic)?.partitions
    if (partitions === undefined) throw new BrokerError(client.cluster.errorOf(topic))
    return partitions.length
  }

  async #flush(): Promise<void> {
    const inFlight = this.#inFlight
    this.#inFlight = []
    await Promise.all(inFlight)
    if (this.#inFlight.length === 0) this.#handedOver.clear()
    if (this.#failure !== null) throw this.#failure
  }
}

function newBuffer(): RecordBuffer {
  return new RecordBuffer()
}

/** `turn` chooses for a record without a key. */
function partitionOf(record: BufferedSlice, turn: number, count: number): number {
  const { partitionKey, partitionKeyStart, partitionKeyEnd } = record
  return partitionKey === null ? turn % count : partitionOfKey(partitionKey, count, partitionKeyStart, partitionKeyEnd)
}

/** A changelog record has no single input record, so only its key identifies an aggregate that has grown too large. */
function sizeAdvice(cause: unknown, { largestKey: key }: RecordBuffer): string {
  if (!(cause instanceof BrokerError) || cause.code !== ErrorCode.MESSAGE_TOO_LARGE) return ''
  const shown = JSON.stringify(key && bytesOf(key.slice(0, SHOWN_KEY_BYTES)).toString())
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
