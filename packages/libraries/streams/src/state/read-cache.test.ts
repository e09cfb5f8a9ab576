import { ReadCache } from './read-cache.ts'

test('evicts the entries that are not read, and keeps one that is', () => {
  const cache = new ReadCache(10_000)
  const keys = Array.from({ length: 1000 }, (_, i) => `key${i}`)
  cache.set('store', 'hot', null)
  for (const key of keys) {
    cache.set('store', key, 'x'.repeat(100))
    cache.get('store', 'hot')
  }
  expect(cache.get('store', 'hot')).toBeNull()
  expect(keys.slice(0, 900).filter((key) => cache.get('store', key) !== undefined)).toEqual([])
})
