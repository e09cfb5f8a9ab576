/** Starts, restarts, queries and stops the broker processes of one host. */
import { exponentialBackoffMs, failure, success } from '@kavka/kernel'
import type { Logger, Result, Scheduler, TimerHandle } from '@kavka/kernel'
import { mergedMetrics } from './merged-metrics.ts'
import type { FromChild, Subject, ToChild } from './messages.ts'
import type { ProcessPlan } from './process-properties.ts'
import { Queries } from './queries.ts'

export interface Child {
  send(message: ToChild): void
  kill(): void
}

export interface ChildEvents {
  message(message: FromChild): void
  /** `cause` is null after exit code 0. */
  exit(cause: string | null): void
}

export interface HostSupervisorDependencies {
  readonly scheduler: Scheduler
  readonly logger: Pick<Logger, 'info' | 'error'>
  spawn(events: ChildEvents): Child
  print(text: string): void
}

interface Slot {
  readonly plan: ProcessPlan
  running: { readonly child: Child; readonly queries: Queries; isLoaded: boolean; isStopping: boolean } | null
  /** Null until the process has served for the first time. */
  servingText: string | null
  restarts: number
  failuresInRow: number
  /** The next restart, the next liveness query, or the deadline of the shutdown. */
  timer: TimerHandle | null
}

const BACKOFF_MS = 500
const BACKOFF_MS_MAX = 30_000
/** A process that has served for this long starts again with the shortest backoff. */
const STABLE_MS = 60_000
/** Both phases of a shutdown must fit into TimeoutStopSec of the systemd unit. */
const STOP_MS_MAX = 80_000
/** A process is killed after a minute without a response. Counting queries ignores a pause of the whole host. */
const LIVENESS_INTERVAL_MS = 10_000
const MISSED_QUERIES_MAX = 6
/** Readiness and metrics stay below the timeouts of `kavka healthcheck` and of a default Prometheus scrape. */
export const QUERY_TIMEOUTS_MS = { liveness: LIVENESS_INTERVAL_MS, readiness: 3_000, metrics: 7_000 } as const

export class HostSupervisor {
  readonly #deps: HostSupervisorDependencies
  readonly #slots: readonly Slot[]
  readonly #gathering = new Map<Subject, Promise<string>>()
  #clusterId: string | null = null
  #isStopping = false
  #problem: string | null = null
  #finish: (result: Result<void, string>) => void = () => {}

  constructor(plans: readonly ProcessPlan[], deps: HostSupervisorDependencies) {
    this.#deps = deps
    const initial = { running: null, servingText: null, restarts: 0, failuresInRow: 0, timer: null }
    this.#slots = plans.map((plan) => ({ plan, ...initial }))
  }

  /**
   * Resolves when all processes have stopped. The first process starts alone, because it locks the directories against
   * a second supervisor and finds the cluster ID.
   */
  run(): Promise<Result<void, string>> {
    return new Promise((resolve) => {
      this.#finish = resolve
      this.#start(this.#slots[0]!)
    })
  }

  stop(): void {
    if (this.#isStopping) return
    this.#isStopping = true
    for (const { timer } of this.#slots) timer?.cancel()
    this.#continueStopping()
  }

  /** The first process stops last, because the others may need its controller to hand over their leaderships. */
  #continueStopping(): void {
    const alive = this.#slots.filter(({ running }) => running !== null)
    if (alive.length === 0) return this.#finish(this.#problem === null ? success(undefined) : failure(this.#problem))
    for (const slot of alive) {
      const running = slot.running!
      if (running.isStopping || (slot === this.#slots[0] && alive.length > 1)) continue
      running.isStopping = true
      if (running.isLoaded) running.child.send({ kind: 'stop' })
      slot.timer = this.#deps.scheduler.after(STOP_MS_MAX, () => running.child.kill())
    }
  }

  #start(slot: Slot): void {
    const { scheduler } = this.#deps
    let servingSinceMs = Infinity
    const queries = new Queries({
      scheduler,
      send: (message) => child.send(message),
      answer: (subject) => this.#shared(subject),
    })
    const child: Child = this.#deps.spawn({
      message: (message) => {
        if (slot.running?.child !== child) return
        if (message.kind === 'loaded') return this.#loaded(slot)
        if (message.kind !== 'serving') return queries.receive(message)
        servingSinceMs = scheduler.monotonicMs()
        this.#serving(slot, message)
      },
      exit: (cause) => {
        queries.close()
        if (scheduler.monotonicMs() - servingSinceMs >= STABLE_MS) slot.failuresInRow = 0
        this.#exited(slot, cause)
      },
    })
    slot.running = { child, queries, isLoaded: false, isStopping: false }
  }

