import { parseArgs } from 'node:util'
import { mutatedSources } from './mutant.ts'
import type { Mutant } from './mutant.ts'
import { mutants } from './mutants.ts'
import { runTests } from './run-tests.ts'

const USAGE = `npm run mutants -- [TEXT…] [--sample N] [--shard I/N] [--verbose]
    Checks that each mutant's test passes without the mutant and fails with it.
    TEXT: only mutants whose name or source file contains it; --sample: only N with quick tests, evenly spaced;
    --shard: only part I of N equal parts; --verbose: show how each test fails.`

/** Tests that start a cluster or a node, or that `npm test` leaves out. */
const SLOW_TEST = /^test-cluster\/|\/integration\/|^packages\/kavka\/|\.long\.test\.ts$/

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    sample: { type: 'string' },
    shard: { type: 'string' },
    verbose: { type: 'boolean' },
    help: { type: 'boolean' },
  },
})

if (values.help === true) console.log(USAGE)
else process.exitCode = check(select()) ? 0 : 1

function select(): Mutant[] {
  const affordable = mutants.filter(({ test }) => values.sample === undefined || !SLOW_TEST.test(test))
  const matching = affordable.filter(
    ({ name, file }) => positionals.length === 0 || positionals.some((text) => `${name} ${file}`.includes(text)),
  )
  const length = Math.min(Number(values.sample ?? Infinity), matching.length)
  const sample = Array.from({ length }, (_, index) => matching[Math.floor((index * matching.length) / length)]!)
  const [, shard, shardCount] = /^(\d+)\/(\d+)$/.exec(values.shard ?? '1/1') ?? []
  return sample.filter((_, index) => (index % Number(shardCount)) + 1 === Number(shard))
}

function check(selected: readonly Mutant[]): boolean {
  if (selected.length === 0) {
    console.error(`The arguments select no mutant.\n${USAGE}`)
    return false
  }
  const baseline = runTests(selected, new Map())
  if (baseline.outcomes.includes('failed')) console.log(baseline.output)
  let detected = 0
  for (const [index, mutant] of selected.entries()) {
    const outcome = baseline.outcomes[index]!
    const problem = outcome === 'passed' ? problemOf(mutant) : `test ${outcome} without the mutant`
    if (problem === null) detected++
    console.log(
      problem === null
        ? `detected: ${mutant.name}`
        : `FAILED: ${mutant.name}\n  ${problem}: ${mutant.test}: ${mutant.title}`,
    )
  }
  console.log(`${detected} of ${selected.length} mutants detected`)
  return detected === selected.length
}

function problemOf(mutant: Mutant): string | null {
  const { outcomes, output } = runTests([mutant], mutatedSources(mutant))
  if (values.verbose === true || outcomes[0] === 'not run') console.log(output)
  return outcomes[0] === 'failed' ? null : `test ${outcomes[0]!} with the mutant`
}
