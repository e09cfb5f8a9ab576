import type { Forward } from './operator.ts'
import type { Callback } from './stateless.ts'
import type { TaskOperator, TaskServices } from './task-services.ts'
import { type StoreDeclaration, TypedStore } from './typed-store.ts'
import { userResult } from './user-result.ts'

export interface Row {
  readonly value: unknown
  readonly timestamp: number
}

/** Looks up the current row of a table. A derived table without a store computes it from its parents. */
export type TableReader = (context: TaskServices) => (key: unknown) => Row | undefined

/** Previous values cost a read or a callback, so a table forwards them only if a later operator asks for them. */
export interface PreviousDemand {
  readonly needsPrevious: boolean
}

export function storeReader(declaration: StoreDeclaration): TableReader {
  return (context) => {
    const store = new TypedStore(declaration, context)
    return (key) => {
      const entry = store.bytes.get(store.keyBytes(key))
      return entry === undefined ? undefined : rowOf(store.valueIn(entry), entry.timestamp)
    }
  }
}

export function rowOf(value: unknown, timestamp: number): Row | undefined {
  return value === null ? undefined : { value, timestamp }
}

/** Writes each record to the store, in offset order even if timestamps go back. */
export function materialize(declaration: StoreDeclaration, demand: PreviousDemand): TaskOperator {
  return (context, forward) => {
    const store = new TypedStore(declaration, context)
    return (key, value, timestamp) => {
      if (key === null) return context.dropped('null-key')
      const keyBytes = store.keyBytes(key)
      const previous = demand.needsPrevious ? store.valueIn(store.bytes.get(keyBytes)) : null
      store.put(keyBytes, value, timestamp)
      forward(key, value, timestamp, previous)
    }
  }
}

/** Computes a derived table's value from its parent's value, which is not null. */
export type RowMapper = (key: unknown, value: unknown) => unknown

export function filteredRow(predicate: Callback): RowMapper {
  return (key, value) => (userResult(predicate(key, value)) ? value : null)
}

export function mappedRow(mapper: Callback): RowMapper {
  return (key, value) => userResult(mapper(value, key))
}

export function mappedReader(parent: TableReader, mapper: RowMapper): TableReader {
  return (context) => {
    const read = parent(context)
    return (key) => {
      const row = read(key)
      return row === undefined ? undefined : rowOf(mapper(key, row.value), row.timestamp)
    }
  }
}

export function tableMap(mapper: RowMapper, demand: PreviousDemand): TaskOperator {
  return (_, forward) => (key, value, timestamp, previous) => {
    const mapped = value === null ? null : mapper(key, value)
    forward(key, mapped, timestamp, demand.needsPrevious && previous !== null ? mapper(key, previous) : null)
  }
}

/** A row that matched neither before nor now needs no tombstone. */
export function tableFilter(mapper: RowMapper): TaskOperator {
  return (context, forward) => {
    const forwardChanges: Forward = (key, value, timestamp, previous) => {
      if (value !== null || previous !== null) forward(key, value, timestamp, previous)
    }
    return tableMap(mapper, { needsPrevious: true })(context, forwardChanges)
  }
}
