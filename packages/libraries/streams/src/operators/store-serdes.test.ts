import type { Serde } from '../types/serde.ts'
import { StoreSerdes } from './store-serdes.ts'

function storeWith(serialize: (text: string) => unknown): StoreSerdes {
  const serde = { serialize, deserialize: String } as Serde<unknown>
  return new StoreSerdes('shop', { store: 'totals', key: serde, value: serde })
}

test("a store keeps the bytes of a custom serde's Buffer", () => {
  const store = storeWith((text) => Buffer.from(text))
  expect([store.key(store.keyBytes('käse')), store.value(store.valueBytes('3 €')!)]).toEqual(['käse', '3 €'])
})

test.each([
  ['a Uint8Array', (text: string) => new TextEncoder().encode(text)],
  ['an array', () => [1, 2, 3]],
  ['a string', (text: string) => text],
])('a store rejects a serde that returns %s', (_kind, serialize) => {
  const store = storeWith(serialize)
  expect(() => store.keyBytes('pear')).toThrow('shop-totals-changelog did not return a Buffer')
  expect(() => store.valueBytes('pear')).toThrow('shop-totals-changelog did not return a Buffer')
})
