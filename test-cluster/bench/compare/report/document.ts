import type { Measurement } from '../measurement.ts'

/** A generated part of the docs. Each comes from one run. */
export type Section = 'headline' | 'comparison'

const OPTIONS: Readonly<Record<Section, string>> = { headline: '--headline --publish', comparison: '--publish' }

/** Replaces a section of a document. Throws if its markers are missing. */
export function withComparison(document: string, comparison: string, section: Section = 'comparison'): string {
  const first = `<!-- ${section}: begin (written by npm run bench:compare -- ${OPTIONS[section]}) -->`
  const last = `<!-- ${section}: end -->`
  const [begin, end] = [document.indexOf(first), document.indexOf(last)]
  if (begin < 0 || end < begin) throw new Error(`the document has no lines "${first}" and "${last}"`)
  return `${document.slice(0, begin + first.length)}\n\n${comparison}\n\n${document.slice(end)}`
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
