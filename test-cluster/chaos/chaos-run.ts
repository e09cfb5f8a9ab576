import { seededRandom } from '@kavka/kernel'
import type { Random } from '@kavka/kernel'
import { ClusterClient } from '../support/client/cluster-client.ts'
import { eventually } from '../support/process/eventually.ts'
import { historyCheckers } from './checkers/all-checkers.ts'
import { unavailableTooLong } from './checkers/availability.ts'
import { resultOf, runCheckers } from './checkers/checker.ts'
import type { CheckResult } from './checkers/checker.ts'
import type { ChaosCluster } from './cluster/chaos-cluster.ts'
import { checkDisks } from './disk/disk-check.ts'
import type { DiskFindings } from './disk/disk-check.ts'
import type { FaultRecord } from './fault-record.ts'
import type { History } from './history/operation.ts'
import type { Rot } from './nemeses/bit-flips.ts'
import { canOverlap } from './nemeses/nemesis.ts'
import type { Fault, Nemesis } from './nemeses/nemesis.ts'
import { OperatedTopics } from './operator/operated-topics.ts'
import { Transfers } from './transfers/transfers.ts'
import { pauseMs } from './workload/patience.ts'
import { Workload } from './workload/workload.ts'

export interface ChaosOptions {
  readonly durationMs: number
  readonly nemeses: readonly Nemesis[]
  readonly seed: number
  readonly topic: string
  readonly partitions: number
  readonly replicationFactor: number
  readonly everyMs: number
  /** The minimum and maximum duration of a fault. */
  readonly holdMs: readonly [min: number, max: number]
  readonly quietMs: readonly [min: number, max: number]
  /** The fraction of faults that overlap with a second fault, from 0 to 1. */
  readonly overlap: number
  /** The longest allowed gap between acknowledged writes during a fault that leaves a majority available. */
  readonly gapMsMax: number
  readonly lagMsMax: number
  readonly log: (line: string) => void
}

export interface ChaosResult {
  readonly seed: number
  readonly startedMs: number
  readonly endedMs: number
  readonly history: History
  readonly faults: readonly FaultRecord[]
  readonly results: readonly CheckResult[]
  /** The number of injected bit flips that no node has read yet. */
  readonly unreadBitFlips: number
  /** The errors that clients encountered, with counts by name. */
  readonly errors: ReadonlyMap<string, number>
}

/**
 * The pause between two transfer orders, as a multiple of a producer's pause. It is longer because a transaction costs
 * more than a write.
 */
const TRANSFER_PAUSES = 2
const RECOVERY_MS_MAX = 60_000
/** Enough for one session timeout and a few heartbeats. */
const OWNED_MS_MAX = 30_000
/** An error message can contain a node's entire log. */
const ERROR_CHARACTERS_MAX = 1000
/** The name under which overlapping faults are counted. */
const TWO_AT_ONCE = 'two at once'

/** One chaos run: starts the workload, injects a series of faults, then checks the history. */
export class ChaosRun {
  readonly #options: ChaosOptions
  readonly #cluster: ChaosCluster
  readonly #random: Random
  readonly #faults: FaultRecord[] = []
  readonly #ends: string[] = []
  readonly #unrecovered: string[] = []
  readonly #rot: Rot[] = []
  readonly #topics: OperatedTopics

  constructor(options: ChaosOptions, cluster: ChaosCluster) {
    this.#options = options
    this.#cluster = cluster
    this.#random = seededRandom(options.seed)
    this.#topics = new OperatedTopics(cluster)
  }

