import { dirname } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { ClusterClient } from '../../support/client/cluster-client.ts'
import type { ComparedCluster, Side } from './clusters/compared-cluster.ts'
import { clusterFor } from './clusters/pass-cluster.ts'
import type { LaunchOptions } from './clusters/pass-cluster.ts'
import { untilClusterReady } from './clusters/whole-cluster.ts'
import { removeTopics } from './compared-topic.ts'
import { freeze, thaw, unfreeze } from './frozen-cluster.ts'
import type { Bench, Figures, Measurement, Sizes } from './measurement.ts'
import { warmUp } from './measurements/warm-up.ts'
import { watchOtherLoad } from './other-load.ts'
import { settleDisk } from './page-cache.ts'
import { wasHostBusy } from './published.ts'
import type { MeasuredLine, ResultLine } from './results-file.ts'
import { clusterKindOf } from './schedule.ts'
import type { Pass } from './schedule.ts'

export interface ComparisonOptions extends LaunchOptions {
  readonly passes: readonly Pass[]
  readonly sizes: Sizes
  /** How often a measurement is repeated at once if the host was busy. The default is 0. */
  readonly repetitionsMax?: number
}

export interface ComparisonDependencies {
  /** Receives each result as soon as it is available. */
  readonly record: (line: ResultLine) => void
  readonly log: (line: string) => void
  /** Set if another child of the parent process measures the other side of a pair. */
  readonly waitForOtherSide?: Bench['waitForOtherSide']
}

/** The amount of each node's log to include in a failure. */
const LOG_CHARACTERS = 800
/**
 * The time limit for one measurement. It is longer than the slowest measurement on any host, and prevents a hung
 * measurement from blocking the rest of the run.
 */
const MEASUREMENT_MS_MAX = 45 * 60_000

/** A cluster and its lifecycle stage. */
interface Live {
  readonly bench: Bench
  readonly stage: 'made' | 'started' | 'warm'
  readonly isFrozen: boolean
}

/** Runs the passes. If a measurement fails, the run continues with a new cluster. */
export class Comparison {
  readonly #options: ComparisonOptions
  readonly #dependencies: ComparisonDependencies
  /**
   * The running clusters. These are either one long-lived cluster for each side, or one fresh cluster that lasts for a
   * single pass.
   */
  readonly #live = new Map<Side, Live>()
  /** The latest creation or disposal of a cluster, which `abort` must not cut short. */
  #transition: Promise<unknown> = Promise.resolve()
  #isAborted = false

  constructor(options: ComparisonOptions, dependencies: ComparisonDependencies) {
    this.#options = options
    this.#dependencies = dependencies
  }

