/** The course of the rehearsal: the upgrade, the faults, and the final checks. */
import { setTimeout as sleep } from 'node:timers/promises'
import { alarmsIn } from '@kavka/chaos'
import { watchStolenCores } from '../../bench/compare/other-load.ts'
import { eventually } from '../../support/process/eventually.ts'
import type { Applications } from './applications/applications.ts'
import { ORDERS, PRICES, RETENTION_MS } from './applications/workload.ts'
import { compareAlerts, overdueAlerts } from './checks/alerts.ts'
import type { Incident } from './checks/alerts.ts'
import { applyFile, compareWithFile } from './checks/declared-state.ts'
import { LATENCY_RULE, levelOf, RESOURCE_RULE } from './checks/levels.ts'
import type { Level, Sample } from './checks/levels.ts'
import { readBack } from './checks/read-back.ts'
import type { Fault } from './faults.ts'
import type { Host } from './host.ts'
import type { Monitor } from './monitor.ts'
import { createRestorePoint, restoreAndCompare } from './restore.ts'
import type { Site } from './site.ts'

export interface RehearsalOptions {
  readonly durationMs: number
  readonly faults: readonly Fault[]
  /** Shortens the waits, to try a change. Such a run checks no levels and requires no alerts. */
  readonly isQuick: boolean
  readonly log: (line: string) => void
}

export interface RehearsalParts {
  readonly site: Site
  readonly applications: Applications
  readonly monitor: Monitor
}

const POLL_MS = 5_000
const BRIEF_FAULT_MS = 20_000
/** The disks fill until the first retention check, every five minutes, finds expired segments. */
const WARM_UP_MS = RETENTION_MS + 6 * 60_000
const PROBLEMS_SHOWN = 5

export class Rehearsal {
  readonly problems: string[] = []
  readonly #parts: RehearsalParts
  readonly #options: RehearsalOptions
  readonly #startMs = Date.now()
  readonly #incidents: Incident[] = []
  /** The latency of the orders that were written while the cluster was healthy. */
  readonly #latencies: Sample[] = []
  readonly #strikes = { 'restarted-node': 0, 'any-node': 0, cluster: 0 }

  constructor(parts: RehearsalParts, options: RehearsalOptions) {
    this.#parts = parts
    this.#options = options
  }

  async run(): Promise<void> {
    const { faults, durationMs, isQuick } = this.#options
    await this.#rest()
    await this.#incident({ description: 'rolling upgrade', mustRaise: null, mayRaise: [] }, () => this.#upgrade())
    for (let count = 0; Date.now() < this.#startMs + durationMs; count++) {
      // Rounds of lasting faults alternate with rounds of brief ones.
      const isLasting = !isQuick && Math.floor(count / faults.length) % 2 === 0
      await this.#inject(faults[count % faults.length]!, isLasting)
    }
    await this.#finish()
  }

