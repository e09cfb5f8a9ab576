import type { KeyValueStore } from '../types/processor.ts'
import type { TypedStore } from './typed-store.ts'

/** `writeTimestamp` returns the timestamp of a write, or throws if the caller must not write now. */
export function userStore(
  name: string,
  store: TypedStore,
  writeTimestamp: () => number,
): KeyValueStore<unknown, unknown> {
  const encode = (key: unknown): string => {
    if (key === null || key === undefined) throw new TypeError(`Store ${name} does not accept the key ${key}`)
    return store.keyBytes(key)
  }
  const bound = (key: unknown): string | null => (key === null ? null : encode(key))
  async function* range(from: unknown, to: unknown) {
    for await (const { key, value } of store.bytes.range(bound(from), bound(to))) {
      yield { key: store.key(key), value: store.value(value) }
    }
  }
  return {
    get: (key) => store.valueIn(store.bytes.get(encode(key))),
    put: (key, value) => store.put(encode(key), value ?? null, writeTimestamp()),
    delete: (key) => store.put(encode(key), null, writeTimestamp()),
    range,
    all: () => range(null, null),
  }
}
