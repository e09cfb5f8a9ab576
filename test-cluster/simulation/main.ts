import { availableParallelism } from 'node:os'
import { parseArgs } from 'node:util'
import { FIRST_LINK_SEED } from './link/link-load.ts'
import { describeFailure, Tally } from './report.ts'
import type { Trouble } from './swarm.ts'
import { playSeeds } from './workers/seed-pool.ts'

const USAGE = `npm run sim -- [--seconds N | --hours N | --seeds N] [--from S] [--workers N] [--require-coverage] [--takes TROUBLE] [--quiet]
    Runs new seeds on all cores. --require-coverage: also fail if an invariant or a rare path is never reached;
    --takes: run only seeds with this fault or workload, such as transactions or link. Ctrl-C stops early and prints the summary.
npm run sim -- --seed S [--no-shrink]
    Replays one seed and shrinks its fault plan if it fails.`

const SHRINK_RUNS_MAX = 150
const LOG_LINES = 40
const DEFAULT_SECONDS = 60
const PROGRESS_EVERY_MS = 300_000

const { values } = parseArgs({
  options: {
    seconds: { type: 'string' },
    hours: { type: 'string' },
    seeds: { type: 'string' },
    seed: { type: 'string' },
    from: { type: 'string' },
    workers: { type: 'string' },
    takes: { type: 'string' },
    'require-coverage': { type: 'boolean' },
    'no-shrink': { type: 'boolean' },
    quiet: { type: 'boolean' },
    help: { type: 'boolean' },
  },
})

if (values.help === true) console.log(USAGE)
else if (values.seed !== undefined) process.exitCode = await replay(Number(values.seed))
else process.exitCode = await runFresh()

// Imports the simulation lazily, because it loads all node code. For new seeds, this process only distributes work to
// workers.

async function replay(seed: number): Promise<number> {
  const { simulate } = await import('./simulate.ts')
  const { shrink } = await import('./shrink.ts')
  const result = await simulate({ seed })
  const again = await simulate({ seed })
  if (again.hash !== result.hash) console.log(`SEED=${seed} does not replay: ${result.hash} and ${again.hash}`)
  if (result.violation === null) {
    console.log(
      `SEED=${seed} holds: ${result.events} events, ${(result.simulatedMs / 1_000).toFixed(1)} s, hash ${result.hash}`,
    )
    for (const [name, count] of result.exempted) console.log(`  exemption used ${count} times: ${name}`)
    return again.hash === result.hash ? 0 : 1
  }
  const smallest = values['no-shrink'] === true ? result : await shrink(result, { runsMax: SHRINK_RUNS_MAX })
  console.log(describeFailure(smallest, LOG_LINES))
  return 1
}

async function runFresh(): Promise<number> {
  const bySeeds = values.seeds === undefined ? DEFAULT_SECONDS : Infinity
  const seconds = values.hours === undefined ? Number(values.seconds ?? bySeeds) : Number(values.hours) * 3_600
  const seedsMax = Number(values.seeds ?? Infinity)
  const from = Number(values.from ?? (values.takes === 'link' ? FIRST_LINK_SEED : 0) + (Date.now() % 2 ** 31))
  const workers = Number(values.workers ?? availableParallelism())
  const tally = new Tally({ workers })
  const failed: number[] = []
  const interrupted = new AbortController()
  process.once('SIGINT', () => interrupted.abort())
  const isMeant = values.takes === undefined ? () => true : await seedsThatTake(values.takes as Trouble)
  await playSeeds(
    { workers, from, seedsMax, seconds, isMeant, signal: interrupted.signal },
    {
      played: (result) => {
        tally.add(result)
        const progress = tally.progress(PROGRESS_EVERY_MS)
        if (progress !== null) console.log(progress)
        if (result.violation === null) return
        failed.push(result.seed)
        console.log(values.quiet === true ? `SEED=${result.seed} ${result.violation.name}` : describeFailure(result, 5))
      },
      lost: (seed, problem) => {
        failed.push(seed)
        console.log(`SEED=${seed} did not finish: ${problem}`)
      },
    },
  )
  console.log(
    [`seeds from ${from}`, ...tally.lines(), `violations: ${failed.length === 0 ? 'none' : failed.join(', ')}`].join(
      '\n',
    ),
  )
  const lacksCoverage = values['require-coverage'] === true && tally.unreached.length + tally.unjudged.length > 0
  return failed.length > 0 || lacksCoverage ? 1 : 0
}

async function seedsThatTake(trouble: Trouble): Promise<(seed: number) => boolean> {
  const { swarmOf } = await import('./swarm-of-seed.ts')
  const { hasChosen } = await import('./swarm.ts')
  return (seed) => hasChosen(swarmOf(seed), trouble)
}