  async run(): Promise<ChaosResult> {
    const { topic, partitions, replicationFactor, everyMs, durationMs, seed } = this.#options
    const workload = await Workload.start(
      {
        bootstrap: this.#cluster.bootstrap,
        topic,
        partitions,
        replicationFactor,
        everyMs,
        topicConfigs: { 'min.insync.replicas': String(this.#inSyncMin), 'segment.bytes': '1048576' },
      },
      { nowMs: () => performance.now(), random: clientsOf(seed + 1) },
    )
    for (const [kind, isServed] of Object.entries(workload.served))
      if (!isServed) this.#options.log(`skipped: this cluster does not support ${kind} groups`)
    const { bootstrap } = this.#cluster
    const transfers = await Transfers.start(
      { bootstrap, prefix: topic, replicationFactor, everyMs: everyMs * TRANSFER_PAUSES },
      { random: clientsOf(seed + 2), errors: workload.errors },
    )
    const startedMs = performance.now()
    await this.#untilRecovered(workload, 'the start')
    try {
      await this.#injectFaults(workload, startedMs + durationMs)
    } catch (error) {
      // The history recorded so far is still checked.
      this.#unrecovered.push(`the run ended early: ${String(error).slice(0, ERROR_CHARACTERS_MAX)}`)
    }
    await this.#untilOwned(workload)
    return this.#judge(workload, transfers, startedMs)
  }

  async #injectFaults(workload: Workload, untilMs: number): Promise<void> {
    const deck = new Deck(this.#options.nemeses, this.#random)
    while (performance.now() < untilMs && this.#unrecovered.length === 0) {
      await pauseMs(this.#between(this.#options.quietMs))
      const nemesis = deck.next()
      if (nemesis === null) continue
      const second = this.#random.unit() < this.#options.overlap ? deck.nextOverlapping(nemesis) : null
      await this.#fault(nemesis, second, workload)
    }
  }

  /** Injects a fault, waits, heals it, and waits for recovery. A second fault may overlap with the first. */
  async #fault(nemesis: Nemesis, second: Nemesis | null, workload: Workload): Promise<void> {
    const fromMs = performance.now()
    const faults = [await this.#strike(nemesis, [], workload)]
    await pauseMs(this.#hold())
    if (second !== null) {
      faults.push(await this.#strike(second, faults, workload))
      await pauseMs(this.#hold())
    }
    for (const { rot = [] } of faults) this.#rot.push(...rot)
    workload.assertAlive()
    const description = faults.map((fault) => fault.description).join('; ')
    await this.#reportUnexpectedExits(
      description,
      faults.flatMap(({ mayEnd = [] }) => mayEnd),
    )
    await healAll(faults).catch((error: unknown) =>
      this.#unrecovered.push(`healing of ${description}: ${String(error).slice(0, ERROR_CHARACTERS_MAX)}`),
    )
    const healedMs = performance.now()
    const inSyncMs = await this.#untilRecovered(
      workload,
      description,
      faults.flatMap(({ mayEnd = [] }) => mayEnd),
    )
    const record: FaultRecord = {
      nemesis: second === null ? nemesis.name : TWO_AT_ONCE,
      names: second === null ? [nemesis.name] : [nemesis.name, second.name],
      reach: second === null ? nemesis.reach : 'majority',
      description,
      fromMs,
      healedMs,
      inSyncMs,
      recoveredMs: performance.now(),
    }
    this.#faults.push(record)
    const took = `in sync ${(inSyncMs - healedMs).toFixed(0)} ms, whole ${(record.recoveredMs - healedMs).toFixed(0)} ms after healing`
    this.#options.log(`${this.#faults.length}. ${description}: ${took}`)
  }

  #strike(nemesis: Nemesis, before: readonly Fault[], { view }: Workload): Promise<Fault> {
    const spared = new Set(nemesis.target === 'network' ? [] : before.flatMap(({ holds = [] }) => holds))
    return nemesis.strike({ cluster: this.#cluster, view, random: this.#random, spared, topics: this.#topics })
  }

  /** Reports each process that exited unexpectedly and restarts it. */
  async #reportUnexpectedExits(description: string, mayEnd: readonly number[]): Promise<void> {
    for (const node of this.#cluster.nodes) {
      if (node.isRunning || mayEnd.includes(node.nodeId)) continue
      this.#ends.push(`node ${node.nodeId} exited unexpectedly during: ${description}`)
      await node
        .start()
        .catch((error: unknown) =>
          this.#unrecovered.push(
            `node ${node.nodeId} failed to restart: ${String(error).slice(0, ERROR_CHARACTERS_MAX)}`,
          ),
        )
    }
  }

  /** Waits for full recovery. Resolves to the time at which all replicas were in sync. */
  async #untilRecovered(workload: Workload, after: string, mayEnd: readonly number[] = []): Promise<number> {
    const sinceMs = performance.now()
    let inSyncMs: number | null = null
    await this.#recovered(
      workload,
      after,
      'every partition has a leader, all replicas in sync and takes writes',
      async () => {
        workload.assertAlive()
        // If the fault is allowed to crash a node, that node can still exit shortly after the fault is healed.
        for (const node of this.#cluster.nodes) if (!node.isRunning && mayEnd.includes(node.nodeId)) await node.start()
        if (workload.isInSync()) inSyncMs ??= performance.now()
        return workload.isRecovered(sinceMs)
      },
    )
    await this.#reportUnexpectedExits(after, [])
    return inSyncMs ?? performance.now()
  }

  /** After the last fault, waits until all partitions of the killed group members are owned by live members. */
  async #untilOwned(workload: Workload): Promise<void> {
    const sinceMs = performance.now()
    try {
      await eventually(() => workload.unowned(sinceMs).length === 0, {
        what: 'everything that groups read has an owner',
        withinMs: OWNED_MS_MAX,
        everyMs: 100,
      })
    } catch (error) {
      this.#unrecovered.push(`after the last fault: ${String(error)} (${workload.unowned(sinceMs).join(', ')})`)
    }
  }

  /** Waits for a condition and reports a violation on timeout. */
  async #recovered({ view }: Workload, after: string, what: string, isSo: () => Promise<boolean>): Promise<void> {
    try {
      await eventually(isSo, { what, withinMs: RECOVERY_MS_MAX, everyMs: 50 })
    } catch (error) {
      const state = view
        .partitions()
        .map(({ key, leader, leaderEpoch, isr }) => `${key} leader ${leader} epoch ${leaderEpoch} isr ${isr.join(',')}`)
      this.#unrecovered.push(`after ${after}: ${String(error)} (${state.join('; ')})`)
    }
  }

