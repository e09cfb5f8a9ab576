import { allMeasurements } from '../measurements/all-measurements.ts'
import { paired } from '../report/sample-results.ts'
import type { PairedLine } from '../results-file.ts'
import { pairTable } from './pair-table.ts'

const rounds = (side: PairedLine['side'], ...values: [number, number][]): PairedLine[] =>
  values.map(([baseline, cpu], index) => paired(index + 1, side, 'consume', { cpu: baseline }, { cpu }))
const table = (lines: PairedLine[], isDetailed: boolean): string[] =>
  pairTable(allMeasurements, lines, { side: 'kavka', isDetailed }).split('\n').slice(3)

test('the ratio compares each round with the same round of the other side', () => {
  const lines = [
    ...rounds('kavka', [10, 8], [20, 22], [40, 32]),
    ...rounds('kavka-released', [10, 9], [10, 9.7], [10, 11]),
  ]
  expect(table(lines, true)).toEqual([
    '| CPU time at that rate, µs/record | 20.0 | 22.0 | 0.80 (0.80–1.10) | 3.0% (0.90–1.10) |',
  ])
})

test('a repeated round replaces the earlier one, and equal builds are optional', () => {
  expect(table([...rounds('kavka', [10, 20]), ...rounds('kavka', [10, 5])], false)).toEqual([
    '| CPU time at that rate, µs/record | 0.50 (0.50–0.50) | not measured |',
  ])
})

test('only the detailed table has the unpublished figures', () => {
  const lines = [paired(1, 'kavka', 'produce-keyed', { rss: 200 }, { rss: 100 })]
  expect(table(lines, true)).toEqual([expect.stringContaining('| Memory per node under load, MB | 200 | 100 |')])
  expect(table(lines, false)).toEqual([])
})

test('every published figure has a row', () => {
  for (const { rows, pairRows, paired: keys = [] } of allMeasurements)
    expect(Object.keys({ ...rows, ...pairRows })).toEqual(expect.arrayContaining([...keys]))
})