  async run(): Promise<void> {
    let kind = ''
    for (const pass of this.#options.passes) {
      // While a cluster is measured, the only other clusters that may exist are the long-lived ones.
      if (pass.cluster === 'fresh' || kind !== clusterKindOf(pass)) await this.#disposeOfAll()
      kind = clusterKindOf(pass)
      this.#freezeOthers(pass.side)
      for (const measurement of pass.measurements) {
        if (!this.#isAborted) await this.#survive(pass, measurement)
        if (this.#isAborted) return
      }
      if (pass.cluster === 'fresh') await this.#disposeOfAll()
    }
    await this.#disposeOfAll()
  }

  /** Stops all clusters and starts no further measurement. */
  async abort(): Promise<void> {
    this.#isAborted = true
    await Promise.allSettled([this.#transition])
    await this.#disposeOfAll()
  }

  async #disposeOfAll(): Promise<void> {
    for (const side of [...this.#live.keys()]) await this.#disposeOf(side)
  }

  async #disposeOf(side: Side): Promise<void> {
    const live = this.#live.get(side)
    this.#live.delete(side)
    if (live === undefined) return
    live.bench.client.close()
    if (live.isFrozen) unfreeze(live.bench.cluster)
    await this.#track(live.bench.cluster.dispose())
  }

  #track<T>(transition: Promise<T>): Promise<T> {
    this.#transition = transition
    return transition
  }

  #freezeOthers(side: Side): void {
    for (const [other, live] of this.#live) {
      if (other === side || live.isFrozen) continue
      freeze(live.bench.cluster)
      this.#live.set(other, { ...live, isFrozen: true })
    }
  }

  async #survive(pass: Pass, measurement: Measurement): Promise<void> {
    try {
      // A later repetition would need another warm-up.
      for (let left = measurement.phase === 'warm' ? (this.#options.repetitionsMax ?? 0) : 0; left >= 0; left--)
        if (!wasHostBusy(await this.#measure(pass, measurement, await this.#readyFor(pass, measurement)))) return
    } catch (error) {
      if (this.#isAborted) return
      this.#failed(pass, measurement, error)
      await this.#disposeOf(pass.side)
    }
  }

  /** Returns the side's cluster after creating, starting and warming it up as far as the measurement requires. */
  async #readyFor(pass: Pass, measurement: Measurement): Promise<Live> {
    const { phase } = measurement
    let live = this.#live.get(pass.side) ?? (await this.#track(this.#make(pass)))
    if (this.#isAborted) throw new Error('the comparison was aborted')
    if (live.isFrozen) live = await this.#thaw(live)
    if (live.stage === 'made' && phase !== 'start') live = await this.#launch(live)
    if (live.stage !== 'warm' && phase === 'warm') live = await this.#warm(live, measurement)
    const ready: Live = { ...live, bench: { ...live.bench, round: pass.round } }
    this.#live.set(pass.side, ready)
    return ready
  }

  async #make(pass: Pass): Promise<Live> {
    const { side, round } = pass
    const cluster = await clusterFor(pass, this.#options)
    const client = new ClusterClient(cluster.bootstrap, cluster.security)
    const live: Live = {
      bench: { side, round, cluster, client, sizes: this.#options.sizes, topics: [], warmTopic: '' },
      stage: 'made',
      isFrozen: false,
    }
    this.#live.set(side, live)
    return live
  }

  async #launch(live: Live): Promise<Live> {
    await launchAll(live.bench.cluster)
    return { ...live, stage: 'started' }
  }

  async #thaw(live: Live): Promise<Live> {
    await thaw(live.bench)
    return { ...live, isFrozen: false }
  }

  async #warm(live: Live, measurement: Measurement): Promise<Live> {
    const { topic, costs } = await (measurement.warmUp?.(live.bench) ?? warmUp(live.bench))
    this.#dependencies.log(
      `${live.bench.side} is warm; CPU µs per record of each step: ${costs.map((cost) => cost.toFixed(1)).join(' ')}`,
    )
    return { ...live, stage: 'warm', bench: { ...live.bench, warmTopic: topic } }
  }

  async #measure(pass: Pass, measurement: Measurement, { bench, stage }: Live): Promise<MeasuredLine> {
    await settleDisk(dirname(bench.cluster.dataDirectory(bench.cluster.nodeIds[0]!)))
    const { waitForOtherSide } = this.#dependencies
    await waitForOtherSide?.()
    const startedMs = performance.now()
    const otherCores = watchOtherLoad(waitForOtherSide === undefined ? process.pid : process.ppid)
    const figures = await withinTime(measurement, { ...bench, waitForOtherSide })
    const seconds = (performance.now() - startedMs) / 1000
    const { round, side } = pass
    const line: MeasuredLine = {
      kind: 'measured',
      at: now(),
      round,
      side,
      measurement: measurement.name,
      figures,
      seconds,
      otherCores: otherCores(),
    }
    this.#dependencies.record(line)
    this.#dependencies.log(`round ${round}, ${side}, ${measurement.name} (${seconds.toFixed(0)} s): ${told(figures)}`)
    if (stage === 'made') this.#live.set(side, { bench, stage: 'started', isFrozen: false })
    if (measurement.phase === 'warm') await removeTopics(bench)
    return line
  }

  #failed({ round, side }: Pass, measurement: Measurement, error: unknown): void {
    const cluster = this.#live.get(side)?.bench.cluster
    const logs = (cluster?.nodeIds ?? [])
      .map((nodeId) => `--- node ${nodeId}\n${cluster!.log(nodeId).slice(-LOG_CHARACTERS)}`)
      .join('\n')
    this.#dependencies.record({
      kind: 'failed',
      at: now(),
      round,
      side,
      measurement: measurement.name,
      error: String(error).slice(0, 2000),
    })
    this.#dependencies.log(`round ${round}, ${side}, ${measurement.name} FAILED: ${String(error)}\n${logs}`)
  }
}

async function launchAll(cluster: ComparedCluster): Promise<void> {
  for (const nodeId of cluster.nodeIds) cluster.launch(nodeId)
  await untilClusterReady(cluster)
}

async function withinTime(measurement: Measurement, bench: Bench): Promise<Figures> {
  const giveUp = new AbortController()
  const late = sleep(MEASUREMENT_MS_MAX, null, { signal: giveUp.signal }).then((): never => {
    throw new Error(`${measurement.name} took longer than ${MEASUREMENT_MS_MAX / 60_000} minutes`)
  })
  late.catch(() => {})
  try {
    return await Promise.race([measurement.measure(bench), late])
  } finally {
    giveUp.abort()
  }
}

function told(figures: Figures): string {
  return Object.entries(figures)
    .map(([key, value]) => `${key} ${Number(value.toPrecision(4))}`)
    .join(', ')
}

function now(): string {
  return new Date().toISOString()
}
