import { inspect } from 'node:util'

import { type Decode, decoderOf } from '../serdes/binary-forms.ts'
import { bytesOf } from '../state/binary-string.ts'
import type { KeyValueView } from '../state/key-value-store.ts'
import type { ReadOnlyKeyValueStore } from '../types/queries.ts'
import { StoreSerdes } from './store-serdes.ts'
import { rowOf, type TableReader } from './tables.ts'
import type { StoreDeclaration } from './typed-store.ts'

/** A table with all partitions of its topic. It has no changelog, because the topic restores it. */
export interface GlobalTableDeclaration extends StoreDeclaration {
  readonly topic: string
}

/**
 * Values keep the topic's bytes, and are decoded when they are read. An undecodable value thus fails only the records
 * that need it, and a newer record of its key repairs it.
 */
export class GlobalTableSerdes extends StoreSerdes {
  readonly #table: GlobalTableDeclaration
  readonly #decodeRow: Decode<unknown>

  constructor(applicationId: string, table: GlobalTableDeclaration) {
    super(applicationId, { ...table, store: table.spec.name })
    this.#table = table
    this.#decodeRow = decoderOf(table.value)
  }

  /** Producers can encode one key in several ways, such as JSON with spaces, so the store has its own encoding. */
  storedKey(bytes: Buffer | null): Buffer | null {
    const key = bytes === null ? null : (this.#table.key.deserialize(bytes, this.#table.topic) ?? null)
    return key === null ? null : bytesOf(this.keyBytes(key))
  }

  rowValue(key: unknown, bytes: string): unknown {
    const { topic, spec } = this.#table
    try {
      return this.#decodeRow(bytes, topic) ?? null
    } catch (cause) {
      const reason = cause instanceof Error ? cause.message : String(cause)
      throw new Error(
        `Cannot deserialize the value of key ${inspect(key)} in global table ${spec.name}: ${reason}. ` +
          `Write a valid value for the key to topic ${topic}`,
        { cause },
      )
    }
  }
}

export function globalReader(table: GlobalTableDeclaration): TableReader {
  return (context) => {
    const serdes = new GlobalTableSerdes(context.applicationId, table)
    const store = context.globalStore(table.spec.name)
    return (key) => {
      const entry = store.get(serdes.keyBytes(key))
      return entry && rowOf(serdes.rowValue(key, entry.value), entry.timestamp)
    }
  }
}

export function globalQueries<K, V>(serdes: GlobalTableSerdes, store: () => KeyValueView): ReadOnlyKeyValueStore<K, V> {
  const bound = (key: K | null): string | null => (key === null ? null : serdes.keyBytes(key))
  async function* range(from: K | null, to: K | null) {
    for await (const entry of store().range(bound(from), bound(to))) {
      const key = serdes.key(entry.key) as K
      yield { key, value: serdes.rowValue(key, entry.value) as V }
    }
  }
  const get = (key: K): V | null => {
    const entry = store().get(serdes.keyBytes(key))
    return entry === undefined ? null : (serdes.rowValue(key, entry.value) as V)
  }
  return { get, range, all: () => range(null, null) }
}
