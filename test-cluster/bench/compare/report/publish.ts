import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { allMeasurements } from '../measurements/all-measurements.ts'
import type { ResultLine } from '../results-file.ts'
import { withComparison, withoutGoals } from './document.ts'
import { comparisonSvg } from './picture.ts'
import { readmeTable } from './readme-table.ts'
import { comparisonMarkdown } from './table.ts'

/** Writes the results into the docs below `root`. Returns the paths of the changed files. */
export function publish(root: string, lines: readonly ResultLine[]): string[] {
  const measurements = withoutGoals(allMeasurements)
  const edited = (path: string, text: string) =>
    [path, withComparison(readFileSync(join(root, path), 'utf8'), text)] as const
  const table = comparisonMarkdown(measurements, lines)
  const files = new Map([
    edited('docs/reference/performance.md', `![Ratios of Kavka to Apache Kafka](performance.svg)\n\n${table}`),
    ['docs/reference/performance.svg', comparisonSvg(measurements, lines)],
    edited('README.md', readmeTable(measurements, lines)),
  ])
  for (const [path, content] of files) writeFileSync(join(root, path), content)
  return [...files.keys()]
}
