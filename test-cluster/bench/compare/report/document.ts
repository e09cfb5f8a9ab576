import type { Measurement } from '../measurement.ts'

const BEGIN = '<!-- comparison: begin (written by npm run bench:compare -- --publish) -->'
const END = '<!-- comparison: end -->'

/** Replaces the comparison section of a document. Throws if the markers are missing. */
export function withComparison(document: string, comparison: string): string {
  const [begin, end] = [document.indexOf(BEGIN), document.indexOf(END)]
  if (begin < 0 || end < begin) throw new Error(`the document has no lines "${BEGIN}" and "${END}"`)
  return `${document.slice(0, begin + BEGIN.length)}\n\n${comparison}\n\n${document.slice(end)}`
}

/** The manual gives only the ratio to Kafka. Goals appear in the report of a contributor's own run. */
export function withoutGoals(measurements: readonly Measurement[]): Measurement[] {
  return measurements.map((measurement) => ({
    ...measurement,
    rows: Object.fromEntries(
      Object.entries(measurement.rows).map(([key, { target: _target, kavkaMax: _kavkaMax, ...row }]) => [key, row]),
    ),
  }))
}
