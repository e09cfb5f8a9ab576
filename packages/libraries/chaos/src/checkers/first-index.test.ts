import { firstIndex } from './first-index.ts'

test('agrees with a linear search', () => {
  const sorted = [1, 3, 3, 3, 4, 8, 8, 9]
  for (let length = 0; length <= sorted.length; length++) {
    const items = sorted.slice(0, length)
    for (let least = 0; least <= 10; least++)
      expect(firstIndex(items, (item) => item >= least)).toBe(items.filter((item) => item < least).length)
  }
})
