import type { Callback } from './stateless.ts'
import type { PreviousDemand } from './tables.ts'
import type { TaskOperator } from './task-services.ts'
import { type StoreDeclaration, TypedStore } from './typed-store.ts'
import { userAggregate, userResult } from './user-result.ts'

/** Returns the new aggregate, or null to delete it. `aggregate` is null if the key has none. */
export type Fold = (key: unknown, value: unknown, aggregate: unknown) => unknown

export const countUp: Fold = (_key, _value, count) => ((count as number | null) ?? 0) + 1

export const countDown: Fold = (_key, _value, count) => (count as number) - 1

export function reducing(reducer: Callback): Fold {
  return (_, value, aggregate) => (aggregate === null ? value : userAggregate(reducer(aggregate, value)))
}

export function aggregating(initializer: Callback, aggregator: Callback): Fold {
  return (key, value, aggregate) => userAggregate(aggregator(key, value, aggregate ?? userResult(initializer())))
}

export function keyedAggregate(declaration: StoreDeclaration, fold: Fold, demand: PreviousDemand): TaskOperator {
  return (context, forward) => {
    const store = new TypedStore(declaration, context)
    return (key, value, timestamp) => {
      if (key === null) return context.dropped('null-key')
      if (value === null) return context.dropped('null-value')
      const keyBytes = store.keyBytes(key)
      const entry = store.bytes.get(keyBytes)
      const aggregate = fold(key, value, store.valueIn(entry))
      const latest = entry === undefined ? timestamp : Math.max(timestamp, entry.timestamp)
      // It is decoded again, because an aggregator may change its argument.
      const previous = demand.needsPrevious ? store.valueIn(entry) : null
      store.put(keyBytes, aggregate, aggregate === null ? timestamp : latest)
      forward(key, aggregate, latest, previous)
    }
  }
}
