/** The records of one partition that are sent together, with their delivery callbacks. */
import { BATCH_HEADER_BYTES, buildBatch, sequenceAfter } from '@kavka/protocol'
import type { BatchOptions, RecordToWrite } from '@kavka/protocol'
import type { BatchResult } from './batch-result.ts'
import type { PackedRecords } from './packed-records.ts'
import type { SendOptions } from './producer-options.ts'
import type { ProducerRecord } from './producer-record.ts'

/** The position and timestamp of a produced record. */
export interface RecordMetadata {
  readonly topic: string
  readonly partition: number
  /** -1 if unknown, as with acks=0. */
  readonly offset: number
  readonly timestamp: number
}

export type Delivered = (error: Error | null, metadata: RecordMetadata | null, batch?: BatchResult) => void

interface Entry {
  readonly record: RecordToWrite
  readonly delivered: Delivered
}

/** An upper bound for the bytes that a record needs in addition to its key, value and headers. */
const RECORD_OVERHEAD_BYTES = 21
const HEADER_OVERHEAD_BYTES = 10

export function recordBytes({ key, value, headers = [] }: Omit<ProducerRecord<Uint8Array>, 'topic'>): number {
  return overheadBytes(headers) + (key?.length ?? 0) + (value?.length ?? 0)
}

/** The part of `recordBytes` that is not the key or the value. */
export function overheadBytes(headers: NonNullable<ProducerRecord<Uint8Array>['headers']>): number {
  let bytes = RECORD_OVERHEAD_BYTES
  for (const header of headers) bytes += HEADER_OVERHEAD_BYTES + header.key.length * 3 + (header.value?.length ?? 0)
  return bytes
}

export interface BatchOrigin {
  readonly createdMs: number
  /** The number of earlier records in the partition's queue. It orders batches even when sequence numbers are reset. */
  readonly position: number
  /** Set for the records of `sendAll`. */
  readonly options: SendOptions | null
}

/** Shared by the batches into which the records of one call and partition were split. They are sent one at a time. */
export interface SplitCall {
  readonly records: readonly RecordToWrite[]
  writtenCount: number
  /** The error of one batch, which also fails the later ones. */
  failure: Error | null
}

export class RecordBatch {
  readonly createdMs: number
  readonly position: number
  readonly options: SendOptions | null
  /** Invariant: empty if the batch has `packed` records. */
  readonly #entries: Entry[] = []
  packed: PackedRecords | null = null
  bytes = BATCH_HEADER_BYTES
  /** Assigned on the first attempt and kept for retries, so that the broker can deduplicate. */
  baseSequence = -1
  /** The number of the partition's batches whose first send attempt came before that of this batch. */
  sendIndex = -1
  /** An idempotent producer sends this batch without a producer ID. Invariant: `baseSequence` is then -1. */
  isPlain = false
  attempts = 0
  /** The failures that count against `retries`. A split is not one. */
  failures = 0
  lastFailure: Error | undefined = undefined
  /** Unless this is `fits`, the batch has one call, and waits for the `CallSplitter`. */
  size: 'fits' | 'large' | 'rejected' | 'checking' = 'fits'
  call: SplitCall | null = null

  constructor({ createdMs, position, options }: BatchOrigin) {
    this.options = options
    this.createdMs = createdMs
    this.position = position
  }

  add(record: RecordToWrite, bytes: number, delivered: Delivered): void {
    this.#entries.push({ record, delivered })
    this.bytes += bytes
  }

  get count(): number {
    return this.packed?.ids.length ?? this.#entries.length
  }

  build(options: BatchOptions): Buffer {
    return this.packed?.builder.build(options) ?? buildBatch(this.records, options)
  }

  /** Empty if the records are packed. */
  get records(): readonly RecordToWrite[] {
    return this.#entries.map(({ record }) => record)
  }

  /** Whether the batch has records of several `sendAll` calls. The records of one call share a callback. */
  get hasSeveralCalls(): boolean {
    return this.options !== null && this.#entries[0]!.delivered !== this.#entries.at(-1)!.delivered
  }

  /** The index at which to split. The records of a call stay together if possible. */
  get #middle(): number {
    const middle = Math.ceil(this.count / 2)
    if (!this.hasSeveralCalls) return middle
    const isOfMiddleCall = ({ delivered }: Entry): boolean => delivered === this.#entries[middle]!.delivered
    return this.#entries.findIndex(isOfMiddleCall) || this.#entries.findLastIndex(isOfMiddleCall) + 1
  }

  /** Splits a batch that the broker has rejected into two, preserving record order and sequence numbers. */
  halves(): readonly RecordBatch[] {
    return this.split([0, this.#middle])
  }

  /** `starts` has the index of the first record of each part. */
  split(starts: readonly number[]): readonly RecordBatch[] {
    const { createdMs, position, options } = this
    const packs = this.packed?.split(starts)
    return starts.map((start, index) => {
      const part = new RecordBatch({ createdMs, position: position + start, options })
      for (const { record, delivered } of this.#entries.slice(start, starts[index + 1]))
        part.add(record, recordBytes(record), delivered)
      part.packed = packs?.[index] ?? null
      if (part.packed !== null) part.bytes = part.packed.builder.bytes
      part.sendIndex = this.sendIndex
      part.isPlain = this.isPlain
      part.attempts = this.attempts
      part.failures = this.failures
      part.call = this.call
      if (this.baseSequence >= 0) part.baseSequence = sequenceAfter(this.baseSequence, start)
      return part
    })
  }

  succeed(topic: string, partition: number, result: BatchResult): void {
    this.packed?.settle(result)
    const { baseOffset, logAppendTimeMs } = result
    if (this.call !== null) this.call.writtenCount += this.#entries.length
    for (const [index, { record, delivered }] of this.#entries.entries()) {
      const metadata = {
        topic,
        partition,
        offset: baseOffset < 0 ? -1 : baseOffset + index,
        timestamp: logAppendTimeMs >= 0 ? logAppendTimeMs : record.timestamp,
      }
      delivered(null, metadata, result)
    }
  }

  fail(error: Error): void {
    this.packed?.settle(error)
    if (this.call !== null) this.call.failure ??= error
    for (const { delivered } of this.#entries) delivered(error, null)
  }
}
