import { readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { allMeasurements } from '../measurements/all-measurements.ts'
import type { ResultLine } from '../results-file.ts'
import { withComparison, withoutGoals } from './document.ts'
import { comparisonSvg } from './picture.ts'
import { readmeTable } from './readme-table.ts'
import { comparisonMarkdown } from './table.ts'

const PAGE = 'docs/reference/performance.md'
const CHART = 'performance.svg'

/** Writes the results into the docs below `root`. Returns the paths of the changed files. */
export function publish(root: string, lines: readonly ResultLine[]): string[] {
  const measurements = withoutGoals(allMeasurements)
  const edited = (path: string, text: string) =>
    [path, withComparison(readFileSync(join(root, path), 'utf8'), text)] as const
  const table = comparisonMarkdown(measurements, lines)
  const files = new Map([
    edited(PAGE, `![Ratios of Kavka to Apache Kafka](${CHART})\n\n${table}`),
    [join(dirname(PAGE), CHART), comparisonSvg(measurements, lines)],
    edited('README.md', readmeTable(measurements, lines)),
  ])
  for (const [path, content] of files) writeFileSync(join(root, path), content)
  return [...files.keys()]
}
