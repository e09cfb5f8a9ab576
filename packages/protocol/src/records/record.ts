/** A record header. Keys may repeat. */
export interface RecordHeader {
  readonly key: string
  readonly value: Buffer | null
}

/** A log record with absolute offset and timestamp. If the batch is uncompressed, key and value are views into it. */
export interface LogRecord {
  readonly offset: number
  /** Milliseconds since the epoch, or -1 if absent. In a LogAppendTime batch, this is the append time. */
  readonly timestamp: number
  /** Only for a legacy message whose `timestamp` is rounded. */
  readonly exactTimestamp?: bigint
  /** -1 without an idempotent producer. */
  readonly sequence: number
  readonly key: Buffer | null
  /** Null is a tombstone on compacted topics. */
  readonly value: Buffer | null
  readonly headers: readonly RecordHeader[]
}

export const NO_HEADERS: readonly RecordHeader[] = []