  #loaded(slot: Slot): void {
    const running = slot.running!
    running.isLoaded = true
    if (running.isStopping) return running.child.send({ kind: 'stop' })
    const isFirst = slot === this.#slots[0]
    const properties = new Map(slot.plan.properties)
    if (!isFirst) properties.set('kavka.cluster.id', this.#clusterId!)
    running.child.send({ kind: 'start', properties: [...properties], isFirst })
  }

  #serving(slot: Slot, { text, clusterId }: FromChild & { readonly kind: 'serving' }): void {
    const { nodeId } = slot.plan
    if (this.#isStopping) return
    this.#watch(slot)
    if (slot.servingText !== null) return this.#deps.logger.info({ process: nodeId }, `Broker ${nodeId} serves again`)
    // The HTTP services of the further processes are not meant for clients.
    slot.servingText = slot === this.#slots[0] ? text : `${text.split(/ https?:|\n/)[0]}\n`
    if (this.#clusterId === null) {
      this.#clusterId = clusterId
      for (const further of this.#slots.slice(1)) this.#start(further)
    }
    if (this.#slots.every(({ servingText }) => servingText !== null))
      this.#deps.print(this.#slots.map(({ servingText }) => servingText).join(''))
  }

  /** `/healthz` covers only the first process, so no liveness probe would restart another one that hangs. */
  #watch(slot: Slot): void {
    const { running, plan } = slot
    const query = async (): Promise<void> => {
      for (let missed = 0; missed < MISSED_QUERIES_MAX; missed++) {
        const answer = await running!.queries.ask('liveness', QUERY_TIMEOUTS_MS.liveness)
        if (this.#isStopping || slot.running !== running) return
        if (answer !== null) return this.#watch(slot)
      }
      const seconds = (MISSED_QUERIES_MAX * QUERY_TIMEOUTS_MS.liveness) / 1_000
      this.#deps.logger.error(
        { process: plan.nodeId },
        `Broker ${plan.nodeId} has not responded for ${seconds} s; killing it`,
      )
      running!.child.kill()
    }
    slot.timer = this.#deps.scheduler.after(LIVENESS_INTERVAL_MS, () => void query())
  }

  #exited(slot: Slot, cause: string | null): void {
    const { nodeId } = slot.plan
    const hasServed = slot.servingText !== null
    slot.running = null
    slot.timer?.cancel()
    if (this.#isStopping) {
      if (cause !== null && hasServed) this.#problem ??= `broker ${nodeId} did not shut down cleanly (${cause})`
      return this.#continueStopping()
    }
    const reason = cause ?? 'exit code 0'
    if (!hasServed) {
      // A restart does not help against a port in use or a wrong setting, and the operator must notice those.
      this.#problem = `broker ${nodeId} failed to start (${reason}), so all processes were stopped. Its error is above`
      return this.stop()
    }
    const delayMs = exponentialBackoffMs(slot.failuresInRow++, BACKOFF_MS, BACKOFF_MS_MAX)
    this.#deps.logger.error({ process: nodeId }, `Broker ${nodeId} exited (${reason}); restarting it in ${delayMs} ms`)
    slot.timer = this.#deps.scheduler.after(delayMs, () => {
      slot.restarts++
      this.#start(slot)
    })
  }

  /** Concurrent requests share one round of queries, because `/readyz` needs no authentication. */
  #shared(subject: Subject): Promise<string> {
    const gathering =
      this.#gathering.get(subject) ?? this.#gather(subject).finally(() => this.#gathering.delete(subject))
    this.#gathering.set(subject, gathering)
    return gathering
  }

  async #gather(subject: Subject): Promise<string> {
    const answers = await Promise.all(
      this.#slots.map(async ({ plan: { nodeId }, running, restarts }) => ({
        nodeId,
        restarts,
        silence: running?.isLoaded === true ? 'the process does not respond' : 'the process is not running',
        text: running?.isLoaded === true ? await running.queries.ask(subject, QUERY_TIMEOUTS_MS[subject]) : null,
      })),
    )
    if (subject === 'metrics') return mergedMetrics(answers)
    return answers
      .filter(({ text }) => text !== '')
      .flatMap(({ nodeId, text, silence }) => (text ?? silence).split('\n').map((one) => `broker ${nodeId}: ${one}`))
      .join('\n')
  }
}
