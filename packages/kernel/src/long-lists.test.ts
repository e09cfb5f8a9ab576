import { maxOf, minOf, pushAll } from './long-lists.ts'
import { similarNames } from './similar-names.ts'

test('a list may be longer than the arguments of a call', () => {
  const values = Array.from({ length: 500_000 }, (_, index) => index + 1)
  const copy = [0]
  pushAll(copy, values)
  expect([copy.length, minOf(values), maxOf(values), maxOf([], 0)]).toEqual([500_001, 1, 500_000, 0])
})

test('a name is suggested from very many', () => {
  expect(similarNames('order', [...Array<string>(200_000).fill('x'), 'orders'])).toEqual(['orders'])
})
