import { formatDuration, seededRandom } from '@kavka/kernel'
import type { Random } from '@kavka/kernel'
import { listed } from '@kavka/operations'
import type { ChaosCluster } from '../cluster/chaos-cluster.ts'
import { asProblems, hasDemotedBroker, nodeProblems, replicaProblems } from '../cluster/cluster-health.ts'
import { Deck } from '../nemeses/deck.ts'
import type { Fault, Nemesis } from '../nemeses/nemesis.ts'
import { pauseMs, untilNone } from '../waiting.ts'
import type { Workload } from '../workload/workload.ts'
import type { FaultRecord } from './fault-record.ts'
import type { ChaosOptions, RunLimits } from './run-options.ts'

/** The name under which overlapping faults are counted. */
const TWO_AT_ONCE = 'two at once'
/** Repeated faults on one node are relapses, so Kavka keeps that node out of the ISR for up to this long. */
const DEMOTION_MS_MAX = 600_000
const NOTICE_EVERY_MS = 15_000

/** Injects a fault, heals it, waits for recovery, and repeats. */
export class FaultSeries {
  readonly faults: FaultRecord[] = []
  readonly unexpectedExits: string[] = []
  readonly #options: ChaosOptions & RunLimits
  readonly #cluster: ChaosCluster
  readonly #workload: Workload
  readonly #random: Random

  constructor(options: ChaosOptions & RunLimits, cluster: ChaosCluster, workload: Workload) {
    this.#options = options
    this.#cluster = cluster
    this.#workload = workload
    this.#random = seededRandom(options.seed)
  }

