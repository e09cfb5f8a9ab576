import { publishingProblem } from './published.ts'
import { measured, paired, sampleResults } from './report/sample-results.ts'
import type { MeasuredLine, RunLine } from './results-file.ts'

const run = sampleResults[0] as RunLine
const rounds = [1, 2, 3, 4, 5].map((round) => measured(round, 'kavka', 'consume', { rate: 1 }))
const pairedRun: RunLine = { ...run, pairs: [{ measurement: 'consume', side: 'kavka' }] }
const pairs = rounds.map(({ round }) => paired(round, 'kavka', 'consume', { rate: 1 }, { rate: 1 }))
const busy: MeasuredLine = { ...rounds[2]!, otherCores: 0.8 }

test('five quiet rounds of one clean commit are published', () => {
  expect(publishingProblem([run, ...rounds])).toBeNull()
  expect(publishingProblem([pairedRun, ...pairs, ...rounds])).toBeNull()
})

test('a quiet repetition replaces a measurement on a busy host', () => {
  expect(publishingProblem([run, busy, ...rounds])).toBeNull()
})

test.each([
  ['several commits (abc1234, def)', [run, { ...run, commit: 'def' }, ...rounds]],
  ['uncommitted changes', [{ ...run, commit: 'abc-dirty' }, ...rounds]],
  ['consume has 4 of at least 5 rounds on kavka', [run, ...rounds.slice(1), rounds[1]!]],
  ['consume has 0 of at least 5 paired rounds on kavka', [pairedRun, ...rounds]],
  ['other work used 0.50 cores', [pairedRun, ...pairs, { ...pairs[0]!, otherCores: 0.5 }, ...rounds]],
  ['other work used 0.80 cores during round 3 of consume', [run, ...rounds, busy]],
])('publishing refuses: %s', (problem, lines) => {
  expect(publishingProblem(lines)).toContain(problem)
})
