/**
 * `first-failure.ts <from> <seeds> <seconds> <predicate> <trouble> <swarm>` finds the first seed that both selects the
 * given fault and violates the given invariant. `-` matches any value. `swarm` is a JSON object with options for all
 * seeds.
 */
import { simulate } from '../simulate.ts'
import { swarmOf } from '../swarm-of-seed.ts'
import { hasChosen } from '../swarm.ts'
import type { SwarmOptions, Trouble } from '../swarm.ts'

const [from, seeds, seconds] = process.argv.slice(2, 5).map(Number) as [number, number, number]
const [only, trouble] = process.argv.slice(5, 7) as [string, Trouble | '-']
const swarm = JSON.parse(process.argv[7]!) as Partial<SwarmOptions>
const untilMs = performance.now() + seconds * 1_000
let seed = from
let failed: string | null = null
while (failed === null && seed < from + seeds && performance.now() < untilMs) {
  const isMeant = trouble === '-' || hasChosen(swarmOf(seed), trouble)
  const violation = isMeant ? (await simulate({ seed, swarm, ...(only === '-' ? {} : { only }) })).violation : null
  if (violation === null) seed++
  else failed = violation.name
}
console.log(failed === null ? `HELD ${seed - from}` : `SEED=${seed} ${failed}`)
// Exit even if a failed run has left open handles.
process.exit(0)
