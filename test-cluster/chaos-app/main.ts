/**
 * `npm run chaos:workers -- [--runs N] [--jobs N] [--all-experiments] [NAME…]` checks the verdicts of `kavka chaos app`
 * against workers whose bugs are known. A name, such as `php` or `acks-1`, selects the workers that contain it.
 */
import assert from 'node:assert/strict'
import { parseArgs } from 'node:util'
import { failuresOf, judgeWorker, KNOWN_WORKERS } from './known-workers.ts'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    runs: { type: 'string', default: '10' },
    jobs: { type: 'string', default: '4' },
    'all-experiments': { type: 'boolean' },
  },
})
const [runs, jobs] = [Number(values.runs), Number(values.jobs)]
assert(
  [runs, jobs].every((count) => Number.isInteger(count) && count > 0),
  '--runs and --jobs must be positive integers',
)
const rows = KNOWN_WORKERS.filter(
  ({ name }) => positionals.length === 0 || positionals.some((part) => name.includes(part)),
).map((worker) => ({ worker, right: 0, wrong: 0, inconclusive: 0, totalMs: 0 }))
assert(rows.length > 0, `No worker matches ${positionals.join(', ')}`)
// Install the clients before the first run is timed.
for (const { worker } of rows) worker.command()
const queue = Array.from({ length: runs }, () => rows).flat()

async function work(): Promise<void> {
  for (let row = queue.shift(); row !== undefined; row = queue.shift()) {
    const { name, bug } = row.worker
    const startedMs = performance.now()
    const result = await judgeWorker(row.worker, values['all-experiments'] ? 'all' : undefined)
    row.totalMs += performance.now() - startedMs
    const isRight =
      bug === null ? result.outcome === 'passed' : failuresOf(result).some((one) => one.join() === bug.join())
    const verdict = isRight ? 'right' : result.outcome === 'inconclusive' ? 'inconclusive' : 'wrong'
    row[verdict]++
    console.error(`${name}: ${verdict} (${result.headline})`)
    if (isRight) continue
    process.exitCode = 1
    for (const experiment of result.experiments)
      if (experiment.outcome !== 'passed' || experiment.name === bug?.[0]) console.error(JSON.stringify(experiment))
  }
}

await Promise.all(Array.from({ length: jobs }, work))
console.table(
  Object.fromEntries(
    rows.map(({ worker: { name, bug }, totalMs, ...counts }) => [
      name,
      { expected: bug?.join(': ') ?? 'passes', ...counts, 'mean seconds': Math.round(totalMs / runs / 1_000) },
    ]),
  ),
)
