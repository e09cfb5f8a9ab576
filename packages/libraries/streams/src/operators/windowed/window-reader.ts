import { SessionStore } from '../../state/session-store.ts'
import { WindowStore } from '../../state/window-store.ts'
import type { Windowed } from '../../types/record.ts'
import { StoreSerdes } from '../store-serdes.ts'
import { rowOf, type TableReader } from '../tables.ts'
import type { StoreDeclaration } from '../typed-store.ts'

/** Looks up a windowed key for a join with a windowed table. */
export function windowReader({ spec, key, value }: StoreDeclaration): TableReader {
  return ({ state, applicationId }) => {
    const serdes = new StoreSerdes(applicationId, { store: spec.name, key, value })
    const store = spec.kind === 'window' ? state.store(spec.name, WindowStore) : state.store(spec.name, SessionStore)
    return (windowed) => {
      const { key, window } = windowed as Windowed<unknown>
      const keyBytes = serdes.keyBytes(key)
      if (store instanceof WindowStore) {
        const entry = store.get(keyBytes, window.start)
        return entry && rowOf(serdes.value(entry.value), entry.timestamp)
      }
      const sessions = store.find(keyBytes, window.end, window.start)
      const session = sessions.find(({ start, end }) => start === window.start && end === window.end)
      return session && rowOf(serdes.value(session.value), session.end)
    }
  }
}
