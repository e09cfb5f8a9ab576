import { sideTitles } from '../clusters/compared-cluster.ts'
import type { Measurement } from '../measurement.ts'
import type { ResultLine } from '../results-file.ts'
import { comparedRows, ratioText, short } from './compared-rows.ts'

/** Renders the medians of the rows that have a README title. */
export function readmeTable(measurements: readonly Measurement[], lines: readonly ResultLine[]): string {
  const measured = lines.filter((line) => line.kind === 'measured')
  const rows = comparedRows(measurements, measured).flatMap(({ row, summaries, ratio }) => {
    if (row.inReadme === undefined) return []
    const cells = [summaries.kafka, summaries.kavka].map((summary) =>
      summary === undefined ? 'no result' : `${short(summary.median)} ${row.unit}`,
    )
    return `| ${row.inReadme} | ${cells.join(' | ')} | ${ratioText(ratio)} |`
  })
  return [`| | ${sideTitles.kafka} | Kavka | Kavka ÷ Kafka |`, '|---|---:|---:|---:|', ...rows].join('\n')
}
