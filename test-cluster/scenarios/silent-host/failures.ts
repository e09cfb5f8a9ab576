/** Faults after which a broker must be fenced early. */
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { errorName } from '@kavka/protocol'
import { PLAIN_BROKER, VOTERS, write } from './stage.ts'
import type { Stage } from './stage.ts'

/** The random pause spreads the failures over the ping interval. */
const PHASE_MS = 500

/** Returns the time from pulling the victim's cable to the next acknowledged write on a partition that it led. */
async function failOver(stage: Stage, victim: number): Promise<{ readonly ms: number; readonly isEarly: boolean }> {
  const { topic, successor } = await stage.topicLedBy(victim)
  const before = stage.earlyFencings.length
  await sleep(Math.random() * PHASE_MS)
  const startedMs = performance.now()
  const cable = stage.network.unplug(victim)
  await stage.untilWritten(successor, topic)
  const ms = Math.round(performance.now() - startedMs)
  cable.heal()
  await stage.settle()
  return { ms, isEarly: stage.earlyFencings.length > before }
}

export async function timeFailovers(stage: Stage, rounds: number): Promise<void> {
  const victims: Record<string, (controller: number) => number> = {
    'the active controller': (controller) => controller,
    'another voter': (controller) => VOTERS.find((id) => id !== controller)!,
    'a broker that is no voter': () => PLAIN_BROKER,
  }
  let controller = await stage.settle()
  for (const [name, choose] of Object.entries(victims)) {
    const times: number[] = []
    for (let round = 0; round < rounds; round++) {
      const { ms, isEarly } = await failOver(stage, choose(controller))
      assert(isEarly, `${name} was not fenced early (${ms} ms)`)
      times.push(ms)
      controller = await stage.settle()
    }
    console.log(`Silent host of ${name}: next write after ${times.toSorted((a, b) => a - b).join(', ')} ms`)
  }
  console.log(stage.earlyFencings.at(-1))
}

/** A leader that only clients can reach must not acknowledge writes that its successor lacks. */
export async function writeToIsolatedLeader(stage: Stage): Promise<void> {
  const controller = await stage.settle()
  const victim = VOTERS.find((id) => id !== controller)!
  const { topic, successor } = await stage.topicLedBy(victim)
  const others = [...VOTERS, PLAIN_BROKER].filter((id) => id !== victim)
  const cuts = others.flatMap((id) => [stage.network.cut(id, victim), stage.network.cut(victim, id)])
  await stage.untilWritten(successor, topic)
  const written = stage.through(victim, (client) => write(client, topic, 1))
  await sleep(500)
  for (const cut of cuts) cut.heal()
  assert.equal(errorName(await written), 'NOT_LEADER_OR_FOLLOWER')
  console.log('An isolated leader did not acknowledge a write with acks=1')
}
