import { filterOf, filterOfRules } from './partition-filter.ts'

const partitions = ['orders', 'payments'].flatMap((topic) => [0, 1, 2, 3].map((partition) => ({ topic, partition })))
const chosen = (filter: ReturnType<typeof filterOf>): string =>
  partitions
    .filter(filter)
    .map(({ topic, partition }) => `${topic[0]}${partition}`)
    .join(' ')

test('matches whole topic names, and partition numbers or ranges', () => {
  expect(chosen(filterOf('order', undefined))).toBe('')
  expect(chosen(filterOf('ord.*', '1,3'))).toBe('o1 o3')
  expect(chosen(filterOfRules('orders:1,payments:2-'))).toBe('o1 p2 p3')
  expect(chosen(filterOfRules('orders:-2,:3'))).toBe('o0 o1 o3 p3')
  expect(chosen(filterOfRules('.*:1-3'))).toBe('o1 o2 p1 p2')
})
