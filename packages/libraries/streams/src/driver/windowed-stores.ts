import { StoreSerdes } from '../operators/store-serdes.ts'
import type { StoreDeclaration } from '../operators/typed-store.ts'
import { SessionStore } from '../state/session-store.ts'
import type { TaskState } from '../state/task-state.ts'
import { type WindowEntry, WindowStore } from '../state/window-store.ts'
import type { ReadOnlySessionStore, ReadOnlyWindowStore } from '../types/queries.ts'

export interface FoundStore extends StoreDeclaration {
  readonly state: TaskState
  readonly applicationId: string
}

export function readWindows(found: FoundStore): ReadOnlyWindowStore<unknown, unknown> {
  const store = found.state.store(found.spec.name, WindowStore)
  const serdes = new StoreSerdes(found.applicationId, { ...found, store: found.spec.name })
  async function* decoded(entries: AsyncIterable<WindowEntry>) {
    for await (const { key, start, value } of entries) yield { key: serdes.key(key), start, value: serdes.value(value) }
  }
  return {
    get(key, start) {
      const entry = store.get(serdes.keyBytes(key), start)
      return entry === undefined ? null : serdes.value(entry.value)
    },
    fetch: (key, from = 0, to = Infinity) => decoded(store.fetch(serdes.keyBytes(key), from, to)),
    fetchAll: (from = 0, to = Infinity) => decoded(store.fetchAll(from, to)),
  }
}

export function readSessions(found: FoundStore): ReadOnlySessionStore<unknown, unknown> {
  const store = found.state.store(found.spec.name, SessionStore)
  const serdes = new StoreSerdes(found.applicationId, { ...found, store: found.spec.name })
  return {
    async *fetch(key, from, to) {
      for await (const { start, end, value } of store.fetch(serdes.keyBytes(key), from, to)) {
        yield { key: { key, window: { start, end } }, value: serdes.value(value) }
      }
    },
  }
}
