import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { allMeasurements } from '../measurements/all-measurements.ts'
import { comparedRows, short, timesBetter } from './compared-rows.ts'
import { withComparison, withoutGoals } from './document.ts'
import { measured as measuredLine, sampleResults } from './sample-results.ts'
import { comparisonMarkdown } from './table.ts'
import type { MeasuredLine } from '../results-file.ts'

const golden = (name: string): string => readFileSync(join(__dirname, '../testdata', name), 'utf8')
const measured = sampleResults.filter((line): line is MeasuredLine => line.kind === 'measured')

test('the table matches the golden file', () => {
  expect(`${comparisonMarkdown(allMeasurements, sampleResults)}\n`).toBe(golden('comparison.md'))
})

test('a row has medians, a ratio and a goal', () => {
  const rows = comparedRows(allMeasurements, measured)
  const rate = rows[0]!
  expect(rate.summaries.kafka).toEqual({ median: 38, min: 36, max: 40, count: 3 })
  expect(rate.ratio).toEqual({ ofMedians: 1.5, ofRounds: { min: 1.5, max: 1.8 } })
  expect(rate.goal).toBeNull()
  const cpu = rows.find(({ row }) => row.unit === 'µs/record')!
  expect(rows.find(({ row }) => row.unit === 'ms')!.goal).toEqual({ text: '≤ 1×', reached: true })
  expect(timesBetter(cpu)).toBe(2)
  const failover = rows.find(({ group, row }) => group.startsWith('Scaling') && row.title.startsWith('Failover'))!
  expect(failover.ratio).toBeNull()
  expect(failover.goal).toEqual({ text: '≤ 1.5 s', reached: false })
})

test('the published table has ratios and no goals', () => {
  const published = comparisonMarkdown(withoutGoals(allMeasurements), sampleResults)
  const rows = published
    .split('The next table')[0]!
    .split('\n')
    .filter((line) => line.startsWith('|'))
  expect(rows[0]).toContain('| Kavka ÷ Kafka | Kavka ÷ baseline | Rounds |')
  expect(new Set(rows.map((row) => row.split('|').length)).size).toBe(1)
  expect(published).not.toMatch(/goal|[✓✗]/i)
})

test('a later result for the same round replaces the earlier one', () => {
  const again: MeasuredLine = { ...measured[0]!, figures: { ...measured[0]!.figures, rate: 20 } }
  expect(comparedRows(allMeasurements, [...measured, again])[0]!.summaries.kafka).toEqual({
    median: 36,
    min: 20,
    max: 38,
    count: 3,
  })
})

test('formats numbers with about three significant digits', () => {
  expect([12_345.6, 432.1, 43.21, 4.321, 0.4321, 0.004321, 0].map(short)).toEqual([
    '12,346',
    '432',
    '43.2',
    '4.32',
    '0.43',
    '0.0043',
    '0.00',
  ])
})

test('replaces the previous comparison and preserves the rest of the document', () => {
  const [begin, end] = [
    '<!-- comparison: begin (written by npm run bench:compare -- --publish) -->',
    '<!-- comparison: end -->',
  ]
  const once = withComparison(`# Title\n${begin}\nold\n${end}\nrest\n`, 'new')
  expect(once).toBe(`# Title\n${begin}\n\nnew\n\n${end}\nrest\n`)
  expect(withComparison(once, 'newer')).toBe(`# Title\n${begin}\n\nnewer\n\n${end}\nrest\n`)
  expect(() => withComparison(`${end}${begin}`, 'new')).toThrow('no lines')
})

test('Kafka with flush.messages=1 has its own columns, which stay empty in other rows', () => {
  const table = comparisonMarkdown(allMeasurements, [
    sampleResults[0]!,
    measuredLine(1, 'kafka', 'produce-keyed', { rate: 40, 'synced.rate': 10, cpu: 2 }),
    measuredLine(1, 'kavka', 'produce-keyed', { rate: 80, cpu: 1 }),
  ])
  expect(table).toContain(
    '| Kafka with flush.messages=1 | Kavka | Kavka ÷ Kafka | Kavka ÷ Kafka with flush.messages=1 |',
  )
  expect(table).toContain('| Highest rate, records/s | 40.0 | 10.0 | 80.0 | 2.00 | 8.00 |')
  expect(table).toContain('| CPU time at that rate, µs/record | 2.00 |  | 1.00 | 0.50 |  |')
})
