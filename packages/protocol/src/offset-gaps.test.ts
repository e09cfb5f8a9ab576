import { offsetBefore, offsetsBetween } from './offset-gaps.ts'

const GAPS = [
  { endOffset: 10, nextOffset: 1_000 },
  { endOffset: 1_005, nextOffset: 2_000 },
]

test.each([
  [2_003, 0, 2_003],
  [2_003, 3, 2_000],
  [2_003, 4, 1_004],
  [2_003, 10, 8],
  [1_500, 2, 1_003],
  [10, 4, 6],
])('from offset %d, the last %d records start at offset %d', (endOffset, count, startOffset) => {
  expect(offsetBefore(endOffset, count, GAPS)).toBe(startOffset)
  expect(offsetsBetween(startOffset, endOffset, GAPS)).toBe(count)
})

test('a position inside a gap or beyond the end has no lag', () => {
  expect([offsetsBetween(500, 1_000, GAPS), offsetsBetween(3_000, 2_000, GAPS)]).toEqual([0, 0])
})
