import { changeTable, gapTable } from './report.ts'
import type { FeatureResults, FeatureRow } from './report.ts'

const machine = { cores: 2, processor: 'CPU', memoryGigabytes: 8, kernel: 'linux', node: '26', java: '25' }
const results = (...rows: FeatureRow[]): FeatureResults => ({
  commit: 'abc',
  machine,
  scale: 1,
  otherCores: 0,
  rows,
  failures: [],
})
const row = (job: string, timeUs: number, cpuUs: number): FeatureRow => ({
  feature: 'f',
  job,
  timeUs,
  cpuUs,
  peer: { name: 'Kafka', timeUs: 1, cpuUs: 2 },
})
const body = (table: string): string[] => table.split('\n').filter((line) => line.startsWith('| f |'))

test('rows are sorted by their worse ratio, and a row without a peer is last', () => {
  expect(
    body(gapTable(results({ feature: 'f', job: 'alone', cpuUs: 9 }, row('slow', 3, 1), row('costly', 1, 8)))),
  ).toEqual([
    '| f | costly | Kafka | 4.00 | 1.00 | 1.00 | 1.00 | 8.00 | 2.00 | 4.00 |',
    '| f | slow | Kafka | 3.00 | 3.00 | 1.00 | 3.00 | 1.00 | 2.00 | 0.50 |',
    '| f | alone |  |  |  |  |  | 9.00 |  |  |',
  ])
})

test('the table of two runs keeps the rows that only one of them has', () => {
  expect(
    body(changeTable(results(row('gone', 1, 1), row('both', 4, 4)), results(row('both', 2, 1), row('new', 1, 1)))),
  ).toEqual([
    '| f | both | 4.00 | 2.00 | 4.00 | 2.00 | 0.50 | 4.00 | 1.00 | 0.25 |',
    '| f | gone | 1.00 |  | 1.00 |  |  | 1.00 |  |  |',
    '| f | new |  | 1.00 |  | 1.00 |  |  | 1.00 |  |',
  ])
})

test('runs of different scales are not compared', () => {
  expect(() => changeTable(results(), { ...results(), scale: 0.1 })).toThrow('--scale 1 and --scale 0.1')
})
