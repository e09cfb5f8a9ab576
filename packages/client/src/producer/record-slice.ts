import type { RecordHeader, RecordRanges } from '@kavka/protocol'
import type { ProducerRecord } from './producer-record.ts'

const NO_HEADERS: readonly RecordHeader[] = []

/** A record for a `RecordStream`. The stream copies it, so one object can describe every record of an input. */
export class RecordSlice implements RecordRanges {
  key: Buffer | null = null
  keyStart = 0
  keyEnd = 0
  value: Buffer | null = null
  valueStart = 0
  valueEnd = 0
  headers = NO_HEADERS
  /** Default: chosen by the partitioner. */
  partition: number | undefined = undefined
  timestamp: number | undefined = undefined

  /** Invariant: the range of a null key is empty. */
  setKey(bytes: Buffer | null, start = 0, end = bytes?.length ?? 0): void {
    this.key = bytes
    this.keyStart = start
    this.keyEnd = end
  }

  /** Invariant: the range of a null value is empty. */
  setValue(bytes: Buffer | null, start = 0, end = bytes?.length ?? 0): void {
    this.value = bytes
    this.valueStart = start
    this.valueEnd = end
  }

  set(record: Omit<ProducerRecord, 'topic'>): this {
    this.setKey(record.key ?? null)
    this.setValue(record.value)
    this.headers = record.headers ?? NO_HEADERS
    this.partition = record.partition
    this.timestamp = record.timestamp
    return this
  }
}
