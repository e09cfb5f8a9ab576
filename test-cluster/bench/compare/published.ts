/** The measurements of the two tables in docs/reference/performance.md. */
import assert from 'node:assert/strict'
import type { Measurement } from './measurement.ts'
import type { ResultLine } from './results-file.ts'

export const PUBLISHED_ROUNDS = 3

/** Together with the core rows, these include the loads in which Kafka is strongest. */
const BEYOND_QUICK = [
  'production',
  'produce-batch128K',
  'produce-batch128K-zstd',
  'consume-fan-out',
  'consume-cold',
  'transactions',
  'transactions-sync',
  'recovery',
]

/** One round of each takes about as long as a round of all other measurements. */
const FEWER_ROUNDS: Readonly<Record<string, number>> = { recovery: 1, production: 2 }

export function publishedMeasurements(all: readonly Measurement[]): Measurement[] {
  assert(BEYOND_QUICK.every((name) => all.some((one) => one.name === name)))
  return all
    .filter(({ name, profile }) => profile === 'quick' || BEYOND_QUICK.includes(name))
    .map((one) => (one.name in FEWER_ROUNDS ? { ...one, roundsMax: FEWER_ROUNDS[one.name]! } : one))
}

/** The rows with default settings on both sides. */
export const HEADLINE = [
  'limited-1000',
  'limited-10000',
  'limited-production',
  'production-5000',
  'produce-defaults',
  'produce-defaults-batch128K',
  'end-to-end-defaults',
]

/** Returns why figures from these commits (`git describe --dirty`) cannot be published, or null. */
export function commitProblem(commits: readonly string[]): string | null {
  const distinct = [...new Set(commits)]
  if (distinct.length > 1) return `the results are from several commits (${distinct.join(', ')}). Measure again`
  const dirty = distinct.find((commit) => commit.endsWith('-dirty'))
  return dirty === undefined ? null : `the checkout has uncommitted changes (${dirty}). Commit them and measure again`
}

export function commitsOf(lines: readonly ResultLine[]): string[] {
  return lines.flatMap((line) => (line.kind === 'run' ? [line.commit] : []))
}
