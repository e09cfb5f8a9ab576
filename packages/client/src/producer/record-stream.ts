/**
 * Writes many records to one topic. A record is encoded straight into its batch, and outcomes are reported for each
 * batch. Order, idempotence and retries are those of the producer's other records.
 */
import type { PartitionView } from '../cluster/cluster-view.ts'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import type { BatchResult } from './batch-result.ts'
import type { BufferMemory } from './buffer-memory.ts'
import type { Partitioner } from './partitioner.ts'
import { overheadBytes } from './record-batch.ts'
import type { Span, StreamRecords, StreamSource } from './record-batch.ts'
import { UnknownPartitionError } from './record-sets.ts'
import type { RecordSlice } from './record-slice.ts'
import type { Sender } from './sender.ts'

export interface StreamBatch {
  readonly partition: number
  /** The numbers that were passed to `write`, in the order of the offsets. */
  readonly ids: readonly number[]
  /** The create time of each record. */
  readonly timestamps: readonly number[]
  readonly outcome: Error | BatchResult
}

export interface StreamDeps {
  readonly client: KafkaClient
  readonly partitioner: Partitioner
  readonly sender: Sender
  readonly memory: BufferMemory
  /** The reason why the producer rejects a record of this size, or null. */
  readonly errorFor: (bytes: number) => Error | null
  readonly onFailure: (error: Error) => void
  /** Makes `flush` wait until the returned function releases the memory of a batch. */
  readonly track: () => (reservedBytes: number) => void
}

/** The records of one synchronous run share a reading of the clock, which is a large part of the cost of a record. */
const RECORDS_PER_CLOCK_READ = 64

export class RecordStream {
  readonly #topic: string
  readonly #deps: StreamDeps
  readonly #onBatch: (batch: StreamBatch) => void
  readonly #source: StreamSource = { open: (partition, position) => this.#open(partition, position) }
  /** Kept while the metadata lacks the topic, so that the records get the errors of their batches. */
  #partitions: readonly PartitionView[]
  #nowMs = 0
  /** The number of records that can still use `#nowMs` and `#partitions`. */
  #freshCount = 0
  readonly #expire = (): void => void (this.#freshCount = 0)

  /** The client must know the topic. */
  constructor(topic: string, deps: StreamDeps, onBatch: (batch: StreamBatch) => void) {
    this.#topic = topic
    this.#deps = deps
    this.#onBatch = onBatch
    this.#partitions = deps.client.cluster.topic(topic)!.partitions
  }

  /** True if `buffer.memory` is used up. `write` never waits, so await `room` first. */
  get isFull(): boolean {
    return !this.#deps.memory.hasRoomFor(1)
  }

  room(): Promise<void> {
    const { memory, sender } = this.#deps
    const room = memory.roomFor(1)
    if (memory.isExhausted) sender.hurry(true)
    return room
  }

  /** Copies the record. If it returns an error, the record is in no batch. */
  write(record: RecordSlice, id: number): Error | null {
    const { partitioner, sender, memory } = this.#deps
    const bytes = overheadBytes(record.headers) + record.keyEnd - record.keyStart + record.valueEnd - record.valueStart
    if (this.#freshCount-- === 0) this.#refresh()
    const partitions = this.#partitions
    let error = this.#deps.errorFor(bytes)
    if (error === null && record.partition !== undefined && partitions[record.partition] === undefined)
      error = new UnknownPartitionError(this.#topic, record.partition, partitions.length)
    if (error !== null) {
      this.#deps.onFailure(error)
      return error
    }
    const partition = record.partition ?? partitioner.pickFor(this.#topic, record, bytes, partitions)
    const batch = sender.batchOfStream(this.#topic, partition, bytes, this.#source)
    batch.append(record, record.timestamp ?? this.#nowMs, bytes, id)
    memory.take(bytes)
    return null
  }

  #refresh(): void {
    const { cluster, scheduler } = this.#deps.client
    this.#partitions = cluster.topic(this.#topic)?.partitions ?? this.#partitions
    this.#nowMs = scheduler.wallMs()
    this.#freshCount = RECORDS_PER_CLOCK_READ - 1
    void Promise.resolve().then(this.#expire)
  }

  #open(partition: number, firstPosition: number): StreamRecords {
    const release = this.#deps.track()
    const ids: number[] = []
    const timestamps: number[] = []
    let reservedBytes = 0
    let settledCount = 0
    const settle = ({ position, count }: Span, outcome: Error | BatchResult): void => {
      settledCount += count
      if (settledCount === ids.length) release(reservedBytes)
      const start = position - firstPosition
      const ofSpan = (all: number[]): number[] => (count === all.length ? all : all.slice(start, start + count))
      this.#onBatch({ partition, ids: ofSpan(ids), timestamps: ofSpan(timestamps), outcome })
    }
    return {
      source: this.#source,
      note: (id, timestamp, bytes) => {
        ids.push(id)
        timestamps.push(timestamp)
        reservedBytes += bytes
      },
      written: (span, _offset, result) => settle(span, result),
      failed: (span, error) => {
        this.#deps.onFailure(error)
        settle(span, error)
      },
    }
  }
}
