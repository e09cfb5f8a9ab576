import type { Header, StreamRecord } from './record.ts'

export interface TestDriverOptions {
  /** Default: `test`. */
  readonly applicationId?: string
  /** The initial wall-clock time in milliseconds. Default: 0. */
  readonly wallClockTime?: number
  readonly deadLetterTopic?: string
  readonly lateRecordTopic?: string
}

export interface TestInputTopic<K, V> {
  /** Processes one record and commits. The timestamp defaults to the driver's wall-clock time. */
  pipe(key: K | null, value: V | null, timestamp?: number, headers?: readonly Header[]): void
}

/** Reading removes the records from the driver. */
export interface TestOutputTopic<K, V> {
  read(): StreamRecord<K | null, V | null>[]
  readPairs(): [K | null, V | null][]
}

export interface ProducedRecord extends StreamRecord<Buffer | null, Buffer | null> {
  readonly topic: string
}
