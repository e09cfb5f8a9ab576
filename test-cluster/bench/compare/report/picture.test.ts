import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { allMeasurements } from '../measurements/all-measurements.ts'
import { comparisonSvg } from './picture.ts'
import { measured, sampleResults } from './sample-results.ts'

test('the chart matches the golden file', () => {
  expect(comparisonSvg(allMeasurements, sampleResults)).toBe(
    readFileSync(join(__dirname, '../testdata/comparison.svg'), 'utf8'),
  )
})

test('better results extend to the right of parity and worse results to the left', () => {
  const svg = comparisonSvg(allMeasurements, sampleResults)
  const equal = Number(/<line class="one" x1="([\d.]+)"/.exec(svg)![1])
  const bars = [...svg.matchAll(/<rect class="(better|worse)" x="([\d.]+)" y="[\d.]+" width="([\d.]+)"/g)]
  expect(bars.map(([, kind]) => kind)).toEqual(['better', 'better', 'better', 'worse', 'worse', 'better'])
  for (const [, kind, x, width] of bars) {
    expect(kind === 'better' ? Number(x) : Number(x) + Number(width)).toBeCloseTo(equal, 0)
  }
})

test.each([
  [4, ['1/2', 'equal', '2×', '5×']],
  [400, ['equal', '10×', '100×']],
])('the axis of a ratio of %d has only labels that fit', (rate, labels) => {
  const svg = comparisonSvg(allMeasurements, [
    sampleResults[0]!,
    measured(1, 'kafka', 'consume', { rate: 1 }),
    measured(1, 'kavka', 'consume', { rate }),
  ])
  expect([...svg.matchAll(/text-anchor="middle">(.*)</g)].map(([, label]) => label)).toEqual(labels)
})

test('the chart has no bars if there is nothing to compare', () => {
  const svg = comparisonSvg(allMeasurements, sampleResults.slice(0, 1))
  expect(svg).not.toMatch(/class="(better|worse)" x=/)
  expect(svg).toContain('</svg>')
})
