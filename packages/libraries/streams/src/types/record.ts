export interface Header {
  readonly key: string
  readonly value: Buffer | null
}

/** The position of an input record. */
export interface RecordMetadata {
  readonly topic: string
  readonly partition: number
  readonly offset: number
}

export interface StreamRecord<K, V> {
  readonly key: K
  readonly value: V
  /** Milliseconds since the epoch. */
  readonly timestamp: number
  readonly headers: readonly Header[]
}

/** A time window excludes its end. A session window includes it. */
export interface Window {
  readonly start: number
  readonly end: number
}

/** The key of a windowed aggregate. */
export interface Windowed<K> {
  readonly key: K
  readonly window: Window
}

/** Why an operator dropped a record, as Kafka Streams does. */
export type DropReason = 'late' | 'null-key' | 'null-value'
