import { describeFailure } from './report.ts'
import { regressionSeeds } from './regression-seeds.ts'
import { shrink } from './shrink.ts'
import { playSeeds } from './workers/seed-pool.ts'
import type { PlayedSeed } from './workers/seed-pool.ts'

/**
 * Fixed seeds, so that unrelated bugs do not fail a change. `.ci/run` runs more of them, and `npm run sim` runs new
 * ones.
 */
const FIRST_SEEDS = 3
/** `.ci/run` runs all regression seeds. */
const latestFinds = regressionSeeds.slice(-1)
const TEST_MS_MAX = 240_000

const firstSeeds = Array.from({ length: FIRST_SEEDS }, (_, index) => Number(process.env['SEED'] ?? 1) + index)
const runs = new Map<number, PlayedSeed[]>()

/** Runs the first seeds twice. A child process is twice as fast as the Jest process once it has warmed up. */
beforeAll(async () => {
  const known = [...firstSeeds, ...latestFinds.map(({ seed }) => seed)]
  await playSeeds(
    { workers: 1, known, from: firstSeeds[0]!, seedsMax: FIRST_SEEDS, seconds: Infinity },
    {
      played: (run) => runs.set(run.seed, [...(runs.get(run.seed) ?? []), run]),
      lost: (seed, problem) => {
        throw new Error(`seed ${seed}: ${problem}`)
      },
    },
  )
}, TEST_MS_MAX)

function expectToHold(seed: number): PlayedSeed {
  const run = runs.get(seed)!.at(-1)!
  if (run.violation !== null) throw new Error(describeFailure(run, 20))
  return run
}

test('the same seed replays identically, and different seeds differ', () => {
  const hashes = firstSeeds.map((seed) => {
    const [first, second] = runs.get(seed)!
    expect({ hash: second!.hash, events: second!.events, log: second!.log }).toEqual({
      hash: first!.hash,
      events: first!.events,
      log: first!.log,
    })
    return first!.hash
  })
  expect(new Set(hashes).size).toBe(FIRST_SEEDS)
})

test.each(latestFinds)('regression seed $seed passes ($found)', ({ seed }) => {
  expectToHold(seed)
})

test('the first seeds pass', () => {
  let acknowledged = 0
  for (const seed of firstSeeds) acknowledged += expectToHold(seed).acknowledged
  expect(acknowledged).toBeGreaterThan(0)
})

test('a failing plan is shrunk to the necessary faults', async () => {
  const result = expectToHold(firstSeeds[0]!)
  const cause = result.plan.at(-1)!.kind
  // A fake failure that depends on a single fault.
  const failing = { ...result, violation: { name: 'made up', message: '', atMs: 0 } }
  const smallest = await shrink(failing, { runsMax: 60 }, async ({ seed, plan = [] }) => ({
    ...result,
    seed,
    plan,
    violation: plan.some(({ kind }) => kind === cause) ? failing.violation : null,
  }))
  expect(smallest.plan).toHaveLength(1)
  expect(smallest.plan[0]!.kind).toBe(cause)
  expect(result.plan.length).toBeGreaterThan(1)
})
