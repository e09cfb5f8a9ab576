import { emptyImage } from '../image.ts'
import { ResultCache } from './result-cache.ts'

const { acls } = emptyImage
const alice = { principal: 'User:alice', host: '10.0.0.1' }
const orders = { type: 'Topic', name: 'orders' } as const

function withResult(): ResultCache {
  const cache = new ResultCache()
  cache.get(acls, alice, 'Read', orders)
  cache.add(orders.name, true)
  return cache
}

test('a result applies only to its client, operation, resource and ACLs', () => {
  expect([
    withResult().get(acls, { ...alice }, 'Read', orders),
    withResult().get(acls, { ...alice, principal: 'User:bob' }, 'Read', orders),
    withResult().get(acls, { ...alice, host: '10.0.0.2' }, 'Read', orders),
    withResult().get(acls, alice, 'Write', orders),
    withResult().get(acls, alice, 'Read', { ...orders, type: 'Group' }),
    withResult().get(acls, alice, 'Read', { ...orders, name: 'payments' }),
    withResult().get({ ...acls }, alice, 'Read', orders),
  ]).toEqual([true, ...Array.from({ length: 6 }, () => undefined)])
})

test.each([
  ['keeps 30,000 short names', 30_000, 10, true],
  ['is cleared by 200 names of 32 KB', 200, 32_000, undefined],
])('the cache %s', (_, count, length, expected) => {
  const cache = withResult()
  for (let index = 0; index < count; index++) cache.add(String(index).padEnd(length), false)
  expect(cache.get(acls, alice, 'Read', orders)).toBe(expected)
})
