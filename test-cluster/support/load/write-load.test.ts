import { longestGapMs } from './write-load.ts'

test('measures the longest gap around an event and ignores earlier gaps', () => {
  expect(longestGapMs([0, 900, 905, 910, 1200, 1205], 908)).toBe(290)
  expect(longestGapMs([0, 900, 905, 1200, 1205], 910)).toBe(295)
})

test('without two acknowledgments there is no gap', () => {
  expect(longestGapMs([], 0)).toBe(0)
  expect(longestGapMs([5], 0)).toBe(0)
})
