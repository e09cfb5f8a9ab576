/** The records of one partition that are sent together, with their delivery callbacks. */
import { BATCH_HEADER_BYTES, sequenceAfter } from '@kavka/protocol'
import type { RecordToWrite } from '@kavka/protocol'
import type { ProducerRecord } from './producer-record.ts'

/** The position and timestamp of a produced record. */
export interface RecordMetadata {
  readonly topic: string
  readonly partition: number
  /** -1 if unknown, as with acks=0. */
  readonly offset: number
  readonly timestamp: number
}

export type Delivered = (error: Error | null, metadata: RecordMetadata | null) => void

interface Entry {
  readonly record: RecordToWrite
  readonly delivered: Delivered
}

/** An upper bound for the bytes that a record needs in addition to its key, value and headers. */
const RECORD_OVERHEAD_BYTES = 21
const HEADER_OVERHEAD_BYTES = 10

export function recordBytes({ key, value, headers = [] }: Omit<ProducerRecord<Uint8Array>, 'topic'>): number {
  let bytes = RECORD_OVERHEAD_BYTES + (key?.length ?? 0) + (value?.length ?? 0)
  for (const header of headers) bytes += HEADER_OVERHEAD_BYTES + header.key.length * 3 + (header.value?.length ?? 0)
  return bytes
}

export interface BatchOrigin {
  readonly createdMs: number
  /** The number of earlier records in the partition's queue. It orders batches even when sequence numbers are reset. */
  readonly position: number
}

export class RecordBatch {
  readonly createdMs: number
  readonly position: number
  readonly entries: Entry[] = []
  bytes = BATCH_HEADER_BYTES
  /** Assigned on the first attempt and kept for retries, so that the broker can deduplicate. */
  baseSequence = -1
  /** The number of the partition's batches whose first send attempt came before that of this batch. */
  sendIndex = -1
  attempts = 0

  constructor({ createdMs, position }: BatchOrigin) {
    this.createdMs = createdMs
    this.position = position
  }

  add(record: RecordToWrite, bytes: number, delivered: Delivered): void {
    this.entries.push({ record, delivered })
    this.bytes += bytes
  }

  get records(): readonly RecordToWrite[] {
    return this.entries.map(({ record }) => record)
  }

  /** Splits a batch that is too large for the broker into two, preserving record order and sequence numbers. */
  halves(): readonly [RecordBatch, RecordBatch] {
    const middle = Math.ceil(this.entries.length / 2)
    const { createdMs, position } = this
    const halves = [new RecordBatch(this), new RecordBatch({ createdMs, position: position + middle })] as const
    for (const [index, { record, delivered }] of this.entries.entries())
      halves[index < middle ? 0 : 1].add(record, recordBytes(record), delivered)
    for (const [index, half] of halves.entries()) {
      half.sendIndex = this.sendIndex
      if (this.baseSequence >= 0) half.baseSequence = sequenceAfter(this.baseSequence, index * middle)
    }
    return halves
  }

  succeed(topic: string, partition: number, baseOffset: number, appendTimeMs: number): void {
    for (const [index, { record, delivered }] of this.entries.entries()) {
      delivered(null, {
        topic,
        partition,
        offset: baseOffset < 0 ? -1 : baseOffset + index,
        timestamp: appendTimeMs >= 0 ? appendTimeMs : record.timestamp,
      })
    }
  }

  fail(error: Error): void {
    for (const { delivered } of this.entries) delivered(error, null)
  }
}
