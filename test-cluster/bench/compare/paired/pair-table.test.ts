import { allMeasurements } from '../measurements/all-measurements.ts'
import { pairTable } from './pair-table.ts'

const side = (...values: number[]) =>
  values.map((cpu, index) => ({ round: index + 1, measurement: 'consume', figures: { cpu } }))

test('the ratio compares each round with the same round of the other side', () => {
  const table = pairTable(allMeasurements, [side(10, 20, 40), side(8, 22, 32)], [side(10, 10, 10), side(9, 9.7, 11)])
  expect(table.split('\n').slice(2)).toEqual([
    '| consume | CPU time at that rate | 20 | 22 | 0.80 | 0.80 to 1.10 | 3.0% |',
  ])
})

test('a figure without a calibration has an unknown error', () => {
  expect(pairTable(allMeasurements, [side(10), side(5)], [[], []])).toContain('| 0.50 | 0.50 to 0.50 | unknown |')
})
