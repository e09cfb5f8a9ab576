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

test('a partial headline run puts the limited disk first and keeps the other table', () => {
  const rest = read(PAGE).split('<!-- headline: end -->')[1]!
  publish(root, 'headline', [
    sampleResults[0]!,
    measured(1, 'kavka', 'produce-defaults', { rate: 60 }),
    measured(1, 'kafka', 'limited-1000', { p99: 40 }),
    measured(1, 'kavka', 'limited-1000', { p99: 20 }),
    measured(1, 'kavka-unsynced', 'limited-1000', { p99: 15 }),
  ])
  expect(read(PAGE)).toContain(rest)
  expect(/^\| \*\*.*/m.exec(read(PAGE))![0]).toContain('Limited disk')
  expect(read(PAGE)).toContain('| Produce p99, ms | 40.0 | 20.0 | 15.0 | 0.50')
  expect(read('README.md')).toMatch(
    /---:\|\n\| Limited disk.* \| 40\.0 ms \| 20\.0 ms \| 0\.50 \|\n.*no result \| 60\.0 MB\/s/,
  )
})

test('the other table leaves the headline section and the README unchanged', () => {
  const [readme, headline] = [read('README.md'), read(PAGE).split('<!-- comparison: begin')[0]!]
  publish(root, 'comparison', sampleResults)
  expect(read(PAGE)).toContain('at commit abc1234')
  expect(read(PAGE)).toContain(headline)
  expect(read('README.md')).toBe(readme)
})
