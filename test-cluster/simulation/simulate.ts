/** One simulation run: starts a cluster, injects the planned faults under load, heals it, and checks the invariants. */
import type { Logger } from '@kavka/kernel'
import { GROUP_METADATA_TOPIC } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { Admin } from './clients/admin.ts'
import { GROUP_TOPIC } from './clients/group-member.ts'
import { Cluster } from './cluster.ts'
import { FaultInjector } from './faults/fault-injector.ts'
import { addReadErrors, planFaults } from './faults/fault-plan.ts'
import type { Plan, PlannedFault } from './faults/fault-plan.ts'
import { unhealthy } from './invariants/cluster-health.ts'
import { judgeCleanedLogs } from './invariants/storage/cleaned-logs.ts'
import { judgeDirectories, judgeIndexes } from './invariants/storage/files-of-topics.ts'
import { watchJournals } from './invariants/storage/journal-life.ts'
import { planLink } from './link/link-load.ts'
import { LinkRun } from './link/link-run.ts'
import { planSteps } from './operator/operator-load.ts'
import type { OperatorStep } from './operator/operator-load.ts'
import { OperatorRun } from './operator/operator-run.ts'
import { swarmOf } from './swarm-of-seed.ts'
import type { SwarmOptions } from './swarm.ts'
import type { ProbeName } from './world/probes.ts'
import type { ExemptionName } from './invariants/exemptions.ts'
import type { PredicateName } from './invariants/predicates.ts'
import { World } from './world/world.ts'
import type { Violation } from './world/world.ts'
import { Workload } from './workload.ts'

export interface RunOptions {
  readonly seed: number
  /** Overrides options that the seed would choose. */
  readonly swarm?: Partial<SwarmOptions>
  /** Overrides the seed's fault plan. Used for shrinking. */
  readonly plan?: Plan
  readonly logger?: Logger
}

export interface RunResult {
  readonly seed: number
  readonly swarm: SwarmOptions
  readonly plan: Plan
  readonly violation: Violation | null
  readonly hash: number
  readonly events: number
  readonly simulatedMs: number
  readonly log: readonly string[]
  readonly probes: ReadonlyMap<ProbeName, number>
  readonly judged: ReadonlyMap<PredicateName, number>
  readonly exempted: ReadonlyMap<ExemptionName, number>
  readonly acknowledged: number
  readonly faults: number
}

const START_MS_MAX = 30_000
const HEAL_MS_MAX = 60_000
/** The time for a group in a healthy cluster to rebalance: one session timeout and a few heartbeats. */
const REBALANCE_MS_MAX = 15_000
/** The time for a session and a few locks to expire, and for the remaining records to be processed one by one. */
const SETTLE_MS_MAX = 40_000
/** Clients and faults start at this time, regardless of when the cluster came up. */
const FAULTS_FROM_MS = 3_000

export async function simulate(options: RunOptions): Promise<RunResult> {
  const run = new Run(options)
  return await run.toTheEnd()
}

function planOf(swarm: SwarmOptions, world: World): Plan {
  const random = world.random('faults')
  if (swarm.link !== null) return planLink(swarm, random)
  if (swarm.operator !== null) return planSteps(swarm.operator, random)
  const plan = planFaults(swarm, random, FAULTS_FROM_MS)
  return addReadErrors(plan, swarm.extraReadErrors ?? 0, world.random('read-error plan'))
}

class Run {
  readonly #options: RunOptions
  readonly #world: World
  readonly #cluster: Cluster
  readonly #plan: Plan
  readonly #admin: Admin
  readonly #injector: FaultInjector
  readonly #workload: Workload
  readonly #operator: OperatorRun | LinkRun | null

