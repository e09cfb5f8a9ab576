/** The records of one partition that are sent together. They are encoded when they are added. */
import { assert } from '@kavka/kernel'
import { BATCH_HEADER_BYTES, BatchBuilder, recordsOf, sequenceAfter } from '@kavka/protocol'
import type { BatchOptions, RecordRanges, RecordToWrite } from '@kavka/protocol'
import type { BatchResult } from './batch-result.ts'
import type { SendOptions } from './producer-options.ts'
import type { ProducerRecord } from './producer-record.ts'
import { SpareBuffers } from './spare-buffers.ts'

/** Consecutive records of a batch that have the same receiver. */
export interface Span {
  readonly receiver: Receiver
  /** The number of earlier records in the partition's queue. */
  readonly position: number
  count: number
}

/** Gets one call for each batch that has some of its records. */
export interface Receiver {
  /** `offset` is that of the span's first record, or -1 if it is unknown. */
  written(span: Span, offset: number, result: BatchResult): void
  failed(span: Span, error: Error): void
}

/** The stream that records come from. */
export interface StreamSource {
  /** `position` is that of the first record. */
  open(partition: number, position: number): StreamRecords
}

/** The receiver of all records of a batch from a stream. */
export interface StreamRecords extends Receiver {
  readonly source: StreamSource
  note(id: number, timestamp: number, bytes: number): void
}

/** An upper bound for the bytes that a record needs in addition to its key, value and headers. */
const RECORD_OVERHEAD_BYTES = 21
const HEADER_OVERHEAD_BYTES = 10

export function recordBytes({ key, value, headers }: Omit<ProducerRecord<Uint8Array>, 'topic'>): number {
  const overhead = headers === undefined || headers.length === 0 ? RECORD_OVERHEAD_BYTES : overheadBytes(headers)
  return overhead + (key?.length ?? 0) + (value?.length ?? 0)
}

export function totalBytes(records: readonly RecordToWrite[]): number {
  let bytes = 0
  for (let index = 0; index < records.length; index++) bytes += recordBytes(records[index]!)
  return bytes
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
  /** A hint for the size of the buffer. */
  readonly expectedBytes: number
}

/** Shared by the batches into which the records of one call and partition were split. They are sent one at a time. */
export interface SplitCall {
  readonly records: readonly RecordToWrite[]
  writtenCount: number
  /** The error of one batch, which also fails the later ones. */
  failure: Error | null
}

/** All producers share it, so that an idle one holds no memory. */
const spareBuffers = new SpareBuffers(8 * 1024 * 1024)

export class RecordBatch {
  readonly createdMs: number
  readonly position: number
  readonly options: SendOptions | null
  readonly #builder: BatchBuilder
  /** Invariant: each record is in exactly one span, and the spans are in the order of the records. */
  readonly #spans: Span[] = []
  /** Set if the records come from a stream. Invariant: it is then their only receiver. */
  stream: StreamRecords | null = null
  count = 0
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

  constructor({ createdMs, position, options, expectedBytes }: BatchOrigin) {
    this.options = options
    this.createdMs = createdMs
    this.position = position
    this.#builder = new BatchBuilder(expectedBytes, spareBuffers)
  }

  /** `bytes` is the `totalBytes` of the records. */
  add(records: readonly RecordToWrite[], bytes: number, receiver: Receiver): void {
    const builder = this.#builder
    builder.reserve(bytes)
    for (let index = 0; index < records.length; index++) builder.add(records[index]!)
    this.#spans.push({ receiver, position: this.position + this.count, count: records.length })
    this.count += records.length
    this.bytes += bytes
  }

  openFor(stream: StreamRecords): void {
    this.stream = stream
    this.#spans.push({ receiver: stream, position: this.position, count: 0 })
  }

  /** Adds a record of the batch's stream. */
  append(record: RecordRanges, timestamp: number, bytes: number, id: number): void {
    this.#builder.append(record, timestamp)
    this.stream!.note(id, timestamp, bytes)
    this.#spans[0]!.count = ++this.count
    this.bytes += bytes
  }

  build(options: BatchOptions): Buffer {
    return this.#builder.build(options)
  }

  /** Decodes the records. The batch must not be in flight, because this overwrites its header. */
  records(): readonly RecordToWrite[] {
    const records = recordsOf(this.#builder.build(), 0)
    assert(records.ok, 'the producer cannot read its own batch')
    return records.value
  }

  /** Whether the batch has records of several `sendAll` calls. */
  get hasSeveralCalls(): boolean {
    return this.options !== null && this.#spans.length > 1
  }

  /** The index at which to split. The records of a call stay together if possible. */
  get #middle(): number {
    const middle = Math.ceil(this.count / 2)
    if (!this.hasSeveralCalls) return middle
    const { position, count } = this.#spans.findLast((span) => span.position <= this.position + middle)!
    return position - this.position || count
  }

  /** Splits a batch that the broker has rejected into two, preserving record order and sequence numbers. */
  halves(): readonly RecordBatch[] {
    return this.split([0, this.#middle])
  }

  /** `starts` has the index of the first record of each part. */
  split(starts: readonly number[]): readonly RecordBatch[] {
    const { createdMs, position, options } = this
    const records = this.records()
    return starts.map((start, index) => {
      const end = starts[index + 1] ?? this.count
      const expectedBytes = totalBytes(records.slice(start, end))
      const part = new RecordBatch({ createdMs, position: position + start, options, expectedBytes })
      for (const span of this.#spans) {
        const first = span.position - position
        const shared = records.slice(Math.max(start, first), Math.min(end, first + span.count))
        if (shared.length > 0) part.add(shared, totalBytes(shared), span.receiver)
      }
      part.stream = this.stream
      part.sendIndex = this.sendIndex
      part.isPlain = this.isPlain
      part.attempts = this.attempts
      part.failures = this.failures
      part.call = this.call
      if (this.baseSequence >= 0) part.baseSequence = sequenceAfter(this.baseSequence, start)
      return part
    })
  }

  succeed(result: BatchResult): void {
    const { baseOffset } = result
    // Only a response shows that a socket has finished with the bytes, and an earlier attempt may have had none.
    if (baseOffset >= 0 && this.attempts === 1) this.#builder.release()
    if (this.call !== null) this.call.writtenCount += this.count
    const spans = this.#spans
    for (let index = 0; index < spans.length; index++) {
      const span = spans[index]!
      span.receiver.written(span, baseOffset < 0 ? -1 : baseOffset + span.position - this.position, result)
    }
  }

  fail(error: Error): void {
    if (this.call !== null) this.call.failure ??= error
    for (const span of this.#spans) span.receiver.failed(span, error)
  }
}
