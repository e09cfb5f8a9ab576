// `npm run scenario -- link-sequences [--from SEED] [--seeds N] [--no-shrink]` plays random sequences, and shortens
// those that fail. `--steps 'write:3 link:0 …'` traces one sequence.
import { parseArgs } from 'node:util'
import { playSequence } from './sequence-run.ts'
import { formatSteps, parseSteps, stepsOf } from './steps.ts'
import type { Step } from './steps.ts'

const { values } = parseArgs({
  options: {
    from: { type: 'string', default: '1' },
    seeds: { type: 'string', default: '100' },
    steps: { type: 'string' },
    'no-shrink': { type: 'boolean', default: false },
  },
})

if (values.steps === undefined) await playSeeds(Number(values.from), Number(values.seeds))
else await playSequence(parseSteps(values.steps), console.log)

async function playSeeds(from: number, count: number): Promise<void> {
  let failures = 0
  for (let seed = from; seed < from + count; seed++) {
    const problem = await problemOf(stepsOf(seed))
    if (problem === null) continue
    failures++
    console.log(`Seed ${seed}: ${problem}`)
    if (!values['no-shrink']) console.log(`  --steps '${formatSteps(await shortened(stepsOf(seed), problem))}'`)
  }
  console.log(`${failures} of ${count} sequences failed`)
  process.exitCode = failures === 0 ? 0 : 1
}

function problemOf(steps: readonly Step[]): Promise<string | null> {
  return playSequence(steps).then(
    () => null,
    (error: Error) => error.message.split('\n')[0]!,
  )
}

async function shortened(failing: readonly Step[], problem: string): Promise<readonly Step[]> {
  const [title] = problem.split(':')
  let steps = failing
  for (const size of [8, 3, 1])
    for (let end = steps.length; end > 0; end -= size) {
      const shorter = steps.filter((_, index) => index < end - size || index >= end)
      if ((await problemOf(shorter))?.startsWith(title!) === true) steps = shorter
    }
  return steps
}
