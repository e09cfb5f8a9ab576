/**
 * The records of a consumer that have not been sent yet, counted in the node's read budget. They are only a cache:
 * whatever does not fit is dropped and fetched again. A feed that waits for new records holds nothing.
 */
import { memoryOf } from '@kavka/client'
import type { Consumer, ConsumerRecord } from '@kavka/client'
import type { HttpError, ReadBudget, ReadMemory } from '@kavka/http'
import { topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { RestCode, RestError } from './rest-error.ts'

/** The settings of every consumer of a feed. A poll is limited by memory, not by a number of records. */
export const FETCH_PROPERTIES = {
  'enable.auto.commit': 'false',
  'allow.auto.create.topics': 'false',
  'fetch.max.bytes': String(1024 * 1024),
  'max.partition.fetch.bytes': String(512 * 1024),
  'max.poll.records': String(2 ** 31 - 1),
} as const

const PAGE_BYTES_MIN = 128 * 1024
const PAGE_BYTES_MAX = 6 * 1024 * 1024
/** The memory of small records, as a multiple of their keys and values. */
const PAYLOAD_FACTOR = 8
/** A page also exists as text. */
const TEXT_FACTOR = 2
/** Covers a fetch that was already in flight when the records were dropped. */
const REFETCH_MS = 1_000

export class RecordFeed {
  readonly #consumer: Consumer
  readonly #memory: ReadMemory
  #records: readonly ConsumerRecord[] = []
  #recordBytes = 0
  /** The records of the last `take`, until `settle`. */
  #takenBytes = 0
  /** From `fetch` until `settle`, a request depends on `records`, so they cannot be reclaimed. */
  #isInUse = false
  /** A poll counts the batches that arrive during it when it ends. */
  #isPolling = false

  /** `reclaim` is called if another reader needs memory that this feed cannot drop. */
  constructor(consumer: Consumer, budget: ReadBudget, reclaim: () => void = () => {}) {
    this.#consumer = consumer
    this.#memory = budget.open(() => (this.#isInUse ? reclaim() : this.drop()))
    consumer.onFetched = () => {
      if (!this.#isPolling) this.#account()
    }
  }

  get records(): readonly ConsumerRecord[] {
    return this.#records
  }

  /** Adds records for a response with `bytesMax` of keys and values. Rejects with a 429 error if memory is short. */
  async fetch(timeoutMs: number, bytesMax: number, signal: AbortSignal): Promise<void> {
    const pageBytes = Math.min(PAGE_BYTES_MAX, Math.max(PAGE_BYTES_MIN, PAYLOAD_FACTOR * bytesMax))
    this.#isInUse = true
    await this.#poll(timeoutMs, pageBytes)
    if (this.#memory.tryResize(this.#heldBytes + this.#consumer.bufferedBytes)) return
    this.#consumer.dropBuffered()
    const neededBytes = this.#heldBytes
    if (this.#memory.tryResize(neededBytes)) return
    this.drop()
    await this.#memory.reserve(neededBytes, signal).catch((error: HttpError) => {
      throw signal.aborted ? error : new RestError(RestCode.NO_READ_MEMORY, error.message, error.headers)
    })
    await this.#poll(REFETCH_MS, pageBytes).finally(() => this.#account())
  }

  /** Removes the first records. Their memory stays counted until `settle`. */
  take(count: number): readonly ConsumerRecord[] {
    const [taken, bytesBefore] = [this.#records.slice(0, count), this.#recordBytes]
    this.#set(this.#records.slice(count))
    this.#takenBytes += bytesBefore - this.#recordBytes
    return taken
  }

  /** Call it when the response has been sent or has failed. */
  settle(): void {
    this.#isInUse = false
    this.#takenBytes = 0
    this.#account()
  }

  /** Forgets the records of a partition, or all records, after their position has changed or was lost. */
  forget(partition?: TopicPartition): void {
    const isKept = (record: ConsumerRecord): boolean =>
      partition !== undefined && (record.partition !== partition.partition || record.topic !== partition.topic)
    this.#set(this.#records.filter(isKept))
    this.#account()
  }

  /** Frees the records, and moves the consumer back to the first of them. */
  drop(): void {
    this.#consumer.dropBuffered()
    for (const record of firstRecordsOf(this.#records).values())
      this.#consumer.seek(record, record.offset, record.leaderEpoch)
    this.forget()
  }

  close(): void {
    this.#memory.close()
  }

  get #heldBytes(): number {
    return TEXT_FACTOR * (this.#recordBytes + this.#takenBytes)
  }

  async #poll(timeoutMs: number, pageBytes: number): Promise<void> {
    const limit = { bytesLeft: pageBytes - this.#recordBytes, recordBytesMax: this.#memory.recordBytesMax }
    if (limit.bytesLeft <= 0) return
    this.#isPolling = true
    const records = await this.#consumer.poll(timeoutMs, limit).finally(() => (this.#isPolling = false))
    this.#records = this.#records.concat(records)
    this.#recordBytes += records.reduce((sum, record) => sum + memoryOf(record), 0)
  }

  #set(records: readonly ConsumerRecord[]): void {
    this.#records = records
    this.#recordBytes = records.reduce((sum, record) => sum + memoryOf(record), 0)
  }

  #account(): void {
    if (this.#memory.tryResize(this.#heldBytes + this.#consumer.bufferedBytes)) return
    this.#consumer.dropBuffered()
    this.#memory.resize(this.#heldBytes)
  }
}

/** The first record of each partition, by partition name. */
export function firstRecordsOf(records: readonly ConsumerRecord[]): ReadonlyMap<string, ConsumerRecord> {
  const firsts = new Map<string, ConsumerRecord>()
  let last: ConsumerRecord | undefined
  for (const record of records) {
    if (record.partition !== last?.partition || record.topic !== last.topic)
      firsts.getOrInsert(topicPartitionName(record), record)
    last = record
  }
  return firsts
}
