/** Read-only views of the committed state of this instance. */
import type { Windowed } from './record.ts'

/** A method throws `InvalidStateStoreError` if the task that it needs is not running on this instance. */
export interface ReadOnlyKeyValueStore<K, V> {
  /** Returns null if the key has no value. */
  get(key: K): V | null
  /** The entries of the local tasks. Those of one task are ordered by the keys' bytes. Both bounds are included. */
  range(from: K | null, to: K | null): AsyncIterable<{ readonly key: K; readonly value: V }>
  all(): AsyncIterable<{ readonly key: K; readonly value: V }>
}

export interface WindowValue<K, V> {
  readonly key: K
  /** The start of the window. */
  readonly start: number
  readonly value: V
}

/** The bounds apply to the start of a window, and are both included. */
export interface ReadOnlyWindowStore<K, V> {
  get(key: K, start: number): V | null
  /** The windows of one key, oldest first. */
  fetch(key: K, from?: number, to?: number): AsyncIterable<WindowValue<K, V>>
  /** The windows of the local tasks. */
  fetchAll(from?: number, to?: number): AsyncIterable<WindowValue<K, V>>
}

export interface ReadOnlySessionStore<K, V> {
  /** The sessions of one key that overlap the bounds, oldest first. */
  fetch(key: K, from?: number, to?: number): AsyncIterable<{ readonly key: Windowed<K>; readonly value: V }>
}