  /** Injects at least one fault. Rejects if a fault fails, the cluster does not recover or the signal aborts. */
  async inject(nemeses: readonly Nemesis[]): Promise<void> {
    const {
      durationMs,
      quietMs: [min, max],
      overlap,
      signal,
    } = this.#options
    const untilMs = performance.now() + durationMs
    const deck = new Deck(nemeses, this.#random)
    do {
      await pauseMs(min + this.#random.unit() * (max - min), signal)
      // A node of a deployed cluster can also fail on its own.
      if (!this.#cluster.isManaged) await this.untilRecovered('before the next fault')
      signal?.throwIfAborted()
      const nemesis = deck.next()
      if (nemesis === null) continue
      const second = this.#random.unit() < overlap ? deck.nextOverlapping(nemesis) : null
      await this.#fault(second === null ? [nemesis] : [nemesis, second])
    } while (performance.now() < untilMs || this.faults.length < (this.#options.faultsMin ?? 0))
  }

  /** Waits for full recovery. Resolves to the time since which no replica was seen out of sync. */
  async untilRecovered(when: string, mayEnd: readonly number[] = []): Promise<number> {
    const { recoveryMsMax, signal, log } = this.#options
    const [workload, cluster] = [this.#workload, this.#cluster]
    const sinceMs = performance.now()
    let inSyncMs: number | null = null
    let noticeDueMs = sinceMs + NOTICE_EVERY_MS
    const poll = async (): Promise<readonly string[]> => {
      const { access, profile } = workload.context
      // The time is taken before any request, so that a slow connection does not count as recovery.
      inSyncMs ??= performance.now()
      let lagging = workload.outOfSync()
      if (lagging.length === 0 && !cluster.isManaged) lagging = await replicaProblems(access.monitor, profile)
      // The ISR can still shrink after a short fault has ended.
      if (lagging.length > 0) inSyncMs = null
      const own = [...lagging, ...workload.unwritten(sinceMs)]
      if (own.length > 0 || cluster.isManaged) return own
      return [...(await nodeProblems(access.monitor, profile)), ...((await cluster.notReady?.()) ?? [])]
    }
    /** The time for the recovery starts again while a broker is demoted. */
    const recovery = { startMs: sinceMs }
    const check = async (): Promise<readonly string[]> => {
      workload.assertAlive()
      // If the fault is allowed to crash a node, that node can still exit shortly after the fault is healed.
      for (const node of cluster.nodes) if (!node.isRunning && mayEnd.includes(node.nodeId)) await node.start()
      const found = await poll().catch(asProblems)
      if (found.length > 0 && performance.now() >= noticeDueMs) {
        noticeDueMs = performance.now() + NOTICE_EVERY_MS
        const isDemoted = await hasDemotedBroker(workload.context.access.monitor)
        if (isDemoted) recovery.startMs = Math.min(performance.now(), sinceMs + DEMOTION_MS_MAX)
        log(`   waiting: ${isDemoted ? 'a broker is demoted until it has been stable; ' : ''}${found[0]}`)
      }
      return found
    }
    let problems: readonly string[]
    do {
      const withinMs = recovery.startMs + recoveryMsMax - performance.now()
      problems = await untilNone(check, { withinMs, everyMs: cluster.isManaged ? 50 : 250, signal })
    } while (problems.length > 0 && performance.now() < recovery.startMs + recoveryMsMax)
    await this.#restartExited(when, [])
    if (problems.length > 0)
      throw new Error(
        `The cluster did not recover within ${formatDuration(recoveryMsMax)} ${when}: ${listed(problems)}`,
      )
    return inSyncMs ?? performance.now()
  }

  async #fault(nemeses: readonly Nemesis[]): Promise<void> {
    const { log, signal } = this.#options
    const fromMs = performance.now()
    const faults: Fault[] = []
    const describe = (): string => faults.map(({ description }) => description).join('; ')
    const mayEnd = (): number[] => faults.flatMap((fault) => fault.mayEnd ?? [])
    let healedMs: number | null = null
    let inSyncMs: number | null = null
    try {
      try {
        for (const nemesis of nemeses) {
          faults.push(await this.#strike(nemesis, faults))
          log(`${this.faults.length + 1}. ${faults.at(-1)!.description}`)
          if (faults.at(-1)!.endsItself !== true) await pauseMs(this.#hold(), signal)
          signal?.throwIfAborted()
        }
        await this.#restartExited(`during the ${describe()}`, mayEnd())
      } finally {
        await healAll(faults)
      }
      healedMs = performance.now()
      inSyncMs = await this.untilRecovered(`after the ${describe()}`, mayEnd())
      log(`   recovered; ${this.#workload.history.acknowledged} records acknowledged so far`)
    } finally {
      const [first, nowMs] = [nemeses[0]!, performance.now()]
      this.faults.push({
        nemesis: nemeses.length === 1 ? first.name : TWO_AT_ONCE,
        names: nemeses.map(({ name }) => name),
        reach: nemeses.length === 1 && faults.length === 1 ? first.reach : 'majority',
        description: describe() || `${first.name} (failed)`,
        isRecovered: inSyncMs !== null,
        fromMs,
        healedMs: healedMs ?? nowMs,
        inSyncMs: inSyncMs ?? nowMs,
        recoveredMs: nowMs,
      })
    }
  }

  #strike(nemesis: Nemesis, before: readonly Fault[]): Promise<Fault> {
    return nemesis.strike({
      cluster: this.#cluster,
      view: this.#workload.view,
      random: this.#random,
      spared: new Set(nemesis.target === 'network' ? [] : before.flatMap(({ holds = [] }) => holds)),
      untilRecovered: () => this.untilRecovered(`during the ${nemesis.name}`),
    })
  }

  async #restartExited(when: string, mayEnd: readonly number[]): Promise<void> {
    for (const node of this.#cluster.nodes) {
      if (node.isRunning || mayEnd.includes(node.nodeId)) continue
      this.unexpectedExits.push(`node ${node.nodeId} exited unexpectedly ${when}`)
      await node.start()
    }
  }

  /** Biased toward short faults. */
  #hold(): number {
    const [min, max] = this.#options.holdMs
    return min + this.#random.unit() ** 2 * (max - min)
  }
}

/** Heals links first, because a starting node must be able to reach the others. */
async function healAll(faults: readonly Fault[]): Promise<void> {
  const holdsNothing = ({ holds = [] }: Fault): boolean => holds.length === 0
  for (const fault of faults.filter(holdsNothing)) await fault.heal()
  await Promise.all(faults.filter((fault) => !holdsNothing(fault)).map((fault) => fault.heal()))
}
