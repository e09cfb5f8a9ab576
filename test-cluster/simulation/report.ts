/** Formats the summary of simulation runs. */
import { describeFault } from './faults/fault-plan.ts'
import { exemptionNames } from './invariants/exemptions.ts'
import { ILLEGAL_STATE, predicateNames } from './invariants/predicates.ts'
import type { PredicateName } from './invariants/predicates.ts'
import type { RunResult } from './simulate.ts'
import type { PlayedSeed } from './workers/seed-pool.ts'
import { probeNames } from './world/probes.ts'
import type { ProbeName } from './world/probes.ts'

interface Played {
  seeds: number
  simulatedMs: number
  events: number
  acknowledged: number
  faults: number
  cpuMs: number
}

export class Tally {
  readonly #workers: number
  readonly #played: Played = nothingPlayed()
  /**
   * Tracked separately for each run intensity, because a simulated second of a low-intensity run costs a fifth as much
   * as one of a high-intensity run.
   */
  readonly #byTempo = new Map<string, Played>()
  readonly #probes = new Map<ProbeName, number>()
  readonly #judged = new Map<PredicateName, number>()
  readonly #exempted = new Map(exemptionNames.map((name) => [name, 0]))
  readonly #startedMs = performance.now()
  #lastProgressMs = this.#startedMs

  constructor(options: { readonly workers: number }) {
    this.#workers = options.workers
  }

  add({ swarm, simulatedMs, events, acknowledged, faults, cpuMs, probes, judged, exempted }: PlayedSeed): void {
    const kind = swarm.link !== null ? 'link' : swarm.operator === null ? swarm.tempo.kind : 'operator'
    const ofTempo = this.#byTempo.get(kind) ?? nothingPlayed()
    this.#byTempo.set(kind, ofTempo)
    for (const played of [this.#played, ofTempo]) {
      played.seeds++
      played.simulatedMs += simulatedMs
      played.events += events
      played.acknowledged += acknowledged
      played.faults += faults
      played.cpuMs += cpuMs
    }
    for (const [name, count] of probes) this.#probes.set(name, (this.#probes.get(name) ?? 0) + count)
    for (const [name, count] of exempted) this.#exempted.set(name, this.#exempted.get(name)! + count)
    for (const [name, count] of judged) this.#judged.set(name, (this.#judged.get(name) ?? 0) + count)
  }

  get unreached(): ProbeName[] {
    return probeNames.filter((name) => this.#isExpected(name) && !this.#probes.has(name))
  }

  /** The invariants that were never evaluated, and so were not tested. */
  get unjudged(): PredicateName[] {
    return predicateNames.filter((name) => name !== ILLEGAL_STATE && this.#isExpected(name) && !this.#judged.has(name))
  }

  /** The link profile has a range of seeds of its own. */
  #isExpected(name: string): boolean {
    const linkSeeds = this.#byTempo.get('link')?.seeds ?? 0
    return /^(X\d|link:)/.test(name) === linkSeeds > this.#played.seeds / 2
  }

  /** Returns a progress line, or null if the previous one is less than `everyMs` old. */
  progress(everyMs: number): string | null {
    const nowMs = performance.now()
    if (nowMs - this.#lastProgressMs < everyMs) return null
    this.#lastProgressMs = nowMs
    const { seeds, simulatedMs } = this.#played
    const seconds = (nowMs - this.#startedMs) / 1_000
    return `after ${(seconds / 60).toFixed(0)} minutes: ${seeds} seeds, ${(simulatedMs / 3_600_000).toFixed(1)} cluster-hours, ${(seeds / seconds).toFixed(1)} seeds a second`
  }

  lines(): string[] {
    const { seeds, simulatedMs, events, acknowledged, faults } = this.#played
    const seconds = (performance.now() - this.#startedMs) / 1_000
    const table = (counts: ReadonlyMap<string, number>): string[] =>
      [...counts].toSorted().map(([name, count]) => `  ${name.padEnd(40)} ${count}`)
    return [
      `${seeds} seeds, ${(simulatedMs / 3_600_000).toFixed(2)} cluster-hours, ${events} events, ${acknowledged} batches acknowledged, ${faults} faults`,
      `${seconds.toFixed(0)} s on ${this.#workers} cores; per core-second: ${(simulatedMs / 1_000 / seconds / this.#workers).toFixed(0)} simulated seconds, ` +
        `${(events / seconds / this.#workers).toFixed(0)} events, ${(acknowledged / seconds / this.#workers).toFixed(0)} batches acknowledged`,
      'per CPU second (unaffected by other load on the host):',
      densityOf('all', this.#played),
      ...[...this.#byTempo].toSorted().map(([kind, played]) => densityOf(kind, played)),
      'predicates judged:',
      ...table(this.#judged),
      this.unjudged.length === 0 ? 'every invariant was evaluated' : `never judged: ${this.unjudged.join(', ')}`,
      'exemptions used:',
      ...table(this.#exempted),
      'rare paths reached:',
      ...table(this.#probes),
      this.unreached.length === 0 ? 'every rare path was reached' : `never reached: ${this.unreached.join(', ')}`,
    ]
  }
}

function nothingPlayed(): Played {
  return { seeds: 0, simulatedMs: 0, events: 0, acknowledged: 0, faults: 0, cpuMs: 0 }
}

function densityOf(name: string, { seeds, simulatedMs, events, acknowledged, faults, cpuMs }: Played): string {
  const [simulated, cpu] = [simulatedMs / 1_000, cpuMs / 1_000]
  return (
    `  ${name.padEnd(8)} ${seeds} seeds; a CPU second: ${(simulated / cpu).toFixed(0)} simulated, ${(events / cpu).toFixed(0)} events; ` +
    `per simulated second: ${(events / simulated).toFixed(0)} events, ${(acknowledged / simulated).toFixed(1)} batches; per simulated hour: ${((faults / simulated) * 3_600).toFixed(0)} faults`
  )
}

export function describeFailure({ seed, violation, swarm, plan, log, hash }: RunResult, logLines: number): string {
  const struck = plan.filter(({ atMs }) => atMs <= (violation?.atMs ?? Infinity))
  return [
    `SEED=${seed} ${violation?.name} at ${violation?.atMs.toFixed(3)} ms, hash ${hash}`,
    `  ${violation?.message}`,
    `  cluster: ${JSON.stringify(swarm.operator ?? swarm)}`,
    `  necessary faults:`,
    ...struck.map((fault) => `    ${describeFault(fault)}`),
    `  what happened:`,
    ...log.slice(-logLines).map((line) => `    ${line}`),
    `  replay: npm run sim -- --seed ${seed}`,
  ].join('\n')
}
