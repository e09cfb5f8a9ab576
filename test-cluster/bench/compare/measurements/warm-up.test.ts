import { isSteadyState } from './warm-up.ts'

test('a cluster is warm after consecutive steps without improvement', () => {
  expect(isSteadyState([], 2)).toBe(false)
  expect(isSteadyState([91, 44, 35, 23, 26], 2)).toBe(false)
  expect(isSteadyState([91, 44, 35, 23, 26, 23], 2)).toBe(true)
})

test('a small improvement is noise, but small improvements add up', () => {
  expect(isSteadyState([10, 9.8, 9.7], 2)).toBe(true)
  expect(isSteadyState([10, 9.8, 9.7, 9.6, 9.4], 4)).toBe(false)
})
