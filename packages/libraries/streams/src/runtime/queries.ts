/** The typed, read-only stores that an application queries. */
import { globalQueries, GlobalTableSerdes } from '../operators/global-table.ts'
import { KeyValueView } from '../state/key-value-store.ts'
import { SessionView } from '../state/session-store.ts'
import { WindowView } from '../state/window-store.ts'
import type { CompiledTopology } from '../topology/topology.ts'
import type { KeyQueryMetadata } from '../types/application.ts'
import { InvalidStateStoreError } from '../types/errors.ts'
import type { ReadOnlyKeyValueStore, ReadOnlySessionStore, ReadOnlyWindowStore } from '../types/queries.ts'
import { QueriedStore } from './queried-store.ts'
import type { Current } from './queried-store.ts'

export class Queries {
  readonly #topology: CompiledTopology
  readonly #current: Current

  constructor(topology: CompiledTopology, current: Current) {
    this.#topology = topology
    this.#current = current
  }

  metadata(name: string, key: unknown): KeyQueryMetadata {
    return new QueriedStore(this.#topology, this.#current, name).metadata(key)
  }

  keyValue<K, V>(name: string): ReadOnlyKeyValueStore<K, V> {
    const table = this.#topology.globalTables.find(({ spec }) => spec.name === name)
    if (table !== undefined)
      return globalQueries(new GlobalTableSerdes(this.#topology.applicationId, table), () => this.#globalStore(name))
    const store = new QueriedStore<K, V>(this.#topology, this.#current, name, 'keyValue')
    const bound = (key: K | null): string | null => (key === null ? null : store.keyBytes(key))
    const range: ReadOnlyKeyValueStore<K, V>['range'] = (from, to) =>
      store.scan(
        KeyValueView,
        null,
        (view) => view.range(bound(from), bound(to)),
        (entry) => ({ key: store.key(entry.key), value: store.value(entry.value) }),
      )
    const get = (key: K): V | null => {
      const bytes = store.keyBytes(key)
      const found = store.find(KeyValueView, bytes, (view) => view.get(bytes))
      return found === undefined ? null : store.value(found.value)
    }
    return { get, range, all: () => range(null, null) }
  }

  window<K, V>(name: string): ReadOnlyWindowStore<K, V> {
    const store = new QueriedStore<K, V>(this.#topology, this.#current, name, 'window')
    const scan = (key: string | null, from = 0, to = Infinity) =>
      store.scan(
        WindowView,
        key,
        (view) => (key === null ? view.fetchAll(from, to) : view.fetch(key, from, to)),
        (entry) => ({ key: store.key(entry.key), start: entry.start, value: store.value(entry.value) }),
      )
    const get = (key: K, start: number): V | null => {
      const bytes = store.keyBytes(key)
      const found = store.find(WindowView, bytes, (view) => view.get(bytes, start))
      return found === undefined ? null : store.value(found.value)
    }
    return {
      get,
      fetch: (key, from, to) => scan(store.keyBytes(key), from, to),
      fetchAll: (from, to) => scan(null, from, to),
    }
  }

  session<K, V>(name: string): ReadOnlySessionStore<K, V> {
    const store = new QueriedStore<K, V>(this.#topology, this.#current, name, 'session')
    const fetch: ReadOnlySessionStore<K, V>['fetch'] = (key, from, to) => {
      const bytes = store.keyBytes(key)
      return store.scan(
        SessionView,
        bytes,
        (view) => view.fetch(bytes, from, to),
        ({ start, end, value }) => ({ key: { key, window: { start, end } }, value: store.value(value) }),
      )
    }
    return { fetch }
  }

  #globalStore(name: string): KeyValueView {
    const current = this.#current()
    if (current !== null) return current.globalState.store(name, KeyValueView)
    throw new InvalidStateStoreError(`Cannot query store ${name}: the instance has not loaded it yet, or has stopped`)
  }
}
