import { describeFailure } from './report.ts'
import { shrink } from './shrink.ts'
import { playSeeds } from './workers/seed-pool.ts'
import type { PlayedSeed } from './workers/seed-pool.ts'

/**
 * Fixed seeds, so that unrelated bugs do not fail a change. `.ci/run` runs more of them, and `npm run sim` runs new
 * ones.
 */
const FIRST_SEEDS = 3
const TEST_MS_MAX = 240_000

const firstSeeds = Array.from({ length: FIRST_SEEDS }, (_, index) => Number(process.env['SEED'] ?? 1) + index)
const lastSeed = firstSeeds.at(-1)!
const runs = new Map<number, PlayedSeed[]>()

/** Replays the last seed in a new process, which also detects state that leaks from one run into the next. */
beforeAll(async () => {
  for (const from of [firstSeeds[0]!, lastSeed])
    await playSeeds(
      { workers: 1, from, seedsMax: lastSeed - from + 1, seconds: Infinity },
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
  const [first, second] = runs.get(lastSeed)!.map(({ hash, events, log }) => ({ hash, events, log }))
  expect(second).toEqual(first)
  const hashes = firstSeeds.map((seed) => runs.get(seed)![0]!.hash)
  expect(new Set(hashes).size).toBe(FIRST_SEEDS)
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