  async #upgrade(): Promise<void> {
    const { site } = this.#parts
    site.installCurrentRelease()
    for (const node of site.nodes) {
      await node.terminate()
      await node.start()
      await site.untilHealthy()
      await this.#wait(BRIEF_FAULT_MS)
    }
    this.#options.log(`  kavka apply: ${(await applyFile(site)).trim()}`)
  }

  #inject({ name, target, raises, strike }: Fault, isLasting: boolean): Promise<void> {
    const victim = this.#nextVictim(target)
    const holdMs = isLasting ? (raises?.afterMs ?? BRIEF_FAULT_MS) : BRIEF_FAULT_MS
    const incident = {
      description: target === 'cluster' ? name : `${name} of node ${victim.nodeId} for ${holdMs / 1000} s`,
      mustRaise: isLasting ? (raises?.alert ?? null) : null,
      mayRaise: raises === undefined ? [] : [raises.alert, ...raises.besides],
    }
    return this.#incident(incident, async () => {
      const remedy = await strike(this.#parts.site, victim)
      await this.#wait(holdMs)
      await remedy()
    })
  }

  /** Each round has three faults of each target, so the extra step gives every fault a new victim in the next round. */
  #nextVictim(target: Fault['target']): Host {
    const { nodes } = this.#parts.site
    const count = this.#strikes[target]++
    return target === 'restarted-node' ? nodes[1 + (count % 2)]! : nodes[(count + Math.floor(count / 3)) % 3]!
  }

  async #incident(incident: Omit<Incident, 'fromMs' | 'toMs'>, work: () => Promise<void>): Promise<void> {
    const { site, applications } = this.#parts
    const fromMs = Date.now()
    this.#options.log(incident.description)
    await work()
    const remediedMs = Date.now()
    await site.untilHealthy()
    const toMs = Date.now()
    this.#incidents.push({ ...incident, fromMs, toMs })
    await this.#compareLog()
    this.#report(await compareWithFile(site))
    const slowest = new Map<string, number>()
    for (const { client, sentMs, ms } of applications.ledger.acks)
      if (sentMs + ms >= fromMs) slowest.set(client, Math.max(ms, slowest.get(client) ?? 0))
    const writes = [...slowest].map(([client, ms]) => `${client} ${seconds(ms)}`).toSorted()
    this.#options.log(`  healthy ${seconds(toMs - remediedMs)} after the remedy; slowest writes: ${writes.join(', ')}`)
    await this.#rest()
    for (const error of applications.repeatedTransactions.splice(0))
      this.#options.log(`  repeated a transaction of ${error}`)
  }

  /** Lets the leaderships return and the alerts resolve, and then measures the healthy cluster. */
  async #rest(): Promise<void> {
    const { site, applications, monitor } = this.#parts
    if (this.#options.isQuick) return this.#wait(BRIEF_FAULT_MS)
    await this.#wait(30_000)
    const from = applications.ledger.acks.length
    const isWarm = Date.now() > this.#startMs + WARM_UP_MS
    const stolenCores = watchStolenCores()
    await this.#wait(90_000, () => isWarm && monitor.sampleUsage(site))
    const orders = applications.ledger.acks.slice(from).filter(({ topic }) => topic === ORDERS)
    if (isWarm) for (const { sentMs, ms } of orders) this.#latencies.push({ atMs: sentMs, value: ms })
    const p99 = orders.map(({ ms }) => ms).toSorted((a, b) => a - b)[Math.floor(orders.length * 0.99)]
    const steal = `steal time: ${stolenCores().toFixed(2)} cores`
    this.#options.log(`  p99 of ${orders.length} orders: ${p99?.toFixed(0)} ms; ${steal}`)
    const overdue = overdueAlerts(this.#incidents, monitor.firing, Date.now())
    this.#report(overdue.map((name) => `${name} still fires two minutes after the cluster became healthy`))
  }

  async #wait(ms: number, onPoll: () => unknown = () => {}): Promise<void> {
    for (const endMs = Date.now() + ms; Date.now() < endMs;) {
      await sleep(Math.min(POLL_MS, endMs - Date.now()))
      this.#parts.applications.assertRunning()
      await this.#parts.monitor.pollAlerts()
      onPoll()
    }
  }

  async #compareLog(): Promise<void> {
    const { site, applications } = this.#parts
    const { ledger } = applications
    const requiredCount = ledger.acks.length
    this.#report(ledger.compare(await readBack(site.applicationProperties, ledger), requiredCount))
  }

  async #finish(): Promise<void> {
    const { site, applications, monitor } = this.#parts
    const { ledger, deliveries } = applications
    const { log, isQuick } = this.#options
    log('final checks')
    const point = await createRestorePoint(site, ledger)
    await applications.stopWriting()
    await this.#compareLog()
    this.#report(ledger.unverified())
    this.#report([...applications.failures])
    const isDelivered = (): boolean => deliveries.compare(ledger.acks).length === 0
    await eventually(isDelivered, { what: 'the consumers catch up', withinMs: 60_000, everyMs: POLL_MS }).catch(() =>
      this.#report(deliveries.compare(ledger.acks)),
    )
    this.#report(compareAlerts(this.#incidents, monitor.alerts))
    log(`  ${ledger.acks.length} records were acknowledged; the queue repeated ${deliveries.redeliveredJobs} orders`)
    log(
      `  retention deleted ${ledger.removedCount(ORDERS)} orders; compaction removed ${ledger.removedCount(PRICES)} prices`,
    )
    if (!isQuick) this.#checkSteadyState()
    applications.kill()
    log('restore of the backup onto empty disks')
    this.#report(await restoreAndCompare(site, ledger, point))
    this.#report(await compareWithFile(site))
    this.#report(site.hosts.flatMap((host) => [...host.problems, ...alarmsIn(host.log())]))
  }

  #checkSteadyState(): void {
    const { applications, monitor } = this.#parts
    const levels: Level[] = [
      ...[...monitor.usage].map(([name, samples]) => levelOf(name, samples, RESOURCE_RULE)),
      levelOf('p99 of the orders (ms)', this.#latencies, LATENCY_RULE),
    ]
    for (const { name, first, last } of levels) this.#options.log(`  ${name}: ${first.toFixed(0)} → ${last.toFixed(0)}`)
    this.#report(levels.filter(({ isLevel }) => !isLevel).map(({ name }) => `Not level: ${name}`))
    const unchanged = [ORDERS, PRICES].filter((topic) => applications.ledger.removedCount(topic) === 0)
    this.#report(unchanged.map((topic) => `No record of ${topic} was ever deleted`))
  }

  #report(problems: readonly string[]): void {
    const hidden = problems.length - PROBLEMS_SHOWN
    for (const problem of [...problems.slice(0, PROBLEMS_SHOWN), ...(hidden > 0 ? [`… and ${hidden} more`] : [])]) {
      this.#options.log(`  VIOLATED: ${problem}`)
      this.problems.push(problem)
    }
  }
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`
}
