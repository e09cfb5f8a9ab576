import type { ReadOnlyKeyValueStore } from './queries.ts'
import type { Header, RecordMetadata, StreamRecord } from './record.ts'
import type { Serde } from './serde.ts'

/** A store that `StreamsBuilder.store()` has declared. */
export interface StoreDefinition<K, V> {
  readonly name: string
  readonly key: Serde<K>
  readonly value: Serde<V>
}

/**
 * The part of a store that belongs to one task. Reads include uncommitted writes and return copies, so call `put` after
 * you change a value. Scan the store in an asynchronous timer callback.
 */
export interface KeyValueStore<K, V> extends ReadOnlyKeyValueStore<K, V> {
  /** A null value deletes the key. */
  put(key: K, value: V | null): void
  delete(key: K): void
}

export interface Timer {
  cancel(): void
}

/** Stream time advances only with records. A stream-time timer first fires after the task's first record. */
export type TimerClock = 'stream-time' | 'wall-clock'

export interface ProcessorContext<K, V> {
  readonly partition: number
  /** The highest timestamp that the task has processed, or -1. */
  readonly streamTime: number
  readonly wallClockTime: number
  /** The position of the current input record, or null in a timer callback. */
  readonly recordMetadata: RecordMetadata | null
  /** Returns a store that is listed in the processor's `stores` option. */
  store<SK, SV>(definition: StoreDefinition<SK, SV>): KeyValueStore<SK, SV>
  /** The timestamp and headers default to those of the current record. In a timer callback, the time is the timer's. */
  forward(key: K, value: V, options?: { readonly timestamp?: number; readonly headers?: readonly Header[] }): void
  /**
   * Calls `callback` every `interval` milliseconds, and skips missed intervals. If it returns a promise, the task
   * processes and commits nothing until the promise settles. An exception stops the application.
   */
  schedule(interval: number, clock: TimerClock, callback: (time: number) => void | Promise<void>): Timer
}

/** Called once for each task, after its stores are restored. Returns the function that processes the task's records. */
export type Processor<K, V, KOut, VOut> = (
  context: ProcessorContext<KOut, VOut>,
) => (record: StreamRecord<K, V>) => void

export interface ProcessOptions {
  readonly stores?: readonly StoreDefinition<unknown, unknown>[]
}
