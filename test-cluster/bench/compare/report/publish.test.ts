import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { publish } from './publish.ts'
import { measured, sampleResults } from './sample-results.ts'

const PAGE = 'docs/reference/performance.md'
let root: string
const read = (path: string): string => readFileSync(join(root, path), 'utf8')

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'kavka-publish-'))
  for (const path of [PAGE, 'README.md']) cpSync(join(__dirname, '../../../..', path), join(root, path))
})

afterEach(() => rmSync(root, { recursive: true }))

test('one run replaces the table, the chart and the headlines, and keeps the text around them', () => {
  const rest = read(PAGE).split('<!-- comparison: end -->')[1]!
  publish(root, [
    sampleResults[0]!,
    ...[1, 2].flatMap((round) => [
      measured(round, 'kafka', 'produce-keyed', { rate: 40 }),
      measured(round, 'kavka', 'produce-keyed', { rate: 80 }),
      measured(round, 'kafka', 'consume', { rate: 100 }),
      measured(round, 'kavka', 'consume', { rate: round === 1 ? 90 : 130 }),
    ]),
  ])
  expect(read(PAGE)).toContain(rest)
  expect(read(PAGE)).toContain('| tie (0.90–1.30) |')
  expect(read(PAGE)).toContain('Kavka is not behind Kafka in any row.')
  expect(read(PAGE.replace('.md', '.svg'))).toContain('Produce keyed records')
  expect(read('README.md')).toContain('| Produce keyed records | 40.0 records/s | 80.0 records/s | 2.00 |')
  expect(read('README.md')).toContain('| Consume from the page cache | 100 records/s | 110 records/s | tie |')
})
