import { assertPresent } from '@kavka/kernel'
import type { Forward } from '../operators/operator.ts'
import { InputWatermark, watermarkEntryOf } from '../time/input-watermark.ts'
import type { SubtopologySource } from '../topology/topology.ts'
import type { CommitMetadata } from './commit-metadata.ts'
import type { TaskContext } from './task-context.ts'
import type { InputRecord } from './task-ports.ts'

/** The buffered records of one input partition. Only the first is decoded, because its time decides the order. */
export class TaskInput {
  readonly source: SubtopologySource
  readonly watermark: InputWatermark
  readonly #context: TaskContext
  readonly #forwardFirst: () => void
  #records: readonly InputRecord[] = []
  #index = 0
  #isDecoded = false
  #key: unknown = null
  #value: unknown = null
  /** The consumer's position, which can be past transaction markers. */
  #position = -1
  #consumedEnd = -1
  leaderEpoch = -1
  /** The event time of the first record, once `decodeFirst` has returned true. */
  timestamp = -1
  partitionTime: number

  constructor(source: SubtopologySource, context: TaskContext, forward: Forward, committed: CommitMetadata) {
    this.source = source
    this.#context = context
    this.#forwardFirst = () => forward(this.#key, this.#value, this.timestamp)
    this.partitionTime = committed.partitionTime
    this.watermark = new InputWatermark(committed.entries.get(watermarkEntryOf(source.topic)) ?? -1)
  }

  get size(): number {
    return this.#records.length - this.#index
  }

  /** The offset to commit, or -1. */
  get offset(): number {
    return this.size > 0 ? this.#consumedEnd : Math.max(this.#consumedEnd, this.#position)
  }

  /** Unlike `offset`, it also passes the markers before the first buffered record. */
  get nextOffset(): number {
    return this.#records[this.#index]?.offset ?? this.offset
  }

  add(records: readonly InputRecord[]): void {
    if (records.length === 0) return
    this.#consumedEnd = this.offset
    this.#records = this.size === 0 ? records : this.#records.slice(this.#index).concat(records)
    this.#index = 0
  }

  advance(position: number): void {
    this.#position = position
  }

  /** Returns false if the first record has failed, or if its serde must load a schema first. */
  decodeFirst(): boolean {
    if (this.#isDecoded) return true
    const record = this.#records[this.#index] as InputRecord
    const { failedRecords } = this.#context
    if (failedRecords.size > 0 && failedRecords.has(record)) return false
    const { key, value, timestamp } = this.source
    let step = 'the key serde'
    try {
      if (this.#waitsForSerde(record)) return false
      this.#key = record.key === null ? null : (key.deserialize(record.key, record.topic) ?? null)
      step = 'the value serde'
      this.#value = record.value === null ? null : (value.deserialize(record.value, record.topic) ?? null)
      step = timestamp === undefined ? 'the timestamp check' : 'the timestamp extractor'
      this.timestamp = this.#eventTime(record)
      // The broker has already accepted the record's own timestamp.
      if (this.timestamp > record.timestamp) this.#context.rejectFutureTime(this.timestamp)
    } catch (cause) {
      failedRecords.set(record, { cause, operator: step, record, result: null })
      return false
    }
    this.#isDecoded = true
    return true
  }

  /** Returns false if the record has failed. It then has no effects, and is still the first. */
  processFirst(streamTime: number): boolean {
    const record = this.#records[this.#index] as InputRecord
    const context = this.#context
    context.record = record
    context.timestamp = this.timestamp
    context.headers = record.headers
    context.streamTime = streamTime
    if (this.source.asyncPath !== '') this.#putBackOnRollback(record)
    const failure = context.attempt(this.#forwardFirst)
    context.effects.settle()
    if (failure === null) {
      this.partitionTime = Math.max(this.partitionTime, this.timestamp)
      this.#remove(record)
    } else {
      context.failedRecords.set(record, failure)
      this.#isDecoded = false
    }
    return failure === null
  }

  /** Removes the first record, which has failed, or stops the task. Returns false if earlier records are pending. */
  rejectFirst(): boolean {
    const record = this.#records[this.#index] as InputRecord
    const { failedRecords, work } = this.#context
    if (!work.isIdle) return false
    this.#consumedEnd = record.offset
    this.#context.reject(assertPresent(failedRecords.get(record), 'the failure of a rejected record'))
    failedRecords.delete(record)
    this.#remove(record)
    return true
  }

  #putBackOnRollback(record: InputRecord): void {
    const { partitionTime, leaderEpoch } = this
    this.#context.effects.begin()
    this.#context.state.undo.onRollback(() => {
      if (this.#records[this.#index - 1] === record) this.#index--
      else if (this.#records[this.#index] !== record) this.#records = this.#records.toSpliced(this.#index, 0, record)
      this.#consumedEnd = record.offset
      this.#isDecoded = false
      this.partitionTime = partitionTime
      this.leaderEpoch = leaderEpoch
    })
  }

  #waitsForSerde(record: InputRecord): boolean {
    const { key, value } = this.source
    const loading =
      (record.key === null ? undefined : key.prepareFor?.(record.key, record.topic, this.#context.closing.signal)) ??
      (record.value === null ? undefined : value.prepareFor?.(record.value, record.topic, this.#context.closing.signal))
    if (loading === undefined) return false
    this.#blockOn(loading, record)
    return true
  }

  #blockOn(loading: Promise<void>, record: InputRecord): void {
    this.#context.work.blockOn(loading, (error) => {
      this.#context.record = record
      this.#context.stop(error, 'the serde')
    })
  }

  #eventTime({ timestamp, headers }: InputRecord): number {
    const extract = this.source.timestamp
    const time = extract?.({ key: this.#key, value: this.#value, timestamp, headers }, this.partitionTime)
    const result = extract === undefined ? timestamp : time
    if (result !== undefined && Number.isSafeInteger(result) && result >= 0) return result
    throw new RangeError(
      `Invalid timestamp ${result}; the source's timestamp option must return whole milliseconds >= 0`,
    )
  }

  #remove(record: InputRecord): void {
    this.#consumedEnd = record.offset + 1
    this.leaderEpoch = record.leaderEpoch
    this.#isDecoded = false
    if (++this.#index < this.#records.length) return
    // The records are views of a whole fetch response, which an idle input must not keep in memory.
    this.#records = []
    this.#index = 0
  }
}
