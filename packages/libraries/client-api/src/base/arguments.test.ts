import { flagOf, numberOf, offsetOf } from './arguments.ts'

test('a flag accepts the values that kafkajs reads as they are meant', () => {
  for (const value of ['true', 'TRUE', '1', 1]) expect(flagOf('a', value, false)).toBe(true)
  for (const value of ['', 0]) expect(flagOf('a', value, true)).toBe(false)
  for (const value of ['false', '0', {}]) expect(() => flagOf('ssl', value, false)).toThrow('Invalid ssl')
})

test('a number from an unset environment variable has its default', () => {
  expect([numberOf('a', '', 7), numberOf('a', NaN, 7)]).toEqual([7, 7])
})

test('numbers and offsets accept decimal strings, and other values are rejected by name', () => {
  expect([numberOf('a', '250', 1), numberOf('a', undefined, 1), offsetOf('a', '-2')]).toEqual([250, 1, -2])
  for (const value of ['soon', -1, {}]) expect(() => numberOf('timeout', value, 1)).toThrow('Invalid timeout')
  for (const value of ['', '1.5', null, '9'.repeat(19)])
    expect(() => offsetOf('offset', value)).toThrow('Invalid offset')
})