  constructor(options: RunOptions) {
    this.#options = options
    this.#world = new World({ seed: options.seed })
    const swarm = { ...swarmOf(options.seed), ...options.swarm }
    this.#plan = options.plan ?? planOf(swarm, this.#world)
    this.#cluster = new Cluster(
      { swarm, ...(options.logger === undefined ? {} : { logger: options.logger }) },
      this.#world,
    )
    this.#admin = new Admin('admin', 100, this.#cluster)
    const bothSides = {
      inside: new Admin('inside', 98, this.#cluster, 'one-node'),
      outside: new Admin('outside', 99, this.#cluster, 'one-node'),
    }
    this.#injector = new FaultInjector(this.#cluster, this.#admin, bothSides)
    this.#workload = new Workload(this.#cluster, this.#admin)
    this.#operator =
      swarm.operator === null
        ? swarm.link && new LinkRun(this.#cluster, options.logger)
        : new OperatorRun(swarm.operator, this.#cluster)
  }

  async toTheEnd(): Promise<RunResult> {
    const watched = this.#world.watchRejections()
    try {
      await (this.#operator?.play(this.#plan as readonly PlannedFault<OperatorStep>[]) ?? this.#play())
    } finally {
      await watched()
    }
    return this.#result()
  }

  async #play(): Promise<void> {
    for (const id of this.#cluster.nodeIds) this.#cluster.processes.start(id)
    this.#workload.start()
    watchJournals(this.#cluster)
    await this.#phase('L1 ClusterComesUp', () => this.#world.nowMs >= FAULTS_FROM_MS && this.#isUp(), START_MS_MAX)
    this.#workload.applications?.start()
    this.#injector.schedule(this.#plan as readonly PlannedFault[])
    const lastMs = Math.max(
      FAULTS_FROM_MS,
      ...this.#plan.map(({ atMs, durationMs }) => atMs + Math.min(durationMs, 1_000)),
    )
    await this.#world.run(() => false, lastMs)
    await this.#world.run(() => false, this.#cluster.quietUntilMs)
    await this.#healMajority()
    await this.#healAll()
    await this.#endTransactions()
    await this.#awaitRebalance()
    await this.#settle()
    await this.#finish(this.#workload.applications)
    await this.#finish(this.#workload.backup)
    await this.#finish(this.#workload.tiers)
    await this.#untilQuiescent()
    if (this.#world.violation === null) this.#judgeAtQuiescence()
    await this.#workload.backup?.restoreCluster()
  }

  #judgeAtQuiescence(): void {
    this.#cluster.replication.atQuiescence()
    this.#cluster.history.atQuiescence()
    this.#cluster.voters.atQuiescence(this.#cluster.nodes(), this.#cluster.image)
    this.#cluster.reassignments.atQuiescence(this.#cluster.image, this.#cluster.nodes())
    judgeIndexes(this.#cluster)
    judgeDirectories(this.#cluster)
    judgeCleanedLogs(this.#cluster)
    this.#workload.transactional?.atQuiescence()
  }

  #isUp(): boolean {
    const { topics } = this.#cluster.image
    return topics.byName.has(GROUP_TOPIC) && topics.byName.has(GROUP_METADATA_TOPIC)
  }

  /** At first, only a majority of voters is restored. It must make progress without the others. */
  async #healMajority(): Promise<void> {
    const { voterIds } = this.#cluster
    const random = this.#world.random('heal')
    const spare = Math.floor((voterIds.length - 1) / 2)
    // A voter change in flight may need any node.
    const staysDown = random.unit() < 0.4 && !this.#injector.mustBeQuiet && !this.#cluster.swarm.changesVoters
    const down: NodeId[] =
      spare > 0 && staysDown ? shuffled(voterIds, () => random.unit()).slice(0, 1 + random.below(spare)) : []
    this.#world.note(`healing, still down: ${down.join()}`)
    this.#injector.heal(down)
    if (down.length === 0) return
    this.#world.probes.hit('minority of voters down after healing')
    const before = this.#cluster.image.offset
    void this.#keepCommitting()
    await this.#phase(
      'L1 MajorityElectsAndCommits',
      () => this.#cluster.image.offset > before && this.#cluster.activeController !== null,
      this.#world.nowMs + HEAL_MS_MAX,
    )
  }

  /** Generates metadata writes, so that the majority's progress is observable. */
  async #keepCommitting(): Promise<void> {
    for (let size = 500_000; size < 500_010; size++) {
      await this.#admin.alterConfig(GROUP_TOPIC, 'max.message.bytes', String(size))
      await this.#admin.client.process.sleep(500)
    }
  }

  async #healAll(): Promise<void> {
    this.#injector.heal([])
    this.#workload.stop()
    await this.#phase('L1 ClusterHeals', () => this.#unhealed() === null, this.#world.nowMs + HEAL_MS_MAX)
  }

  /** T8: every open transaction eventually times out, after which all committed data is readable. */
  async #endTransactions(): Promise<void> {
    const transactional = this.#workload.transactional
    if (transactional === null || this.#world.violation !== null) return
    const untilMs = this.#world.nowMs + HEAL_MS_MAX
    const isOver = await this.#world.run(() => transactional.hanging() === null, untilMs)
    if (this.#world.violation !== null) return
    this.#world.judge('T8 NothingHangs', isOver, { open: transactional.hanging() })
    transactional.readOffsets()
    const isRead = await this.#world.run(
      () => transactional.areOffsetsRead && this.#unhealed() === null,
      this.#world.nowMs + HEAL_MS_MAX,
    )
    if (this.#world.violation === null)
      this.#world.judge('L1 ClusterHeals', isRead, { problem: this.#unhealed() ?? 'offsets cannot be read' })
  }

  /**
   * G7: despite crashes and pauses, every partition eventually has exactly one owner. A new coordinator restarts the
   * sessions, also those of dead members, so a preferred election restarts the time limit.
   */
  async #awaitRebalance(): Promise<void> {
    const readers = this.#workload.readers
    if (readers === null || this.#world.violation !== null) return
    const world = this.#world
    const leaderEpochs = (): string | undefined =>
      this.#cluster.image.topics.byName
        .get(GROUP_METADATA_TOPIC)
        ?.partitions.map(({ leaderEpoch }) => leaderEpoch)
        .join()
    const untilMs = world.nowMs + HEAL_MS_MAX
    for (let isInTime = true; isInTime && world.violation === null && readers.unshared() !== null;) {
      const before = leaderEpochs()
      const isOver = (): boolean => readers.unshared() === null || leaderEpochs() !== before
      isInTime = await world.run(isOver, Math.min(untilMs, world.nowMs + REBALANCE_MS_MAX))
    }
    if (world.violation === null)
      world.judge('G7 EverythingIsRead', readers.unshared() === null, { problem: readers.unshared() })
  }

  /** G11: every record of a share group is eventually accepted or rejected. */
  async #settle(): Promise<void> {
    const sharers = this.#workload.sharers
    if (sharers === null || this.#world.violation !== null) return
    const isSettled = await this.#world.run(() => sharers.unsettled() === null, this.#world.nowMs + SETTLE_MS_MAX)
    if (this.#world.violation === null)
      this.#world.judge('G11 EverythingIsSettled', isSettled, { problem: sharers.unsettled() })
  }

  async #finish(part: { judgeAtTheEnd(): Promise<void> } | null): Promise<void> {
    if (part === null || this.#world.violation !== null) return
    let isOver = false
    void part.judgeAtTheEnd().then(() => (isOver = true))
    await this.#world.run(() => isOver, Infinity)
  }

  /** Waits for replicas to catch up with any recent coordinator writes. */
  async #untilQuiescent(): Promise<void> {
    const { readers, sharers, applications, tiers } = this.#workload
    if ((readers ?? sharers ?? applications ?? tiers) === null || this.#world.violation !== null) return
    const isStill = await this.#world.run(() => this.#unhealed() === null, this.#world.nowMs + HEAL_MS_MAX)
    if (this.#world.violation === null) this.#world.judge('L1 ClusterHeals', isStill, { problem: this.#unhealed() })
  }

  /** Describes what has not recovered yet, or returns null if the cluster is healthy. */
  #unhealed(): string | null {
    return unhealthy(this.#cluster) ?? this.#workload.unsettled()
  }

  async #phase(name: PredicateName, isDone: () => boolean, untilMs: number): Promise<void> {
    const done = await this.#world.run(isDone, untilMs)
    if (this.#world.violation !== null) return
    this.#world.judge(name, done, {
      problem: this.#isUp() ? this.#unhealed() : 'no topics',
      controller: this.#cluster.activeController?.id ?? null,
    })
  }

  #result(): RunResult {
    const world = this.#world
    let acknowledged = this.#operator?.acknowledged ?? 0
    for (const truth of this.#cluster.replication.truth.all()) acknowledged += truth.acked.length
    return {
      seed: this.#options.seed,
      swarm: this.#cluster.swarm,
      plan: this.#plan,
      violation: world.violation,
      hash: world.hash.value,
      events: world.events,
      simulatedMs: world.nowMs,
      log: world.log,
      probes: world.probes.counts,
      judged: world.judged,
      exempted: world.exempted,
      acknowledged,
      faults: this.#operator?.stepsTaken ?? this.#injector.injected,
    }
  }
}

function shuffled<T>(values: readonly T[], unit: () => number): T[] {
  return values
    .map((value) => ({ value, order: unit() }))
    .toSorted((a, b) => a.order - b.order)
    .map(({ value }) => value)
}