  async #judge(workload: Workload, transfers: Transfers, startedMs: number): Promise<ChaosResult> {
    const { topic, partitions, log, lagMsMax, gapMsMax } = this.#options
    log('reading everything back')
    await Promise.all([workload.stop(), transfers.stop()])
    const endedMs = performance.now()
    const ends = await endsOf(this.#cluster.bootstrap, topic, partitions)
    const unread = await workload.readEverything(ends)
    // Reading detects corruption. Wait until affected replicas are re-replicated before comparing them.
    await this.#recovered(workload, 'reading everything back', 'every partition has all replicas in sync', async () =>
      workload.isInSync(),
    )
    await this.#topics.verifyAll()
    const money = await transfers.judge()
    log(transfers.describe())
    const readCacheBytes = await this.#cluster.readCacheBytes?.()
    if (readCacheBytes !== undefined)
      log(`${readCacheBytes} bytes served from the read cache since the nodes last started`)
    await workload.view.stop()
    const onDisk = this.#cluster.isManaged ? await this.#stopAndScan(workload, ends) : null
    const history = workload.history.history()
    const windows = this.#faults
      .filter(({ reach }) => reach === 'minority')
      .map((fault) => ({ name: fault.description, fromMs: fault.fromMs, toMs: fault.recoveredMs }))
    const context = {
      faults: this.#faults.map(({ fromMs, recoveredMs }) => ({ fromMs, toMs: recoveredMs })),
      lagMsMax,
      inSyncMin: this.#inSyncMin,
    }
    const results = [
      ...runCheckers(historyCheckers, history, context),
      ...money,
      ...(this.#cluster.operated === undefined ? [] : [resultOf('K-OPERATOR', this.#topics.violations)]),
      ...(onDisk === null ? [] : [resultOf('K-DISK', onDisk.problems)]),
      resultOf('K-AVAIL', [...unavailableTooLong(history, windows, gapMsMax), ...this.#unrecovered, ...unread]),
      resultOf('K-CLEAN', [...this.#ends, ...this.#cluster.problems()]),
    ]
    return {
      seed: this.#options.seed,
      startedMs,
      endedMs,
      history,
      faults: this.#faults,
      results,
      unreadBitFlips: onDisk?.unread ?? 0,
      errors: workload.errors,
    }
  }

  async #stopAndScan({ view }: Workload, ends: readonly number[]): Promise<DiskFindings> {
    await Promise.all(this.#cluster.nodes.map((node) => (node.isRunning ? node.terminate() : Promise.resolve())))
    return checkDisks(this.#cluster.nodes, {
      topic: this.#options.topic,
      ends,
      rot: this.#rot,
      replicasOf: (key) => view.replicas(key),
    })
  }

  get #inSyncMin(): number {
    return Math.min(2, this.#options.replicationFactor)
  }

  /** Biased toward short faults. */
  #hold(): number {
    const [min, max] = this.#options.holdMs
    return min + this.#random.unit() ** 2 * (max - min)
  }

  #between([min, max]: readonly [number, number]): number {
    return min + this.#random.unit() * (max - min)
  }
}

/** Yields every nemesis once, in random order, before repeating any. */
class Deck {
  readonly #all: readonly Nemesis[]
  readonly #random: Random
  #left: Nemesis[] = []

  constructor(all: readonly Nemesis[], random: Random) {
    this.#all = all
    this.#random = random
  }

  next(): Nemesis | null {
    if (this.#left.length === 0) this.#left = [...this.#all]
    if (this.#left.length === 0) return null
    return this.#left.splice(this.#random.below(this.#left.length), 1)[0]!
  }

  /** Picks a nemesis that can overlap with `first`, without removing it from the deck. */
  nextOverlapping(first: Nemesis): Nemesis | null {
    const candidates = this.#all.filter((nemesis) => canOverlap(first, nemesis))
    return candidates[this.#random.below(Math.max(1, candidates.length))] ?? null
  }
}

function clientsOf(seed: number): () => number {
  const random = seededRandom(seed)
  return () => random.unit()
}

/** Heals links first, because a starting node must be able to reach the others. */
async function healAll(faults: readonly Fault[]): Promise<void> {
  const holdsNothing = ({ holds = [] }: Fault): boolean => holds.length === 0
  for (const fault of faults.filter(holdsNothing)) await fault.heal()
  await Promise.all(faults.filter((fault) => !holdsNothing(fault)).map((fault) => fault.heal()))
}

async function endsOf(bootstrap: string, topic: string, partitions: number): Promise<number[]> {
  const client = new ClusterClient(bootstrap)
  try {
    const ends: number[] = []
    for (let partition = 0; partition < partitions; partition++)
      ends.push(await client.listOffset(topic, partition, -1))
    return ends
  } finally {
    client.close()
  }
}
