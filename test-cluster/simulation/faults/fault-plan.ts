/**
 * The faults of a run are planned in advance. Removing one entry does not change the others, so a failing plan can be
 * shrunk.
 */
import type { Random } from '@kavka/kernel'
import type { LinkStep } from '../link/link-load.ts'
import type { OperatorStep } from '../operator/operator-load.ts'
import type { FaultKind, SwarmOptions } from '../swarm.ts'

export interface PlannedFault<Kind = FaultKind> {
  readonly atMs: number
  readonly kind: Kind
  /** Random values that select targets and amounts from the cluster state at injection time. */
  readonly dice: readonly number[]
  readonly durationMs: number
}

export type Plan = readonly PlannedFault<FaultKind | OperatorStep | LinkStep>[]

const DICE = 4
/** Covers the warm-up of a new process and the confirmation of a symptom. */
const OVERLOAD_MS = 14_000
const STORM_MS_MIN = 2_000
const STORM_MS_MAX = 10_000

/** `fromMs` is the time at which the cluster is up. */
export function planFaults(swarm: SwarmOptions, random: Random, fromMs: number): PlannedFault[] {
  if (swarm.faultKinds.includes('overload')) {
    const dice = Array.from({ length: DICE }, () => random.unit())
    const others = { ...swarm, faultKinds: swarm.faultKinds.filter((kind) => kind !== 'overload') }
    return [
      { atMs: fromMs, kind: 'overload', dice, durationMs: OVERLOAD_MS },
      ...planFaults(others, random, fromMs + OVERLOAD_MS),
    ]
  }
  const plan: PlannedFault[] = []
  let stormEndMs = fromMs + stormMs(swarm, random)
  for (let atMs = fromMs; atMs < fromMs + swarm.faultyMs;) {
    atMs += swarm.faultEveryMs * (0.2 + 1.6 * random.unit())
    if (atMs > stormEndMs) {
      atMs += swarm.tempo.restMsMax * random.unit()
      stormEndMs = atMs + stormMs(swarm, random)
    }
    // Progress past a sick node is judged only in an undisturbed cluster.
    const startsSick = plan.length === 0 && swarm.faultKinds.includes('sick-node')
    const kind = startsSick ? 'sick-node' : swarm.faultKinds[random.below(swarm.faultKinds.length)]!
    const long = random.unit() < 0.2
    const durationMs = long ? 2_000 + 8_000 * random.unit() : 50 + 1_500 * random.unit()
    plan.push({ atMs, kind, dice: Array.from({ length: DICE }, () => random.unit()), durationMs })
  }
  return plan
}

/** Adds faults between the planned ones. The first stays first, because some faults need an undisturbed cluster. */
export function addReadErrors(plan: readonly PlannedFault[], count: number, random: Random): PlannedFault[] {
  const fromMs = plan[0]!.atMs + (plan[0]!.kind === 'overload' ? OVERLOAD_MS : 0)
  const added = Array.from({ length: count }, (): PlannedFault => ({
    atMs: fromMs + (plan.at(-1)!.atMs - fromMs) * random.unit(),
    kind: 'read-error',
    dice: Array.from({ length: DICE }, () => random.unit()),
    durationMs: 1_000 + 7_000 * random.unit(),
  }))
  return [...plan, ...added].toSorted((one, other) => one.atMs - other.atMs)
}

function stormMs({ tempo }: SwarmOptions, random: Random): number {
  return tempo.restMsMax === 0 ? Infinity : STORM_MS_MIN + (STORM_MS_MAX - STORM_MS_MIN) * random.unit()
}

export function describeFault({ atMs, kind, durationMs }: Plan[number]): string {
  return `${atMs.toFixed(0).padStart(7)} ms ${kind} (${durationMs.toFixed(0)} ms)`
}
