import { KeyValueStore } from '../state/key-value-store.ts'
import type { StoreSpec } from '../state/store-spec.ts'
import type { Serde } from '../types/serde.ts'
import type { OperatorContext } from './operator.ts'
import { StoreSerdes } from './store-serdes.ts'

export interface SerdePair {
  readonly key: Serde<unknown>
  readonly value: Serde<unknown>
}

export interface StoreDeclaration extends SerdePair {
  readonly spec: StoreSpec
}

/** A task's key-value store with its serdes. Callers encode a key once and use it to read and to write. */
export class TypedStore extends StoreSerdes {
  readonly bytes: KeyValueStore

  constructor({ spec, key, value }: StoreDeclaration, context: Pick<OperatorContext, 'state' | 'applicationId'>) {
    super(context.applicationId, { store: spec.name, key, value })
    this.bytes = context.state.store(spec.name, KeyValueStore)
  }

  valueIn(entry: { readonly value: string } | undefined): unknown {
    return entry === undefined ? null : this.value(entry.value)
  }

  put(key: string, value: unknown, timestamp: number): void {
    this.bytes.put(key, this.valueBytes(value), timestamp)
  }
}
