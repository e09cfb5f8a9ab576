/**
 * Writes many records to one topic. A record is encoded straight into its batch, and outcomes are reported for each
 * batch. Order, idempotence and retries are those of the producer's other records.
 */
import type { PartitionView } from '../cluster/cluster-view.ts'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import type { BatchResult } from './batch-result.ts'
import type { BufferMemory } from './buffer-memory.ts'
import { PackedRecords } from './packed-records.ts'
import type { PackSource } from './packed-records.ts'
import type { Partitioner } from './partitioner.ts'
import { overheadBytes } from './record-batch.ts'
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

export class RecordStream {
  readonly #topic: string
  readonly #deps: StreamDeps
  readonly #onBatch: (batch: StreamBatch) => void
  readonly #source: PackSource = { open: (partition, expectedBytes) => this.#open(partition, expectedBytes) }
  /** Kept while the metadata lacks the topic, so that the records get the errors of their batches. */
  #partitions: readonly PartitionView[]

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
    const { client, partitioner, sender, memory } = this.#deps
    const bytes = overheadBytes(record.headers) + record.keyEnd - record.keyStart + record.valueEnd - record.valueStart
    const partitions = (this.#partitions = client.cluster.topic(this.#topic)?.partitions ?? this.#partitions)
    let error = this.#deps.errorFor(bytes)
    if (error === null && record.partition !== undefined && partitions[record.partition] === undefined)
      error = new UnknownPartitionError(this.#topic, record.partition, partitions.length)
    if (error !== null) {
      this.#deps.onFailure(error)
      return error
    }
    const partition = record.partition ?? partitioner.pickFor(this.#topic, record, bytes, partitions)
    const packed = sender.packFor(this.#topic, partition, bytes, this.#source)
    packed.append(record, record.timestamp ?? client.scheduler.wallMs(), id)
    packed.reservedBytes += bytes
    memory.take(bytes)
    return null
  }

  #open(partition: number, expectedBytes: number): PackedRecords {
    const release = this.#deps.track()
    let settledCount = 0
    const settled = ({ ids, timestamps }: PackedRecords, outcome: Error | BatchResult): void => {
      if (!('baseOffset' in outcome)) this.#deps.onFailure(outcome)
      settledCount += ids.length
      if (settledCount === whole.ids.length) release(whole.reservedBytes)
      this.#onBatch({ partition, ids, timestamps, outcome })
    }
    const whole: PackedRecords = new PackedRecords(this.#source, settled, expectedBytes)
    return whole
  }
}
